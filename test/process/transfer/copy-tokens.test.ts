/** Which access tokens a cluster gets from a backup, with the real commands and a deployment. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { saveBackup } from "../../../cli/restore/backup.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { readBackupHeader } from "../../../host/restore/sources/backup-file.ts";
import { quorate, testFolder } from "../../support/command.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";

/** Writes the log directory of broker 11, with the same metadata as the backup. */
function writeBrokerDirectory(backup: string, directory: string): void {
  const { header, start } = readBackupHeader(backup);
  const log = join(directory, "__cluster_metadata-0");
  mkdirSync(log, { recursive: true });
  writeFileSync(
    join(directory, "meta.properties"),
    `cluster.id=${header.cluster_id}\nnode.id=11\n`,
  );
  const offset = String(header.end_offset).padStart(20, "0");
  const epoch = String(header.epoch).padStart(10, "0");
  writeFileSync(join(log, `${offset}-${epoch}.checkpoint`), readFileSync(backup).subarray(start));
  writeFileSync(join(log, `${offset}.log`), "");
}

test("a copy of a running cluster gets none of its tokens, but its replacement gets them all", async () => {
  const { url, owner, create } = await deploy({ vars: { CONTROLLER_IDS: "1" } });
  const source = await create("source", { first_port: await freeTriple() });
  const { value: bridge } = await source.client.accessTokens.create({ principal: "Broker:bridge" });
  const cwd = testFolder();
  const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 1 }];
  await source.client.brokers.register({ broker_id: 11, listeners });
  await saveBackup(source.client, join(cwd, "backup"));
  writeBrokerDirectory(join(cwd, "backup"), join(cwd, "broker"));
  const outcomeOf = async (cluster: string, command: string) => {
    const args = [...command.split(" "), "backup", "--url", url, "--cluster", cluster, "--execute"];
    const env = { BOOTSTRAP_TOKEN: DEPLOYMENT_TOKEN };
    const { status, stdout, stderr } = quorate(args, { env, cwd });
    expect(status, stderr).toBe(0);
    const admin = new QuorateClient({ url, cluster, token: stdout });
    const tokens = await admin.accessTokens.list().all();
    const hasToken = tokens.some(({ token_id }) => token_id === bridge.token_id);
    await owner.registry.delete(cluster);
    return { count: tokens.length, hasToken, isNoted: stderr.includes("add --keep-tokens") };
  };
  const dropped = { count: 1, hasToken: false, isNoted: true };
  const kept = { count: 3, hasToken: true, isNoted: false };

  expect(await outcomeOf("beside", "restore --broker=broker")).toEqual(dropped);
  expect(await outcomeOf("asked", "restore --accept=unverified --keep-tokens")).toEqual(kept);
  expect(await outcomeOf("recovered", "recover --accept=unverified,source-running")).toEqual(kept);
  await owner.registry.delete("source");
  await owner.registry.register("empty", {});
  await create("unrelated", { cluster_id: "other" });
  expect(await outcomeOf("apart", "restore --broker=broker --accept=source-running")).toEqual(
    dropped,
  );
  // For all that the command knows, the source runs in another deployment.
  expect(await outcomeOf("elsewhere", "restore --accept=unverified")).toEqual(dropped);
  expect(await outcomeOf("successor", "restore --broker=broker")).toEqual(kept);
});
