/** Clusters whose snapshots exceed metadata.max.retention.bytes, although their logs do not. */

import { expect, test } from "vitest";
import type { Snapshot } from "../../../../src/raft/storage/snapshot-store.ts";
import { creation } from "../kafka/requests.ts";
import { SnapshotCluster } from "./snapshot-cluster.ts";

const HOUR_MS = 1000;
const RETENTION_HOURS = 24;
/** A snapshot has about 31 KB, so four of them fit. */
const LIMIT_BYTES = 140_000;
const PROPERTIES = {
  // The half hour keeps the cleaner's work away from the moments at which the tests look.
  "metadata.max.retention.ms": `${(RETENTION_HOURS + 0.5) * HOUR_MS}`,
  "metadata.max.retention.bytes": `${LIMIT_BYTES}`,
  "metadata.log.max.snapshot.interval.ms": `${HOUR_MS}`,
  "quorate.cleaning.interval.ms": "100",
};

class LargeCluster extends SnapshotCluster {
  /** The offset of each hour's change. */
  readonly offsets: number[] = [];

  constructor(properties: Readonly<Record<string, string>> = {}) {
    super({ ...PROPERTIES, ...properties });
    const topics = [{ name: "large", numPartitions: 400, replicationFactor: 1 }];
    this.stream.call("createTopics", { topics, timeoutMs: 5000 });
  }

  /** Makes a change and a backup each hour. Only the leader has the backups' snapshots. */
  runHours(hours: number, change = () => this.#toggleTopic()): Snapshot[] {
    return Array.from({ length: hours }, () => {
      const endMs = this.nowMs + HOUR_MS;
      this.offsets.push(this.endOffset);
      change();
      const backup = this.snapshot();
      this.run(endMs - this.nowMs);
      return backup;
    });
  }

  /** For how many of the last hours a controller has the records, and the earlier states. */
  keptHours(id: number): number[] {
    const { log, state } = this.parts(id);
    const starts = [log.startOffset, state.oldestOffset + 1];
    return starts.map((start) => this.offsets.filter((offset) => offset >= start).length);
  }

  reach(id = this.active) {
    return this.parts(id).storageTasks.historyReach(this.nowMs);
  }

  bytesOf(snapshot: Snapshot): Uint8Array {
    return this.parts(this.active).snapshots.read(snapshot, 0, snapshot.sizeBytes);
  }

  #toggleTopic(): void {
    if (this.offsets.length % 2 === 1) this.stream.call("createTopics", creation("t"));
    else this.stream.call("deleteTopics", { topics: [{ name: "t" }], timeoutMs: 5000 });
  }
}

test("every voter keeps the history for the retention and an hour at most, also across a restart", () => {
  const cluster = new LargeCluster();
  cluster.runHours(RETENTION_HOURS);
  cluster.start(cluster.follower);
  for (let hour = 0; hour < 10; hour++) {
    cluster.runHours(1);
    for (const hours of cluster.ids.flatMap((id) => cluster.keptHours(id)))
      expect(hours).toBeOneOf([RETENTION_HOURS, RETENTION_HOURS + 1]);
    const { sizeBytes } = cluster.parts(cluster.active).snapshots;
    expect(sizeBytes).toBeLessThanOrEqual(LIMIT_BYTES);
  }
  expect(cluster.reach().shortenedBy).toBe(null);
});

test("the log expires on time if the earlier states are kept for longer", () => {
  const cluster = new LargeCluster({ "quorate.history.records": "-1" });
  for (let hour = 1; hour <= RETENTION_HOURS + 6; hour++) {
    cluster.runHours(1);
    expect(cluster.keptHours(cluster.active)[0]).toBeLessThanOrEqual(RETENTION_HOURS);
  }
});

