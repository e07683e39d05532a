/**
 * A cluster under Miniflare that a test restores or creates again at the same URL, while its
 * gateway keeps running.
 */

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { onTestFinished } from "vitest";
import { saveBackup } from "../../cli/restore/backup.ts";
import { QuorateClient } from "../../client/quorate-client.ts";
import { isAuthenticationRequired } from "../../workers/gateway/auth/access.ts";
import { deploy } from "../harness/deployment/deployment.ts";
import { MAIN, testFolder } from "./command.ts";

export async function replaceableCluster(properties: Readonly<Record<string, string>>) {
  const { url, clientOf, bootstrapToken, close } = await deploy({ controllerCount: 1, properties });
  onTestFinished(close);
  const ownerToken = isAuthenticationRequired(properties) ? bootstrapToken : undefined;
  const owner = clientOf(ownerToken);
  const token = (await owner.cluster.create({})).value.access_token;
  const client = new QuorateClient({ url, token });
  const purge = () => owner.registry.delete("default", { purge: true });
  return {
    url,
    token,
    client,
    /** Returns the path of the backup. */
    async backUp(): Promise<string> {
      const file = join(testFolder(), "backup");
      await saveBackup(client, file);
      return file;
    },
    /** Returns the plan. */
    async restore(file: string, command: "restore" | "recover" = "restore"): Promise<string> {
      await purge();
      const args = [MAIN, command, file, "--url", url, "--accept", "unverified", "--execute"];
      if (command === "restore") args.push("--keep-tokens");
      const env = { ...process.env, BOOTSTRAP_TOKEN: ownerToken };
      // In the clone, the command would find the .dev.vars of an earlier `npm start`.
      const cwd = testFolder();
      return (await promisify(execFile)(process.execPath, args, { env, cwd })).stderr;
    },
    async createAgain(cluster_id: string): Promise<void> {
      await purge();
      await owner.cluster.create({ cluster_id });
    },
  };
}
