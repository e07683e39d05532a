/** `quorate start --processes` after controllers have lost their storage. */

import { renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readStatus } from "../../../cli/command/status.ts";
import { start } from "../../../host/local/start.ts";
import { QuorateClient } from "../../../src/client/quorate-client.ts";
import { startArguments } from "../../support/command.ts";
import { liveClient } from "../../unit/client/live-client.ts";
import { LiveGateway } from "../../unit/gateway/live-gateway.ts";

/** A stopped cluster whose controllers all have one access token in their log. */
async function stoppedCluster() {
  const options = { ...(await startArguments()), processes: true };
  const startAgain = async () => {
    const quorum = await start(options, () => {});
    onTestFinished(quorum.close);
    return { quorum, client: new QuorateClient({ url: quorum.baseUrl }) };
  };
  const { quorum, client } = await startAgain();
  await client.accessTokens.create({ principal: "User:kept" });
  const lags = async () => (await client.quorum.get()).value.voters.map(({ lag }) => lag);
  await expect.poll(lags).toEqual([0, 0, 0]);
  await quorum.close();
  return {
    startAgain,
    folderOf: (id: number) => join(options.data, `processes/controller-${id}`),
  };
}

test("the start fails without two controllers' storage, and continues with the log when one is back", async () => {
  const { startAgain, folderOf } = await stoppedCluster();
  for (const id of [2, 3]) renameSync(folderOf(id), `${folderOf(id)}-away`);
  await expect(startAgain()).rejects.toThrow("Controllers 2, 3 have lost their storage");
  rmSync(folderOf(2), { recursive: true });
  renameSync(`${folderOf(2)}-away`, folderOf(2));
  const { client } = await startAgain();
  expect(await client.accessTokens.list().all()).toMatchObject([{ principal: "User:kept" }]);
  expect((await readStatus(client)).lines).toContain(
    "Controller 3 has lost its storage. Run `quorate voter replace 3`.",
  );
});

test("the start creates no new cluster in a folder that has lost all storage", async () => {
  const { startAgain, folderOf } = await stoppedCluster();
  for (const id of [1, 2, 3]) rmSync(folderOf(id), { recursive: true });
  await expect(startAgain()).rejects.toThrow("or a backup, or delete the folder");
});

test("a create request formats no empty controller while the others have a log and confirm no leader", async () => {
  const gateway = new LiveGateway();
  const { cluster } = gateway;
  for (const id of [1, 2]) cluster.api(id, { kind: "format", document: cluster.document });
  cluster.run(10_000);
  gateway.intercept = (call, { kind }) =>
    kind === "read" ? { kind: "not-controller", leaderId: -1, epoch: 1 } : call();
  await expect(
    liveClient(gateway, { maxTries: 1 }).client.cluster.create({ first_port: 9093 }),
  ).rejects.toThrow("No active controller");
  expect(cluster.status(3).document).toBeNull();
});
