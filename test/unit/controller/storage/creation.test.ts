import { expect, test } from "vitest";
import { decodeControlRecord } from "../../../../src/protocol/control-record.ts";
import { readBatches, readRecords } from "../../../../src/protocol/record-batch.ts";
import { creation } from "../kafka/requests.ts";
import { NO_RETENTION, SnapshotCluster } from "./snapshot-cluster.ts";

const BYTES = "metadata.log.max.record.bytes.between.snapshots";

test("every controller creates a snapshot at the first batch that reaches the size", () => {
  const cluster = new SnapshotCluster({ [BYTES]: "4000" });
  while (cluster.storage().logBytes < 4000) {
    expect(cluster.storage().snapshots).toEqual([]);
    cluster.createTopics(1);
  }
  cluster.run(1000);
  const { endOffset } = cluster;
  for (const id of cluster.ids)
    expect(cluster.storage(id).snapshots).toMatchObject([{ endOffset, reason: "bytes" }]);
});

test("restarts do not reset the bytes since the last snapshot", () => {
  const cluster = new SnapshotCluster({ [BYTES]: "4000" });
  while (cluster.storage().logBytes < 4000) {
    cluster.start(cluster.follower);
    cluster.createTopics(1);
  }
  cluster.run(1000);
  expect(cluster.storage(cluster.follower).snapshots).toMatchObject([
    { endOffset: cluster.endOffset },
  ]);
});

test("the interval causes a snapshot at the next change, and none in an idle cluster", () => {
  const cluster = new SnapshotCluster({ "metadata.log.max.snapshot.interval.ms": "1000" });
  cluster.run(2000);
  expect(cluster.storage().snapshots).toEqual([]);
  cluster.createTopics(1);
  cluster.run(3000);
  expect(cluster.storage().snapshots).toMatchObject([
    { endOffset: cluster.endOffset, reason: "interval" },
  ]);
});

test("a request without a change since the last snapshot returns that one", () => {
  const cluster = new SnapshotCluster();
  const first = cluster.snapshot();
  cluster.snapshot();
  cluster.run(100);
  expect(cluster.storage().snapshots).toEqual([first]);
});

test("a snapshot has the voters after their record was cleaned", () => {
  const cluster = new SnapshotCluster(NO_RETENTION);
  cluster.snapshot();
  cluster.run(300);
  cluster.createTopics(1);
  const timestampMs =
    cluster.parts(cluster.active).log.batchAt(cluster.endOffset - 1)?.timestampMs ?? 0;
  const bytes = cluster.fetchSnapshot(cluster.snapshot(), 0)?.unalignedRecords ?? new Uint8Array(0);
  const control = [...readBatches(bytes)].filter((batch) => batch.control);
  expect(control.map((batch) => readRecords(batch).map(decodeControlRecord))).toMatchObject([
    [
      { type: "snapshotHeader", data: { lastContainedLogTimestamp: BigInt(timestampMs) } },
      { type: "kraftVersion", data: { kRaftVersion: 1 } },
      { type: "kraftVoters", data: { voters: [{ voterId: 1 }, { voterId: 2 }, { voterId: 3 }] } },
    ],
    [{ type: "snapshotFooter" }],
  ]);
});

test("a snapshot that a crash interrupts is absent, and its batches are deleted", () => {
  const cluster = new SnapshotCluster({}, 8);
  cluster.createTopics(10);
  cluster.request({ what: "create", endOffset: cluster.endOffset });
  cluster.runUntil(
    () => cluster.rowCount("raft_snapshot_batch") === 2,
    "only the footer is missing",
  );
  cluster.start(cluster.active);
  cluster.run(100);
  expect(cluster.storage().snapshots).toEqual([]);
  expect(cluster.rowCount("raft_snapshot_batch")).toBe(0);
});

test("a snapshot ends at the end of a batch, whatever offset is requested", () => {
  const cluster = new SnapshotCluster();
  cluster.createTopics(1);
  cluster.request({ what: "create", endOffset: cluster.endOffset - 1 });
  cluster.run(100);
  expect(cluster.storage().snapshots).toMatchObject([{ endOffset: cluster.endOffset }]);
});

test("a snapshot contains no uncommitted records", () => {
  const cluster = new SnapshotCluster();
  cluster.stream.call("createTopics", creation("safe-topic"));
  const { endOffset } = cluster;
  for (const id of cluster.ids) if (id !== cluster.active) cluster.kill(id);
  cluster.stream.post("createTopics", creation("unsafe-topic"));
  cluster.run(50);
  expect(cluster.endOffset).toBeGreaterThan(endOffset);
  const action = { what: "create", endOffset } as const;
  cluster.call(cluster.active, { kind: "snapshot", sender: null, action });
  cluster.run(300);
  expect(cluster.storage().snapshots).toMatchObject([{ endOffset }]);
});
