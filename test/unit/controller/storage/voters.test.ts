import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { STATE_LAYOUT } from "../../../../src/state/table/rows/layout.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import { NO_RETENTION, SnapshotCluster } from "./snapshot-cluster.ts";

/** The follower is down, and the active controller has cleaned the records that it lacks. */
function withFollowerBehind(properties: Readonly<Record<string, string>> = {}): SnapshotCluster {
  const cluster = new SnapshotCluster({ ...NO_RETENTION, ...properties }, 20);
  cluster.createTopics(3);
  cluster.run(100);
  cluster.kill(cluster.follower);
  cluster.stream.call("deleteTopics", { topics: [{ name: "t1" }], timeoutMs: 5000 });
  cluster.createTopics(20);
  cluster.snapshot();
  cluster.createTopics(2);
  cluster.run(300);
  return cluster;
}

function startWithOtherLayout(cluster: SnapshotCluster, id: number): void {
  const other = new SqlVersionedStore(cluster.database(id), STATE_LAYOUT + 1);
  other.putAll(3, [{ key: "topic-name/of-another-layout", value: Uint8Array.of(99) }]);
  cluster.start(id);
}

test.each(["start", "replaceDisk"] as const)(
  "a voter catches up from a snapshot after %s",
  (how) => {
    const cluster = withFollowerBehind();
    const { follower } = cluster;
    cluster[how](follower);
    cluster.expectCaughtUp(follower);
    const { logStartOffset } = cluster.storage();
    expect(cluster.storage(follower)).toMatchObject({
      logStartOffset,
      snapshots: [{ endOffset: logStartOffset, reason: "fetched" }],
    });
    expect(cluster.rowCount(`raft_batch WHERE last_offset < ${logStartOffset}`, follower)).toBe(0);
  },
);

test("a crash at any point of an installation is harmless", () => {
  for (let steps = 0, isDone = false; !isDone; steps += 3) {
    const cluster = withFollowerBehind({ "controller.quorum.fetch.snapshot.max.bytes": "1000" });
    cluster.start(cluster.follower);
    for (let i = 0; i < steps; i++) cluster.step();
    isDone = cluster.parts(cluster.follower).metadata.committedEndOffset === cluster.endOffset;
    cluster.start(cluster.follower);
    cluster.expectCaughtUp(cluster.follower);
  }
});

test("the leader keeps leading while its only follower fetches a snapshot for seconds", () => {
  const cluster = withFollowerBehind({ "controller.quorum.fetch.snapshot.max.bytes": "1" });
  const { active, follower, nowMs } = cluster;
  const { epoch } = cluster.status(active);
  cluster.start(follower);
  cluster.runUntil(
    () => cluster.parts(follower).replica.unheardVoters.length === 0,
    "it has heard from all voters",
  );
  cluster.kill(6 - active - follower);
  cluster.expectCaughtUp(follower);
  expect(cluster.nowMs - nowMs).toBeGreaterThan(5000);
  expect(cluster.status(active)).toMatchObject({ role: "leader", epoch });
});

test.each([
  ["the log", "1000000"],
  ["a snapshot", "3000"],
])("a state with another layout is rebuilt from %s, and not served meanwhile", (_, bytes) => {
  const cluster = new SnapshotCluster(
    { ...NO_RETENTION, "metadata.log.max.record.bytes.between.snapshots": bytes },
    20,
  );
  const { follower } = cluster;
  cluster.createTopics(20);
  cluster.run(500);
  startWithOtherLayout(cluster, follower);
  const parts = cluster.parts(follower);
  expect([parts.log.isRebuilding, parts.log.startOffset > 0]).toEqual([true, bytes === "3000"]);
  for (; parts.log.isRebuilding; cluster.step()) {
    expect(parts.metadata.committedEndOffset).toBe(-1);
    cluster.nowMs += 1;
  }
  cluster.expectCaughtUp(follower);
});

test("a voter that is elected during its rebuild hands over the leadership", () => {
  const cluster = new SnapshotCluster({ "quorate.start.wait.ms": "0" }, 1);
  const { active, follower } = cluster;
  const other = 6 - active - follower;
  cluster.createTopics(200);
  cluster.kill(other);
  // Only the follower has this record, so it wins the next election.
  cluster.createTopics(1);
  cluster.kill(active);
  startWithOtherLayout(cluster, follower);
  cluster.start(other);
  const { replica, log } = cluster.parts(follower);
  const roles = new Set<string>();
  for (; log.isRebuilding; cluster.step()) {
    roles.add(replica.role);
    cluster.nowMs += 1;
  }
  expect(roles).toContain("leader");
  expect(replica.leaderId).toBe(other);
});

test("a controller without the snapshot before its log stays closed", () => {
  const cluster = withFollowerBehind();
  const { startOffset, startEpoch } = cluster.parts(cluster.active).log;
  cluster.database(cluster.active).exec("DELETE FROM raft_snapshot");
  cluster.start(cluster.active);
  expect(cluster.status(cluster.active)).toMatchObject({
    role: "recovering",
    faults: [
      { name: "log-damaged", detail: `snapshot: snapshot ${startOffset}-${startEpoch} is missing` },
    ],
  });
});

test("a controller refuses Kafka reads during its rebuild", () => {
  const cluster = new SnapshotCluster({}, 20);
  cluster.createTopics(20);
  startWithOtherLayout(cluster, cluster.follower);
  const { errorCode } = cluster
    .connect(cluster.follower)
    .call("describeCluster", { endpointType: 2 });
  expect(errorCode).toBe(ErrorCode.NOT_CONTROLLER);
});
