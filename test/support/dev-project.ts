/** `npm start` in a test folder. */

import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { QuorateClient } from "../../client/quorate-client.ts";
import { MAIN, ROOT, runUntil, testFolder } from "./command.ts";
import { freeTriple } from "./free-triple.ts";

export const OFFLINE = { WRANGLER_SEND_METRICS: "false", CLOUDFLARE_CF_FETCH_ENABLED: "false" };

/** A folder with the project's wrangler.toml. Pass the number of controllers, or their IDs. */
export function project(controllers: number | readonly number[]): string {
  const cwd = testFolder();
  const config = readFileSync(join(ROOT, "wrangler.toml"), "utf8");
  writeFileSync(
    join(cwd, "wrangler.toml"),
    config.replace(
      'COUNT = "3"',
      `${Array.isArray(controllers) ? "IDS" : "COUNT"} = "${controllers}"`,
    ),
  );
  for (const name of ["cli", "host", "ops", "tools", "workers"])
    symlinkSync(join(ROOT, name), join(cwd, name));
  return cwd;
}

/** Runs the command of `npm start` on free ports, until the test ends. */
export async function startDev(options: readonly string[] = [], cwd = project(3), env = {}) {
  // A voter that replaces another one gets a further port.
  const [httpPort, kafkaPort] = [await freeTriple(), await freeTriple(6)];
  const ports = [`--http-port=${httpPort}`, `--kafka-port=${kafkaPort}`];
  const nameOf = (option: string) => option.split("=")[0];
  const defaults = [...ports, "--log=text"].filter(
    (one) => !options.map(nameOf).includes(nameOf(one)),
  );
  const args = [MAIN, "dev", ...defaults, ...options];
  const running = await runUntil(args, "Press Ctrl-C", { cwd, env: { ...OFFLINE, ...env } });
  const url = `http://127.0.0.1:${httpPort}`;
  const token = () =>
    parseEnv(readFileSync(join(cwd, ".wrangler/quorate/env"), "utf8")).QUORATE_TOKEN!;
  const client = new QuorateClient({ url, token });
  return { ...running, cwd, url, httpPort, kafkaPort, token, client };
}
