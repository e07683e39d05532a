/** The Worker of a project under plain `wrangler dev`, which creates no cluster. */

import { globSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { wranglerPath } from "../../cli/deploy/wrangler.ts";
import { newSecret } from "../../host/storage/secrets/secret-sources.ts";
import { quorate, runUntil } from "../support/command.ts";
import { OFFLINE } from "../support/dev-project.ts";
import { freeTriple } from "../support/free-triple.ts";

/** Runs the Worker of a project. */
export async function serve(cwd: string) {
  const port = await freeTriple();
  const env = { ...OFFLINE, QUORATE_URL: `http://127.0.0.1:${port}`, BOOTSTRAP_TOKEN: newSecret() };
  writeFileSync(join(cwd, ".dev.vars"), `BOOTSTRAP_TOKEN=${env.BOOTSTRAP_TOKEN}`);
  const options = `--ip 127.0.0.1 --port ${port} --inspector-port ${port + 1} --persist-to state`;
  const run = () =>
    runUntil([wranglerPath(), "dev", ...options.split(" ")], "Ready on", { cwd, env });
  let wrangler = await run();
  const kafkaPort = await freeTriple(6);
  return {
    output: () => wrangler.output(),
    /**
     * Like a new deployment: all isolates start again. `whileStopped` can change the stored state.
     */
    async restart(whileStopped = (): void => {}): Promise<void> {
      await wrangler.stop();
      whileStopped();
      wrangler = await run();
    },
    url: env.QUORATE_URL,
    bootstrapToken: env.BOOTSTRAP_TOKEN,
    /** The objects of the controllers' class that have a database. */
    countObjects: () =>
      globSync("state/v3/do/*/*.sqlite", { cwd }).filter((path) =>
        /-ControllerObject\/\w{64}\./.test(path),
      ).length,
    createCluster(...args: readonly string[]) {
      const command = ["cluster", "create", ...args, "--kafka-port", `${kafkaPort}`];
      return { ...env, QUORATE_TOKEN: quorate(command, { env }).stdout };
    },
  };
}
