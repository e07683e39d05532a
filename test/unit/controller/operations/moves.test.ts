/** Which moves the executor starts, and what it waits for. */

import { expect, test } from "vitest";
import { describeOperation } from "../../../../src/state/operations/operation-status.ts";
import { MovingCluster, SECOND_DIRECTORY, times } from "./moving-cluster.ts";

const CANCEL = "Otherwise cancel the operation with `quorate reassignment cancel`.";
const FENCED = `Broker 15 is fenced. Start it again. ${CANCEL}`;
const FULL_DISK =
  "If the copy has filled the disk, wait until the operation is cancelled, delete the folder <topic>-<partition> from the log directory of that broker, and then restart it.";
const activeIndexes = ({ status }: MovingCluster) =>
  status.moves.map((move) => move.partitionIndex);

test("a move adds one replica at a time, drops the one that is out of sync first, and ends with the preferred leader", () => {
  const moving = new MovingCluster([[11, 12, 13]]);
  moving.setIsr(0, [11, 13]);
  moving.assign([[14, 15, 11]]);
  expect(moving.status.moves).toMatchObject([{ from: [11, 12, 13], to: [14, 11, 13] }]);
  moving.setIsr(0, [11, 13, 14]);
  expect(moving.status).toMatchObject({ remainingMoves: 1, moves: [{ to: [14, 15, 11] }] });
  moving.catchUp();
  expect(moving.partitions()[0]?.partition).toMatchObject({ replicas: [14, 15, 11], leader: 14 });
  expect(moving.status).toMatchObject({ state: "completed", finishedMoves: 1, remainingMoves: 0 });
  expect(moving.view.operationTargets(0)).toEqual([]);
});

test("each step of a move keeps the replicas in different racks", () => {
  const moving = new MovingCluster([[11]]);
  for (const id of [21, 22, 23, 24]) moving.join(id, id % 2 === 1 ? "a" : "b");
  moving.create("spread", [[21, 22]]);
  const partitions = [{ topic: "spread", partitionIndex: 0, replicas: [23, 24] }];
  moving.start({ kind: "assignments", partitions });
  expect(moving.status.moves).toMatchObject([{ from: [21, 22], to: [23, 22] }]);
});

test("copies are limited for each leader and each destination, and a free slot is used again", () => {
  const moving = new MovingCluster([[11], [11], [12], [13]]);
  moving.assign([[14], [12], [14], [15]], { maxMovesPerBroker: 1 });
  expect(activeIndexes(moving)).toEqual([0, 3]);
  moving.setIsr(0);
  expect(activeIndexes(moving)).toEqual([3, 1, 2]);
});

test("the cluster has at most 50 active moves", () => {
  const moving = new MovingCluster([...times(30, [11]), ...times(30, [12])]);
  moving.assign([...times(30, [13]), ...times(30, [14])], { maxMovesPerBroker: 30 });
  expect(moving.status).toMatchObject({ moves: { length: 50 }, remainingMoves: 60 });
});

test("moves to a fenced broker are named, write nothing while they wait, and continue when it returns", () => {
  const moving = new MovingCluster(times(2, [11]));
  moving.assign(times(2, [15]), { maxMovesPerBroker: 1 });
  moving.beat(15, { wantFence: true });
  const { offset } = moving.view;
  moving.cluster.run(30_000);
  expect(moving.view.offset).toBe(offset);
  expect(moving.status.moves).toMatchObject([
    { topic: "orders", stallReason: `${FENCED} ${FULL_DISK}` },
  ]);
  moving.beat(15);
  moving.catchUp();
  expect(moving.status).toMatchObject({ state: "completed", finishedMoves: 2 });
});

test.each([
  [15, { wantFence: true }, FENCED],
  [
    15,
    { offlineLogDirs: [SECOND_DIRECTORY] },
    `Broker 15 has a failed log directory (${SECOND_DIRECTORY}). Repair or replace the disk, and restart the broker. ${CANCEL}`,
  ],
  [
    11,
    { wantFence: true },
    "The partition has no leader. Broker 11 is fenced. Start it again. If no complete replica will return, `quorate election unclean <topic> <partition>` compares the others, and names the choices. If all replicas are gone, the messages are lost: add `--leader <id> --accept data-loss` to restart the partition empty, or delete the topic.",
  ],
])("after broker %i has sent %j, one move is blocked and the other starts", (id, beat, reason) => {
  const moving = new MovingCluster([[11], [12]]);
  moving.beat(id, beat);
  moving.assign([[15], [14]]);
  expect(activeIndexes(moving)).toEqual([1]);
  expect(moving.status.blockers).toEqual([{ topic: "orders", partitionIndex: 0, reason }]);
});

test("a move is slow after ten minutes, and stalled only with a known obstacle", () => {
  const moving = new MovingCluster([[11, 12, 13]]);
  moving.assign([[11, 12, 14]]);
  const moveAfter = (ms: number) =>
    describeOperation(moving.view, moving.cluster.nowMs + ms)?.moves[0];
  const age =
    "Broker 14 has been copying for more than 10 minutes, which is normal for a large partition.";
  expect(moveAfter(590_000)).toMatchObject({ stallReason: null, slowReason: null });
  expect(moveAfter(600_000)).toMatchObject({
    stallReason: null,
    slowReason: `${age} It catches up only if the rate exceeds 3 times what producers write to the moving partitions of broker 11. \`quorate reassignment rate\` changes the rate.`,
  });
  moving.change({ what: "rate", rateBytesPerSecond: 0 });
  expect(moveAfter(600_000)?.slowReason).toBe(age);
  moving.beat(14, { wantFence: true });
  expect(moveAfter(600_000)).toMatchObject({
    stallReason: expect.stringMatching(/^Broker 14 is fenced/),
    slowReason: null,
  });
});

