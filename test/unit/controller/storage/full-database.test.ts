/** The history gives way before a database is full, and a start makes room in one that is. */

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
function reassign(cluster: LargeCluster): void {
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
function fill(sql: Sql): void {
  sql.exec("CREATE TABLE filler (bytes BLOB); PRAGMA max_page_count = 1");
  expect(() => {
    for (;;) sql.exec("INSERT INTO filler VALUES (zeroblob(3000))");
  }).toThrow(FULL);
}

const partitionsOf = (cluster: LargeCluster) => [...cluster.view().partitionsOfBroker(1)];

test("reassignments and a rebuild do not fill a small database, even without a limit on the history", () => {
  const cluster = largeCluster({ "quorate.history.records": "-1" });
  cluster.sql.exec("PRAGMA max_page_count = 1000");
  reassign(cluster);
  const before = partitionsOf(cluster);
  cluster.upgrade();
  cluster.finish();
  expect(partitionsOf(cluster)).toEqual(before);
});

test("a start without a free page deletes the history, and keeps the metadata and the log", () => {
  const cluster = largeCluster();
  reassign(cluster);
  const before = partitionsOf(cluster);
  const { usedBytes } = cluster.sql.space();
  expect(cluster.sql.all("SELECT 1 FROM reserve")).toHaveLength(1);
  fill(cluster.sql);
  cluster.restart();
  cluster.finish();
  expect(partitionsOf(cluster)).toEqual(before);
  expect(cluster.parts.log.startOffset).toBe(0);
  expect(cluster.sql.space().usedBytes).toBeLessThan(usedBytes / 3);
  cluster.create(1, 1000, "after");
});

test("the reserve provides the page that SQLite needs to prune some tables", () => {
  const canPrune = (seed: number, usesReserve: boolean): boolean => {
    const [sql, prng] = [new NodeSql(), Prng.fromNumber(seed)];
    const [table, reserve] = [new SqlVersionedStore(sql), new SpaceReserve(sql)];
    const row = () => ({
      key: `x/${prng.below(4000)}`,
      value: new Uint8Array(prng.below(30) ** 2),
    });
    for (let offset = 0; offset < 8; offset++)
      table.putAll(offset, Array.from({ length: 80 }, row));
    reserve.keep(Number.POSITIVE_INFINITY);
    fill(sql);
    if (usesReserve) reserve.release();
    table.setOldestOffset(7);
    try {
      for (let from: string | null = ""; from !== null; ) from = table.prune(from);
      return true;
    } catch {
      return false;
    }
  };
  const seed = Array.from({ length: 200 }, (_, i) => i).find((one) => !canPrune(one, false));
  expect(seed).toBeDefined();
  expect(canPrune(seed!, true)).toBe(true);
});

test("a start deletes old snapshots and their log if they have filled the database", () => {
  const cluster = largeCluster({ "metadata.max.retention.bytes": "-1" });
  for (let i = 0; i < 20; i++) {
    cluster.create(1, 1, `before-${i}`);
    cluster.snapshot();
  }
  cluster.rowCounts();
  fill(cluster.sql);
  cluster.restart();
  cluster.create(1, 1000, "after");
  expect(cluster.parts.storageTasks.snapshots.deleted[0]?.deletion?.reason).toBe("retention-bytes");
});

test("a controller that makes room takes several events, in which it is recovering and refuses a format", () => {
  const cluster = new SnapshotCluster({}, 100);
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

test("a start that makes room keeps the versions that a truncation needs", () => {
  const cluster = new SnapshotCluster();
  const { active, stream } = cluster;
  cluster.createTopics(1);
  const offset = cluster.endOffset - 1;
  const { state, metadata } = cluster.parts(active);
  const topic = metadata.view().topicByName("t0");
  cluster.route = (from, to) => (from === active || to === active ? "fail" : "pass");
  // Ends the fetches that already wait at the leader.
  for (const id of cluster.ids) if (id !== active) cluster.start(id);
  stream.post("deleteTopics", { topics: [{ name: "t0" }], timeoutMs: 5000 });
  // A crowded buffer writes uncommitted rows too.
  state.onCommit(cluster.endOffset);
  state.requestWrite(cluster.endOffset);
  while (state.isWriteDue) state.writeDue();
  expect(new SqlVersionedStore(cluster.database(active)).endOffset).toBeGreaterThan(offset + 1);

  cluster.start(active, undefined, { wasFull: true });
  cluster.run(15_000);
  cluster.connect(cluster.leader()).call("createTopics", creation("later"));
  cluster.route = null;
  cluster.run(3000);
  const { log, metadata: reopened } = cluster.parts(active);
  expect([log.truncations, log.oldestOffset]).toEqual([1, offset]);
  expect(reopened.view().topicByName("t0")).toEqual(topic);
});

/** Counts more than the limit of the history as written after the current offset. */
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
  const cluster = new SnapshotCluster(properties, 100);
  const { follower } = cluster;
  cluster.createTopics(100);
  cluster.start(follower);
  const { verification, log } = cluster.parts(follower);
  cluster.runUntil(() => Number.isFinite(verification.pinnedOffset), "a digest begins");
  const { pinnedOffset } = verification;
  cluster.run(500);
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
