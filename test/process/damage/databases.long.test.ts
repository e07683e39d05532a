/** `quorate start` with damaged databases and unusable folders. */

import { readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { execute } from "../transfer/kafka-files.ts";
import { EVENTUALLY, flip, LocalQuorum, othersOf } from "./local-quorum.ts";

const PAGE_BYTES = 4096;
const ROOT_PAGE = "SELECT rootpage FROM sqlite_schema WHERE name = ?";

/** A stopped cluster in which all controllers have the config of the group "kept". */
async function stoppedQuorum(processes = true): Promise<LocalQuorum> {
  const quorum = await LocalQuorum.create(processes);
  for (const group of ["kept", "second", "third"]) {
    await quorum.put(1, group);
    await quorum.caughtUp();
  }
  await quorum.crash();
  return quorum;
}

function rootOf(quorum: LocalQuorum, table: string): number {
  const [row] = quorum.withDatabase(2, (sql) => sql.all(ROOT_PAGE, table));
  return (Number(row?.rootpage) - 1) * PAGE_BYTES;
}

const DAMAGES: Record<string, (path: string, quorum: LocalQuorum) => void> = {
  "a flip in the magic number": (path) => flip(path, 3),
  "a flip in the write version": (path) => flip(path, 18, 8),
  "a flip in the schema format": (path) => flip(path, 47, 8),
  "a truncated file": (path) => truncateSync(path, 2 * PAGE_BYTES),
  "a syntax error in the schema": (path) => flip(path, "CREATE TABLE raft_epoch"),
  "a schema that is no valid UTF-8": (path) => flip(path, "CREATE TABLE raft_epoch", 128),
  "a renamed column of workerd's table": (path) =>
    flip(path, "key INTEGER PRIMARY KEY,\n        value"),
  "a flip in a page of the log": (path, quorum) => flip(path, rootOf(quorum, "raft_batch"), 64),
  "a flip in workerd's table": (path, quorum) => flip(path, rootOf(quorum, "_cf_METADATA"), 64),
};

test.each([
  { host: "three processes", processes: true },
  { host: "one process", processes: false },
])("a controller recovers from each kind of unusable database, in $host", async ({ processes }) => {
  const quorum = await stoppedQuorum(processes);
  for (const [name, damage] of Object.entries(DAMAGES)) {
    quorum.lines.length = 0;
    rootOf(quorum, "raft_batch");
    damage(quorum.databaseOf(2), quorum);
    await quorum.start();
    await quorum.healed(2, "storage-lost");
    expect(quorum.events("database-quarantined"), name).toMatchObject([{ controllerId: 2 }]);
    expect(await quorum.get(2, "kept", "?min_offset=0"), name).toBe("50000");
    await quorum.caughtUp();
    await quorum.crash();
  }
});

test("a damaged list of alarms costs no data", async () => {
  const quorum = await stoppedQuorum(false);
  const alarms = join(dirname(quorum.databaseOf(1)), "metadata.sqlite");
  rmSync(`${alarms}-wal`);
  flip(alarms, 3);
  await quorum.start();
  expect(await quorum.get(1, "kept")).toBe("50000");
  expect(quorum.events("database-quarantined")).toEqual([]);
});

test("a damaged write-ahead log is found before the start", async () => {
  const quorum = await stoppedQuorum(false);
  flip(`${quorum.databaseOf(1)}-wal`, "kept");
  await quorum.start();
  await quorum.healed(1, "storage-lost");
  expect(await quorum.get(1, "kept", "?min_offset=0")).toBe("50000");
});

test("a controller with an unusable folder joins when the folder is usable again", async () => {
  const quorum = await stoppedQuorum();
  const storage = join(quorum.folderOf(1), "storage");
  renameSync(storage, `${storage}-away`);
  writeFileSync(storage, "no folder");
  await quorum.start();
  await quorum.put(2, "meanwhile");
  rmSync(storage);
  renameSync(`${storage}-away`, storage);
  await expect.poll(() => quorum.lines.join("\n"), EVENTUALLY).toContain("controller 1 restarted");
  await quorum.caughtUp();
  expect(quorum.events("database-quarantined")).toEqual([]);
});

test("two unusable databases stay in place, and the start says how to continue", async () => {
  const quorum = await stoppedQuorum(false);
  const paths = [2, 3].map((id) => quorum.databaseOf(id));
  for (const id of [2, 3]) quorum.withDatabase(id, (sql) => sql.all(ROOT_PAGE, "state"));
  for (const path of paths) flip(path, 3);
  const contents = paths.map((path) => readFileSync(path, "hex"));
  await expect(quorum.start()).rejects.toThrow(
    "The storage of controller 2 and controller 3 is lost or damaged, and no majority is left",
  );
  expect(paths.map((path) => readFileSync(path, "hex"))).toEqual(contents);
  await execute(quorum.data, { data: quorum.data, replace: true });
  await quorum.start();
  expect(await quorum.get(1, "third")).toBe("50000");
});

test("three damaged write-ahead logs get no new cluster, and an import continues from the longest", async () => {
  const quorum = await LocalQuorum.create(false);
  const groups = ["first", "second", "third", "fourth", "fifth"];
  for (const group of groups) {
    await quorum.put(1, group);
    await quorum.caughtUp();
  }
  await quorum.crash();
  const { data } = quorum;
  for (const id of [1, 2, 3]) flip(`${quorum.databaseOf(id)}-wal`, id === 2 ? "third" : "first");
  rmSync(join(data, "kafka-port"));
  await expect(quorum.start()).rejects.toThrow(`quorate recover --data ${data}`);

  const options = { data, replace: true };
  await expect(execute(data, { ...options, accept: [] })).rejects.toThrow("unverified");
  const { lines } = await execute(data, options);
  expect(lines.find((line) => line.startsWith("selected"))).toMatch(/quarantine\/controller-2\.1$/);
  await quorum.start();
  expect(await quorum.get(1, "second")).toBe("50000");
});

test("a flip in the row of a broker at the leader does not stop the other controllers", async () => {
  const quorum = await LocalQuorum.create();
  const registration = { broker_id: 11, listeners: [{ name: "L", host: "b", port: 1 }] };
  const { broker_epoch: epoch } = await quorum.request<{ broker_epoch: number }>(
    1,
    "POST",
    "/brokers",
    registration,
  );
  const heartbeat = { broker_epoch: epoch, current_metadata_offset: epoch };
  await quorum.request(1, "POST", "/brokers/11/heartbeats", heartbeat);
  await quorum.caughtUp();
  await quorum.crash();
  // The lowest byte of the broker's epoch.
  quorum.flipState(2, "broker/0000000011", () => 11);

  await quorum.start({ properties: { "broker.session.timeout.ms": "3000" } });
  await quorum.elect(2);
  await expect.poll(() => quorum.events("broker-fenced"), EVENTUALLY).not.toEqual([]);
  await quorum.healed(2, "state-damaged");
  for (const id of othersOf(2)) await quorum.put(id, `after-${id}`);
  await quorum.caughtUp();
  expect([...quorum.events("controller-aborted"), ...quorum.events("record-rejected")]).toEqual([]);
});