test("a move that makes brokers refuse producers is named until the config has the advised value", () => {
  const moving = new MovingCluster([[11]]);
  moving.assign([[11, 12]]);
  moving.configure("orders", "min.insync.replicas", "2");
  expect(moving.status.moves[0]?.stallReason).toMatch(
    /^Producers with acks=all are refused, and consumers get no new messages, until broker 12 .* Lower that config to 1,/,
  );
  moving.configure("orders", "min.insync.replicas", "1");
  expect(moving.status.moves[0]?.stallReason).toBeNull();
});

test("a reduction names the replica that it waits for, and respects a min ISR that was raised meanwhile", () => {
  const moving = new MovingCluster([[11, 12, 13]]);
  moving.setIsr(0, [11, 13]);
  moving.assign([[11, 12]]);
  expect(moving.status.blockers[0]?.reason).toMatch(/^The replica on broker 12 must be in sync/);
  moving.configure("orders", "min.insync.replicas", "3");
  moving.setIsr(0);
  expect(moving.status.blockers[0]?.reason).toContain("fewer replicas than min.insync.replicas=3");
  moving.configure("orders", "min.insync.replicas", "2");
  expect([moving.status.state, moving.replicas()]).toEqual(["completed", [[11, 12]]]);
});

test("a partition below min ISR holds back a rebalance, but not a decommission", () => {
  const moving = new MovingCluster(times(5, [11, 12]));
  moving.configure("orders", "min.insync.replicas", "2");
  moving.setIsr(4, [11]);
  moving.start({ kind: "rebalance" });
  expect(moving.status).toMatchObject({ moves: [], blockers: [{ partitionIndex: 4 }] });
  moving.change({ what: "cancel" });
  moving.start({ kind: "decommission", brokerIds: [12] });
  expect(activeIndexes(moving)).toEqual([4, 0, 1, 2, 3]);
});

test("a reassignment of another client is left alone, and a decommission waits for it", () => {
  const moving = new MovingCluster([[11]]);
  moving.reassign(0, [12]);
  moving.start({ kind: "decommission", brokerIds: [11] });
  expect(moving.status.blockers[0]?.reason).toMatch(/^Another client is reassigning/);
  expect(moving.throttles).toEqual({});
  moving.catchUp();
  expect(moving.status).toMatchObject({ state: "completed", finishedMoves: 0, blockers: [] });
});

test.each([[null], [[13]]])(
  "an operation pauses when a client reassigns its move to %j",
  (replicas) => {
    const moving = new MovingCluster([[11]]);
    moving.assign([[12]]);
    moving.reassign(0, replicas);
    const reason = `Another client has changed the target replicas from 12 to ${replicas ?? 11}.`;
    const blockers = [{ topic: "orders", partitionIndex: 0, reason }];
    expect(moving.status).toMatchObject({ state: "paused", moves: [], blockers });
    expect(moving.throttles).toEqual({});
    moving.change({ what: "resume" });
    moving.catchUp();
    expect([moving.status.state, moving.replicas()]).toEqual(["completed", [[12]]]);
  },
);

test("two brokers with common partitions are emptied, also if one is unregistered", () => {
  const moving = new MovingCluster(times(2, [11, 12, 13]));
  moving.call("unregisterBroker", { brokerId: 12 });
  moving.start({ kind: "decommission", brokerIds: [11, 12] });
  moving.catchUp();
  expect(moving.replicas().map((ids) => ids.toSorted())).toEqual(times(2, [13, 14, 15]));
  expect(moving.status).toMatchObject({ state: "completed", leavingBrokerIds: [11] });
});

test("a leaving broker gets no new replica until it is recommissioned or unregistered", () => {
  const moving = new MovingCluster([[11]]);
  moving.start({ kind: "decommission", brokerIds: [11, 12] });
  expect(moving.change({ what: "recommission", brokerIds: [11] })).toMatch(/^REASSIGNMENT_IN_PROG/);
  const topics = [3, 4].map((factor) => ({
    name: `of-${factor}`,
    numPartitions: 5,
    replicationFactor: factor,
  }));
  const created = moving.call("createTopics", { topics, timeoutMs: 5000 });
  expect(created.topics[1]?.errorMessage).toContain("decommissioned brokers (11, 12)");
  moving.catchUp();
  moving.start({ kind: "rebalance" });
  moving.catchUp();
  expect(moving.replicas("of-3").map((ids) => ids.toSorted())).toEqual(times(5, [13, 14, 15]));
  const refusal = "The manual partition assignment includes broker 11, but it is decommissioned.";
  expect([moving.create("new", [[11]]), moving.reassign(0, [11])]).toEqual([refusal, refusal]);
  moving.change({ what: "recommission", brokerIds: [11] });
  moving.call("unregisterBroker", { brokerId: 12 });
  moving.join(12);
  expect(moving.create("new", [[11, 12]])).toBeNull();
});

test("a partition that has its leader back is no longer reported as blocked while another is copied", () => {
  const moving = new MovingCluster([[11], [12]]);
  moving.beat(12, { wantFence: true });
  moving.start({ kind: "decommission", brokerIds: [11, 12] });
  const blockers = [{ partitionIndex: 1, reason: expect.stringContaining("Broker 12 is fenced") }];
  expect(moving.status).toMatchObject({ moves: [{ partitionIndex: 0 }], blockers });
  moving.beat(12);
  expect(moving.status).toMatchObject({ moves: [{ partitionIndex: 0 }], blockers: [] });
  moving.catchUp();
  expect(moving.status).toMatchObject({ state: "completed", finishedMoves: 2 });
});
