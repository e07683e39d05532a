import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { NO_RETENTION, SnapshotCluster } from "./snapshot-cluster.ts";

const NO_ID = { epoch: -1, endOffset: -1n };
const EMPTY = {
  errorCode: 0,
  highWatermark: -1n,
  divergingEpoch: NO_ID,
  snapshotId: NO_ID,
  records: new Uint8Array(0),
};

test("a fetch before the start of the log is referred to the latest snapshot, and one at the start gets records", () => {
  const cluster = new SnapshotCluster(NO_RETENTION);
  const before = cluster.endOffset;
  cluster.createTopics(1);
  const { endOffset, epoch } = cluster.snapshot();
  cluster.run(300);
  cluster.createTopics(1);
  expect(cluster.fetch(before)).toMatchObject({
    logStartOffset: BigInt(endOffset),
    snapshotId: { endOffset: BigInt(endOffset), epoch },
  });
  expect(cluster.fetch(endOffset)?.records?.length).toBe(cluster.storage().logBytes);
});

test("FetchSnapshot returns the same bytes in parts of any size", () => {
  const cluster = new SnapshotCluster();
  const snapshot = cluster.snapshot();
  const partAt = (position: number, maxBytes?: number) =>
    cluster.fetchSnapshot(snapshot, position, maxBytes)?.unalignedRecords ?? [];
  const bytes: number[] = [];
  while (bytes.length < snapshot.sizeBytes) bytes.push(...partAt(bytes.length, 77));
  expect(bytes).toEqual([...partAt(0)]);
  expect(partAt(0, 0)).toHaveLength(1);
});

test("FetchSnapshot refuses unknown snapshots and positions outside of a snapshot", () => {
  const cluster = new SnapshotCluster();
  const snapshot = cluster.snapshot();
  const unknown = [
    { ...snapshot, epoch: snapshot.epoch + 1 },
    { endOffset: 0, epoch: 0 },
  ];
  for (const id of unknown)
    expect(cluster.fetchSnapshot(id, 0)?.errorCode).toBe(ErrorCode.SNAPSHOT_NOT_FOUND);
  for (const position of [-1, snapshot.sizeBytes, 2 ** 40]) {
    expect(cluster.fetchSnapshot(snapshot, position)?.errorCode).toBe(
      ErrorCode.POSITION_OUT_OF_RANGE,
    );
  }
});

test("a controller repairs itself rather than serve a damaged snapshot", () => {
  const cluster = new SnapshotCluster();
  const snapshot = cluster.snapshot();
  const sql = cluster.database(cluster.active);
  const bytes = sql.all("SELECT bytes FROM raft_snapshot_batch WHERE position = 0")[0]
    ?.bytes as Uint8Array;
  sql.exec("UPDATE raft_snapshot_batch SET bytes = ? WHERE position = 0", bytes.fill(7, 70, 80));
  expect(() => cluster.fetchSnapshot(snapshot, 0)).toThrow(
    "did not happen within a virtual minute",
  );
  expect(cluster.logged.filter(({ event }) => event === "log-damaged")).toMatchObject([
    {
      fields: {
        detail: `snapshot: the batch at position 0 of snapshot ${snapshot.endOffset} is damaged`,
      },
    },
  ]);
});