test("a snapshot that is written again has its earlier bytes, although the voters have changed since", () => {
  const cluster = new LargeCluster();
  const { active, follower } = cluster;
  const bytes = new Map<number, Uint8Array>();
  for (let hour = 0; hour < 6; hour++)
    for (const backup of cluster.runHours(1)) bytes.set(backup.endOffset, cluster.bytesOf(backup));
  const { directoryId } = cluster
    .parts(active)
    .replica.voters()
    .find(({ id }) => id === follower)!;
  const removal = { clusterId: null, voterId: follower, voterDirectoryId: directoryId };
  expect(cluster.stream.call("removeRaftVoter", removal).errorCode).toBe(0);
  cluster.runHours(RETENTION_HOURS - 5);
  const reasons = Array.from({ length: 5 }, () => {
    cluster.runHours(1);
    const oldest = cluster.parts(active).snapshots.live[0]!;
    expect(cluster.bytesOf(oldest)).toEqual(bytes.get(oldest.endOffset));
    return oldest.reason;
  });
  expect(reasons).toContain("interval");
});

test("snapshots that are being read stay, and the log does not go in their place", () => {
  const cluster = new LargeCluster();
  const read = cluster.runHours(2).slice(1);
  for (let hour = 0; hour < 6; hour++) {
    for (const snapshot of read) expect(cluster.fetchSnapshot(snapshot, 0, 1)?.errorCode).toBe(0);
    read.push(...cluster.runHours(1));
  }
  expect(cluster.storage().logStartOffset).toBe(0);
  cluster.run(4 * HOUR_MS);
  const { log, snapshots } = cluster.parts(cluster.active);
  expect([log.startOffset, snapshots.live.length]).toEqual([0, 3]);
});

test("a snapshot that is being read is not chosen, although its successor is over an hour old", () => {
  const unlimited = { "metadata.max.retention.ms": "-1", "metadata.max.retention.bytes": "-1" };
  const cluster = new LargeCluster(unlimited);
  const { follower } = cluster;
  cluster.runHours(6);
  cluster.setClock(follower, 7_200_000);
  const limit = { "metadata.max.retention.bytes": `${LIMIT_BYTES}` };
  cluster.start(follower, { ...PROPERTIES, ...unlimited, ...limit });
  const { snapshots } = cluster.parts(follower);
  const read = [...snapshots.live];
  for (const snapshot of read) snapshots.onRead(snapshot, cluster.nowMs + 7_200_000);
  cluster.run(HOUR_MS);
  // The log is cut instead, and takes the oldest snapshots with it.
  expect(snapshots.live.slice(0, 3)).toEqual(read.slice(-4, -1));
});

test("the size limit holds if snapshots follow each other faster than the cleaner's checks", () => {
  const cluster = new LargeCluster({ "quorate.cleaning.interval.ms": `${1.5 * HOUR_MS}` });
  cluster.runHours(20);
  const { log, snapshots } = cluster.parts(cluster.active);
  // Four fit. The others are the newest, which replicas may be about to read.
  expect(snapshots.live.length).toBeLessThanOrEqual(7);
  expect(log.startOffset).toBe(0);
});

test("a lower size limit does not cut the log past a snapshot that is being written again", () => {
  const cluster = new LargeCluster();
  const { follower } = cluster;
  cluster.runHours(RETENTION_HOURS);
  cluster.kill(follower);
  cluster.run(2 * HOUR_MS);
  cluster.start(follower, { ...PROPERTIES, "metadata.max.retention.bytes": "0" });
  cluster.run(HOUR_MS / 2);
  cluster.start(follower);
  const { log, snapshots } = cluster.parts(follower);
  expect(snapshots.live.map(({ endOffset }) => endOffset)).toEqual([log.startOffset]);
});

test("a snapshot is not written again from states that have been pruned", () => {
  const cluster = new LargeCluster({ "quorate.history.records": "10" });
  const backups = new Map(cluster.runHours(RETENTION_HOURS).map((one) => [one.endOffset, one]));
  for (let hour = 0; hour < 4; hour++) {
    cluster.runHours(1);
    const oldest = cluster.parts(cluster.active).snapshots.live[0]!;
    expect(oldest).toEqual(backups.get(oldest.endOffset));
  }
});

/** Two snapshots fit, but not three. */
const ROOM_FOR_TWO = { "metadata.max.retention.bytes": "90000" };

