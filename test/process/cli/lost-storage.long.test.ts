/** `quorate start` after controllers have lost their storage. */

import { globSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readStatus } from "../../../cli/inspection/status.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { start } from "../../../host/local/start.ts";
import { databaseOf, singleFolder } from "../../../host/storage/databases/controller-databases.ts";
import { startArguments, testFolder } from "../../support/command.ts";
import { liveClient } from "../../unit/client/live-client.ts";
import { LiveGateway } from "../../unit/gateway/live-gateway.ts";

/** A stopped cluster whose controllers all have one access token in their log. */
async function stoppedCluster() {
  const options = { ...(await startArguments()), processes: false };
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
    folder: singleFolder(options.data),
  };
}

test("the start fails without two controllers' storage, and the third recovers when one is back", async () => {
  const { startAgain, folder } = await stoppedCluster();
  const filesOf = (id: number) => globSync(`${databaseOf(folder, id)}*`);
  const away = testFolder();
  const kept = filesOf(2);
  for (const path of [2, 3].flatMap(filesOf)) renameSync(path, join(away, basename(path)));
  await expect(startAgain()).rejects.toThrow(
    "The storage of controller 2 and controller 3 is lost or damaged",
  );
  for (const path of filesOf(2)) rmSync(path);
  for (const path of kept) renameSync(join(away, basename(path)), path);
  const { client } = await startAgain();
  expect(await client.accessTokens.list().all()).toMatchObject([{ principal: "User:kept" }]);
  await expect.poll(() => readStatus(client)).toMatchObject({ health: "healthy" });
});

test("the start creates no new cluster in a folder that has lost all storage", async () => {
  const { startAgain, folder } = await stoppedCluster();
  rmSync(folder, { recursive: true });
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
