/** `npm start` in a temporary folder, so that the data of the checkout stays untouched. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  closeSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseEnv } from "node:util";
import { ENV_FILE } from "../../../cli/command/local-deployment.ts";
import { freePortRange } from "../../../host/ports.ts";
import { signalAll } from "../../harness/controller-process.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { processTree } from "../processes.ts";

const CONFIG = "wrangler.toml";
const START_TIMEOUT_MS = 300_000;
/** The brokers send heartbeats only while those are measured, and must stay unfenced. */
const LONG_SESSIONS = "broker.session.timeout.ms=3600000";

export interface Started {
  /** The process of npm. */
  readonly pid: number;
  /** From the command until it has printed its summary. */
  readonly readyMs: number;
  readonly clusterUrl: URL;
  readonly token: string;
}

interface StartOptions {
  readonly checkout: string;
  /** Replaces the entry point in wrangler.toml. */
  readonly main?: string;
  /** A controller property, as `name=value`. Default: `LONG_SESSIONS`. */
  readonly property?: string;
}

/** Runs `use` with a new cluster. */
export async function withNpmStart<T>(
  { checkout, main, property = LONG_SESSIONS }: StartOptions,
  use: (started: Started) => Promise<T>,
): Promise<T> {
  const cwd = projectOf(checkout, main);
  const port = await freePortRange(4);
  const ports = [`--http-port=${port}`, `--kafka-port=${port + 1}`];
  const args = ["start", "--", ...ports, `--property=${property}`];
  const env = {
    ...process.env,
    WRANGLER_SEND_METRICS: "false",
    WRANGLER_LOG_PATH: cwd,
    CLOUDFLARE_DEV_REGISTRY_PATH: join(cwd, ".wrangler/dev-registry"),
    CLOUDFLARE_CF_FETCH_ENABLED: "false",
  };
  const logPath = join(cwd, "output.log");
  const log = openSync(logPath, "a");
  const startMs = performance.now();
  const npm = spawn("npm", args, { cwd, env, stdio: ["ignore", log, log] });
  closeSync(log);
  const exited = once(npm, "exit");
  const pid = Number(npm.pid);
  const kill = (): void => signalAll(processTree(pid), "SIGKILL");
  process.prependOnceListener("exit", kill);
  try {
    await waitUntil("npm start is ready", START_TIMEOUT_MS, () => {
      const output = readFileSync(logPath, "utf8");
      if (npm.exitCode !== null) throw new Error(`npm start has exited:\n${output}`);
      return output.includes("Press Ctrl-C");
    });
    const readyMs = performance.now() - startMs;
    const { CLUSTER_URL = "", QUORATE_TOKEN: token = "" } = parseEnv(
      readFileSync(join(cwd, ENV_FILE), "utf8"),
    );
    return await use({ pid, readyMs, clusterUrl: new URL(CLUSTER_URL), token });
  } finally {
    process.off("exit", kill);
    kill();
    await exited;
  }
}

function projectOf(checkout: string, main: string | undefined): string {
  const config = readFileSync(join(checkout, CONFIG), "utf8");
  const folder = mkdtempSync(join(tmpdir(), "start-"));
  writeFileSync(
    join(folder, CONFIG),
    main === undefined ? config : config.replace(/^main = .*/m, `main = "${main}"`),
  );
  for (const name of readdirSync(checkout))
    if (!name.startsWith(".") && name !== CONFIG)
      symlinkSync(resolve(checkout, name), join(folder, name));
  return folder;
}