test("records whose snapshots cannot be written again stay for less than three retentions", () => {
  const cluster = new LargeCluster({
    ...ROOM_FOR_TWO,
    "metadata.max.retention.ms": `${6 * HOUR_MS}`,
    "quorate.history.records": "1",
  });
  for (let hour = 0; hour < 24; hour++) {
    cluster.runHours(1);
    expect(cluster.keptHours(cluster.active)[0]).toBeLessThan(3 * 6);
  }
});

test("room for two snapshots does not cut the log before it spans two retentions", () => {
  const cluster = new LargeCluster({
    ...ROOM_FOR_TWO,
    "metadata.max.retention.ms": `${6 * HOUR_MS}`,
    "quorate.history.records": "1",
  });
  cluster.runHours(6);
  for (let hour = 6; hour < 2 * 6; hour++) {
    cluster.runHours(1);
    expect(cluster.keptHours(cluster.active)[0]).toBeGreaterThanOrEqual(6);
  }
});

test("a long time without changes does not cost the changes after it", () => {
  const cluster = new LargeCluster({
    ...ROOM_FOR_TWO,
    "metadata.max.retention.ms": `${6 * HOUR_MS}`,
  });
  cluster.runHours(1);
  cluster.run(3 * 6 * HOUR_MS);
  cluster.runHours(4);
  expect(cluster.keptHours(cluster.active)).toEqual([4, 4]);
});

test("an expired snapshot waits for the snapshot in progress before it is written again", () => {
  const cluster = new LargeCluster();
  const [first] = cluster.runHours(2);
  const { generator } = cluster.parts(cluster.active).storageTasks;
  cluster.createTopics(1);
  cluster.snapshot();
  cluster.createTopics(1);
  generator.request(cluster.endOffset);
  generator.step(cluster.nowMs);
  generator.rewrite(first!);
  expect(generator.pinnedOffset).toBe(cluster.endOffset - 1);
});

test("a log that outgrows the limit itself is cut in small steps, and reported as shortened", () => {
  const cluster = new LargeCluster();
  const churn = () => {
    const topics = [{ name: "t", numPartitions: 100, replicationFactor: 1 }];
    cluster.stream.call("createTopics", { topics, timeoutMs: 5000 });
    cluster.stream.call("deleteTopics", { topics: [{ name: "t" }], timeoutMs: 5000 });
  };
  expect(cluster.reach()).toEqual({ startMs: null, shortenedBy: null });
  cluster.runHours(8, churn);
  for (let hour = 0; hour < 12; hour++) {
    cluster.runHours(1, churn);
    expect(cluster.keptHours(cluster.active)[0]).toBeGreaterThanOrEqual(3);
  }
  const shortened = {
    startMs: cluster.parts(cluster.follower).snapshots.live[0]?.lastTimestampMs,
    shortenedBy: "metadata.max.retention.bytes",
  };
  cluster.start(cluster.follower);
  expect(cluster.reach(cluster.follower)).toEqual(shortened);
  cluster.runHours(RETENTION_HOURS + 2);
  expect(cluster.reach().shortenedBy).toBe(null);
});

test("a history is reported as shortened by its limit in records, but not on a new voter", () => {
  const cluster = new LargeCluster({ "quorate.history.records": "4" });
  cluster.runHours(8);
  expect(cluster.reach().shortenedBy).toBe("quorate.history.records");
  const other = new LargeCluster();
  other.runHours(RETENTION_HOURS + 2);
  other.replaceDisk(other.follower);
  other.expectCaughtUp(other.follower);
  expect(other.reach(other.follower)).toEqual({ startMs: expect.any(Number), shortenedBy: null });
});

test("the snapshots that were deleted from the middle stay deleted after a restart", () => {
  const cluster = new LargeCluster();
  cluster.runHours(10);
  const { follower } = cluster;
  const { live } = cluster.parts(follower).snapshots;
  cluster.start(follower);
  expect(cluster.parts(follower).snapshots.live).toEqual(live);
});