test("a broker without metadata gets a snapshot that contains all its replicas", () => {
  const cluster = new SnapshotCluster();
  cluster.snapshot();
  cluster.createTopics(1);
  expect(cluster.fetch(0)?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  expect(cluster.fetch(0)?.snapshotId.endOffset).toBe(BigInt(cluster.endOffset));
  cluster.fetch(0);
  expect(cluster.storage().snapshots.map(({ reason }) => reason)).toEqual([
    "request",
    "new-broker",
  ]);
});

test.each([[5n], [-1n]])(
  "a broker that is ahead is reported once and is not told to truncate (high watermark %i)",
  (ahead) => {
    const cluster = new SnapshotCluster();
    const endOffset = cluster.endOffset + 5;
    const highWatermark = ahead < 0n ? ahead : BigInt(endOffset);
    for (let i = 0; i < 2; i++)
      expect(cluster.fetch(endOffset, { highWatermark })).toMatchObject(EMPTY);
    const broker = { brokerId: 101, endOffset, epoch: cluster.status(cluster.active).epoch };
    expect(cluster.storage().brokersAhead).toEqual([broker]);
    expect(cluster.logged.filter(({ event }) => event === "broker-ahead")).toMatchObject([
      { fields: { detail: "broker 101" } },
    ]);
    expect(cluster.status(cluster.active).faults).toMatchObject([{ name: "broker-ahead" }]);
    cluster.run(10_001);
    expect(cluster.storage().brokersAhead).toEqual([]);
    expect(cluster.status(cluster.active).faults).toEqual([]);
  },
);

test("a broker of an earlier cluster with the same ID gets nothing, however long the log grows", () => {
  const cluster = new SnapshotCluster(NO_RETENTION, 2000, 5000);
  const { epoch } = cluster.status(cluster.active);
  expect(epoch).toBeGreaterThan(5000);
  const expectWithheld = (endOffset: number) => {
    cluster.run(10_001);
    expect(cluster.fetch(endOffset, { lastFetchedEpoch: 1 })).toMatchObject(EMPTY);
    expect(cluster.storage().brokersAhead).toEqual([{ brokerId: 101, endOffset, epoch }]);
  };
  expectWithheld(3);
  cluster.createTopics(5);
  const { endOffset } = cluster.snapshot();
  for (const offset of [3, endOffset, endOffset + 1]) expectWithheld(offset);
  expect(cluster.parts(cluster.active).log.startOffset).toBe(endOffset);
  // A broker of this cluster that is as far behind gets the snapshot.
  expect(cluster.fetch(3, { lastFetchedEpoch: epoch })?.snapshotId.endOffset).toBe(
    BigInt(endOffset),
  );
  expect(cluster.storage().brokersAhead).toEqual([]);
});

test("a broker truncates records that it knows to be uncommitted", () => {
  const cluster = new SnapshotCluster();
  const highWatermark = BigInt(cluster.endOffset);
  expect(cluster.fetch(cluster.endOffset + 5, { highWatermark })?.divergingEpoch.endOffset).toBe(
    highWatermark,
  );
});

test("quorate.broker.truncation.enable lets a broker that is ahead truncate", () => {
  const cluster = new SnapshotCluster({ "quorate.broker.truncation.enable": "true" });
  expect(cluster.fetch(cluster.endOffset + 5)?.divergingEpoch.endOffset).toBe(
    BigInt(cluster.endOffset),
  );
});

test("a broker that is ahead gets no records when the log of the same epoch grows past it", () => {
  const cluster = new SnapshotCluster();
  const endOffset = cluster.endOffset + 2;
  cluster.fetch(endOffset);
  cluster.createTopics(3);
  expect(cluster.fetch(endOffset)).toMatchObject(EMPTY);
});

test("a fetch in the name of a broker with a wrong epoch does not cut that broker off", () => {
  const cluster = new SnapshotCluster();
  cluster.createTopics(1);
  const offset = cluster.endOffset;
  cluster.createTopics(1);
  expect(cluster.fetch(offset, { lastFetchedEpoch: 0 })).toMatchObject(EMPTY);
  expect(cluster.fetch(offset)?.records?.length).toBeGreaterThan(0);
});

test("a broker without metadata gets a first snapshot when the log exceeds one response", () => {
  const cluster = new SnapshotCluster();
  cluster.stream.call("createTopics", {
    topics: [{ name: "large", numPartitions: 9000, replicationFactor: 1 }],
    timeoutMs: 5000,
  });
  cluster.fetch(0);
  expect(cluster.fetch(0)?.snapshotId.endOffset).toBe(BigInt(cluster.endOffset));
});
