import { createHash } from "node:crypto";
import { globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { verifyQuorum } from "../../../cli/restore/verify-command.ts";
import { isIntact, type Result, resultLines } from "../../../host/restore/verify/result.ts";
import { verifyFolder } from "../../../host/restore/verify/verify-folder.ts";
import { lockDataFolder } from "../../../host/storage/data/data-lock.ts";
import { databaseOf, singleFolder } from "../../../host/storage/databases/controller-databases.ts";
import { quorate, testFolder } from "../../support/command.ts";
import { liveClient } from "../client/live-client.ts";
import { NO_RETENTION } from "../controller/storage/snapshot-cluster.ts";
import { DivergingCluster } from "../controller/verification/diverging-cluster.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";

const pathOf = (data: string, id: number) => databaseOf(singleFolder(data), id);
const verify = (data: string) => verifyFolder(data, () => {});

function folderOf(cluster: DivergingCluster): string {
  const data = testFolder();
  mkdirSync(dirname(pathOf(data, 1)), { recursive: true });
  for (const id of cluster.ids) cluster.database(id).exec("VACUUM INTO ?", pathOf(data, id));
  return data;
}

function contentOf(data: string): string[] {
  return globSync(join(data, "**")).map((path) => {
    const bytes = statSync(path).isFile() ? readFileSync(path) : "";
    return `${path} ${createHash("sha256").update(bytes).digest("hex")}`;
  });
}

/** The results that are not "equal". */
function findings({ controllers }: Result) {
  return controllers
    .filter(({ state }) => state !== "equal")
    .map(({ id, state, detail }) => ({ id, state, detail }));
}

test("an intact folder is compared at the end of its shortest log, and is not changed", async () => {
  const cluster = new DivergingCluster();
  cluster.setConfig();
  const { endOffset } = cluster;
  cluster.kill(cluster.follower);
  cluster.createTopics(2);
  cluster.snapshot();
  const data = folderOf(cluster);
  const before = contentOf(data);
  const result = await verify(data);
  const digest = result.controllers[0]?.digest;
  expect(resultLines(result)).toEqual([
    "CONTROLLER  RESULT  DIGEST            DETAIL",
    ...cluster.ids.map((id) => `${id}           equal   ${digest}`),
    `All controllers are intact, and their states are equal at offset ${endOffset - 1}.`,
  ]);
  expect(isIntact(result)).toBe(true);
  expect(contentOf(data)).toEqual(before);
});

test("a wrong state, and then a wrong snapshot, differ from the replay of the log", async () => {
  const cluster = new DivergingCluster({ "quorate.history.records": "1" });
  const id = cluster.follower;
  cluster.setConfig(id);
  cluster.createTopics(3);
  cluster.run(61_000);
  cluster.createTopics(3);
  cluster.run(61_000);
  expect(findings(await verify(folderOf(cluster)))).toEqual([
    { id, state: "damaged", detail: "state: it differs from a replay of the snapshot and the log" },
  ]);
  cluster.snapshotAt(id);
  const detail = `snapshot: snapshot ${cluster.endOffset} differs from a replay of the log`;
  expect(findings(await verify(folderOf(cluster)))).toEqual([{ id, state: "damaged", detail }]);
});

test("a wrong snapshot at the start of the log differs from the other controllers", async () => {
  const cluster = new DivergingCluster(NO_RETENTION);
  const id = cluster.follower;
  cluster.setConfig(id);
  cluster.snapshotAt(id);
  cluster.run(1000);
  const result = await verify(folderOf(cluster));
  expect(findings(result)).toEqual([{ id, state: "differs", detail: null }]);
  expect(resultLines(result).at(-1)).toBe(
    "A majority is intact. Start the quorum: the others repair themselves. Then verify again.",
  );
});

test("an unusable file and a missing one are reported by controller", async () => {
  const data = folderOf(new DivergingCluster());
  writeFileSync(pathOf(data, 1), readFileSync(pathOf(data, 1)).fill(0, 0, 16));
  rmSync(pathOf(data, 2));
  expect(findings(await verify(data))).toEqual([
    { id: 1, state: "damaged", detail: "file is not a database" },
    { id: 2, state: "unavailable", detail: "It has no data in this folder." },
    { id: 3, state: "undecided", detail: null },
  ]);
});

test("the command exits with 2 unless all controllers are equal, also with --json", () => {
  const data = folderOf(new DivergingCluster());
  expect(quorate(["verify", "--data", data]).status).toBe(0);
  rmSync(pathOf(data, 3));
  const { status, stdout } = quorate(["verify", "--data", data, "--json"]);
  expect(status).toBe(2);
  expect(JSON.parse(stdout)).toMatchObject({
    is_intact: false,
    voters: [{ state: "equal" }, { state: "equal" }, { controller_id: 3, state: "unavailable" }],
  });
});

test("a folder that is missing, empty or in use is refused", async () => {
  const data = testFolder();
  await expect(verify(`${data}/x`)).rejects.toThrow(`Data folder ${data}/x does not exist.`);
  await expect(verify(data)).rejects.toThrow(`${data} has no database of a controller.`);
  onTestFinished((await lockDataFolder(data)).release);
  await expect(verify(data)).rejects.toThrow(
    `is in use by process ${process.pid}. Verify the running quorum without --data, or stop it first.`,
  );
});

test("damage of the leader counts although it is repaired before the verification ends", async () => {
  const gateway = LiveGateway.formatted();
  const { cluster } = gateway;
  const id = cluster.leader();
  const { client } = liveClient(gateway);
  await client.snapshots.create();
  cluster
    .database(id)
    .exec("UPDATE state SET value = zeroblob(9) WHERE key = 'feature/group.version'");
  const run = () =>
    verifyQuorum(
      client,
      () => {},
      () => cluster.nowMs,
    );
  expect(findings(await run())).toEqual([{ id, state: "repaired", detail: "state-damaged" }]);
  expect(isIntact(await run())).toBe(true);
});
