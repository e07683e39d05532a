/**
 * A controller shortens its history before the database is full. If the database fills up anyway,
 * the next start deletes what is not needed.
 */

import { expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { Prng } from "../../../../src/base/prng.ts";
import type { Sql } from "../../../../src/base/sql.ts";
import { MAX_HISTORY_BYTES } from "../../../../src/controller/storage/history-size.ts";
import { SpaceReserve } from "../../../../src/controller/storage/space-reserve.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import { LargeCluster } from "../../../harness/controller/large-cluster.ts";
import { creation } from "../kafka/requests.ts";
import { SnapshotCluster } from "./snapshot-cluster.ts";

const FULL = "database or disk is full";
/** Spreads each long task over many events, so that a test can act in between. */
const SMALL_WORK_BUDGET = 100;
const LONG_SESSIONS = { "broker.session.timeout.ms": "2000000000" };

function largeCluster(properties: Readonly<Record<string, string>> = {}): LargeCluster {
  const cluster = new LargeCluster({
    brokers: 30,
    properties: { ...LONG_SESSIONS, ...properties },
  });
  cluster.create(1, 1000);
  return cluster;
}

/**
 * Adds about 5 MB of history: each batch reassigns one partition in every 100, which adds a version
 * of its page.
 */
function growHistory(cluster: LargeCluster): void {
  const { topicId } = cluster.view().topics("", 1)[0]!;
  for (let batch = 0; batch < 400; batch++) {
    cluster.append(
      Array.from({ length: 10 }, (_, i) => {
        const partitionId = 100 * i + (batch % 100);
        const replicas = cluster.view().partition(topicId, partitionId)!.replicas.toReversed();
        return { type: "partitionChange", version: 2, data: { topicId, partitionId, replicas } };
      }),
    );
  }
}

/** Limits the database to its size, and uses up its free pages. */
function fillDatabase(sql: Sql): void {
  // SQLite raises a limit that is too low to the current size.
  sql.exec("CREATE TABLE filler (bytes BLOB); PRAGMA max_page_count = 1");
  expect(() => {
    for (;;) sql.exec("INSERT INTO filler VALUES (zeroblob(3000))");
  }).toThrow(FULL);
}

const partitionsOfFirstBroker = (cluster: LargeCluster) => [
  ...cluster.view().partitionsOfBroker(1),
];

test("reassignments and a rebuild do not fill a small database, even without a limit on the history", () => {
  const cluster = largeCluster({ "quorate.history.records": "-1" });
  cluster.sql.exec("PRAGMA max_page_count = 1000");
  growHistory(cluster);
  const before = partitionsOfFirstBroker(cluster);
  cluster.upgrade();
  cluster.finish();
  expect(partitionsOfFirstBroker(cluster)).toEqual(before);
});

test("a start without a free page deletes the history, and keeps the metadata and the log", () => {
  const cluster = largeCluster();
  growHistory(cluster);
  const before = partitionsOfFirstBroker(cluster);
  const { usedBytes } = cluster.sql.space();
  expect(cluster.sql.all("SELECT 1 FROM reserve")).toHaveLength(1);
  fillDatabase(cluster.sql);
  cluster.restart();
  cluster.finish();
  expect(partitionsOfFirstBroker(cluster)).toEqual(before);
  expect(cluster.parts.log.startOffset).toBe(0);
  expect(cluster.sql.space().usedBytes).toBeLessThan(usedBytes / 3);
  cluster.create(1, 1000, "after");
});

/** A full database whose table has random rows in eight versions, of which seven have expired. */
function fullTable(seed: number) {
  const sql = new NodeSql();
  const prng = Prng.fromNumber(seed);
  const table = new SqlVersionedStore(sql);
  const reserve = new SpaceReserve(sql);
  const randomRow = () => ({
    key: `x/${prng.below(4000)}`,
    value: new Uint8Array(prng.below(30) ** 2),
  });
  for (let offset = 0; offset < 8; offset++)
    table.putAll(offset, Array.from({ length: 80 }, randomRow));
  reserve.keep(Number.POSITIVE_INFINITY);
  fillDatabase(sql);
  table.setOldestOffset(7);
  return { table, reserve };
}

function canPrune(table: SqlVersionedStore): boolean {
  try {
    let nextKey: string | null = "";
    while (nextKey !== null) nextKey = table.prune(nextKey);
    return true;
  } catch (error) {
    expect(String(error)).toContain(FULL);
    return false;
  }
}

test("the reserve provides the page that SQLite needs to prune some tables", () => {
  // Whether a deletion needs a free page depends on the layout of the B-tree.
  const seeds = Array.from({ length: 200 }, (_, seed) => seed);
  const failingSeed = seeds.find((seed) => !canPrune(fullTable(seed).table));
  expect(failingSeed).toBeDefined();

  const { table, reserve } = fullTable(failingSeed!);
  reserve.release();
  expect(canPrune(table)).toBe(true);
});

test("a start deletes old snapshots and their log if they have filled the database", () => {
  const cluster = largeCluster({ "metadata.max.retention.bytes": "-1" });
  for (let i = 0; i < 20; i++) {
    cluster.create(1, 1, `before-${i}`);
    cluster.snapshot();
  }
  cluster.writeRows();
  fillDatabase(cluster.sql);
  cluster.restart();
  cluster.create(1, 1000, "after");
  expect(cluster.parts.storageTasks.snapshots.deleted[0]?.deletion?.reason).toBe("retention-bytes");
});

test("a controller that makes room takes several events, in which it is recovering and refuses a format", () => {
  const cluster = new SnapshotCluster({}, SMALL_WORK_BUDGET);
  const { follower, document } = cluster;
  cluster.createTopics(5);
  cluster.parts(follower).state.requestWrite(cluster.endOffset);
  cluster.run(100);
  cluster.start(follower, undefined, { wasFull: true });
  expect(cluster.status(follower)).toMatchObject({ role: "recovering", document });
  expect(cluster.api(follower, { kind: "format", document }).kind).toBe("refused");
  cluster.run(1000);
  cluster.expectCaughtUp(follower);
});

/** Cuts a controller off, and restarts the others to end their fetches that wait there. */
function isolate(cluster: SnapshotCluster, isolatedId: number): void {
  cluster.route = (from, to) => (from === isolatedId || to === isolatedId ? "fail" : "pass");
  for (const id of cluster.ids) if (id !== isolatedId) cluster.start(id);
}

/** Writes all rows of the active controller to its database, as it does when its buffer is full. */
function storeUncommittedRows(cluster: SnapshotCluster): void {
  const { state } = cluster.parts(cluster.active);
  state.onCommit(cluster.endOffset);
  state.requestWrite(cluster.endOffset);
  while (state.isWriteDue) state.writeDue();
}

test("a start that makes room keeps the versions that a truncation needs", () => {
  const cluster = new SnapshotCluster();
  const { active, stream } = cluster;
  cluster.createTopics(1);
  const committedOffset = cluster.endOffset - 1;
  const topic = cluster.parts(active).metadata.view().topicByName("t0");

  isolate(cluster, active);
  stream.post("deleteTopics", { topics: [{ name: "t0" }], timeoutMs: 5000 });
  storeUncommittedRows(cluster);
  const stored = new SqlVersionedStore(cluster.database(active));
  expect(stored.endOffset).toBeGreaterThan(committedOffset + 1);

  // The others elect a leader without the deletion, so the former leader has to undo it.
  cluster.start(active, undefined, { wasFull: true });
  cluster.run(15_000);
  cluster.connect(cluster.leader()).call("createTopics", creation("later"));
  cluster.route = null;
  cluster.run(3000);

  const { log, metadata } = cluster.parts(active);
  expect(log.truncations).toBe(1);
  expect(log.oldestOffset).toBe(committedOffset);
  expect(metadata.view().topicByName("t0")).toEqual(topic);
});

/**
 * Makes a controller believe that it has written too much history. It compares two measurements, so
 * this takes two changes.
 */
function exceedHistory(cluster: SnapshotCluster, id: number): void {
  for (let i = 0; i < 2; i++) {
    cluster.createTopics(1);
    cluster.runUntil(
      () => cluster.parts(id).metadata.committedEndOffset === cluster.endOffset,
      "it is committed",
    );
    cluster.parts(id).state.writtenBytes += MAX_HISTORY_BYTES;
    cluster.deliver(id, { kind: "tick" });
  }
}

test("a digest gives up when the history exceeds its limit in bytes, and a later one succeeds", () => {
  const properties = { "quorate.cleaning.interval.ms": "10" };
  const cluster = new SnapshotCluster(properties, SMALL_WORK_BUDGET);
  const { follower } = cluster;
  cluster.createTopics(100);
  cluster.start(follower);
  const { verification, log } = cluster.parts(follower);
  cluster.runUntil(() => Number.isFinite(verification.pinnedOffset), "a digest begins");
  const { pinnedOffset } = verification;
  cluster.run(500);

  // The digest still needs the version of this topic that the pruning removes.
  cluster.stream.call("deleteTopics", { topics: [{ name: "t99" }], timeoutMs: 5000 });
  exceedHistory(cluster, follower);
  cluster.run(100);
  expect(log.oldestOffset).toBeGreaterThan(pinnedOffset);

  cluster.run(60_000);
  const rounds = cluster.logged.filter(({ event }) => event === "states-compared");
  expect(rounds.map(({ fields }) => fields.voters)).toEqual([
    cluster.ids.map((id) => `${id} ${id === follower ? "unavailable" : "equal"}`).join(", "),
    "1 equal, 2 equal, 3 equal",
  ]);
});
