/**
 * An operation takes no risk that is not accepted, keeps its scope, and repairs the most endangered
 * partitions first.
 */

import { expect, test } from "vitest";
import { formatted, MovingCluster, SECOND_DIRECTORY, times } from "./moving-cluster.ts";

const MIN_ISR = "min.insync.replicas";
const ONE_AT_A_TIME = { maxMovesPerBroker: 1 };
const drain = (...brokerIds: number[]) => ({ kind: "decommission", brokerIds }) as const;
const active = ({ status }: MovingCluster) =>
  status.moves.map((move) => `${move.topic}/${move.partitionIndex}`);

function failOver(moving: MovingCluster): void {
  moving.cluster.kill(moving.cluster.leader());
  moving.cluster.leader();
  moving.settle();
}

/** Only the brokers 21 to 26 remain, in the racks a, b, c, a, b, c. */
function inThreeRacks(assignment: number[][], controllers = 1): MovingCluster {
  const moving = new MovingCluster([[11]], formatted(controllers));
  moving.call("deleteTopics", { topics: [{ name: "orders" }], timeoutMs: 5000 });
  for (const brokerId of [11, 12, 13, 14, 15]) moving.call("unregisterBroker", { brokerId });
  for (const [i, rack] of [..."abcabc"].entries()) moving.join(21 + i, rack);
  moving.create("orders", assignment);
  return moving;
}

test("a start that would stop producers names the partitions and writes nothing, until that risk is accepted", () => {
  const moving = new MovingCluster(times(12, [11]));
  moving.configure("orders", MIN_ISR, "2");
  const { offset } = moving.view;
  const refusal =
    /^POLICY_VIOLATION: .* partitions: orders\/0, .* orders\/9 and 2 more\. .*`--accept outage`/;
  expect(moving.start(drain(11))).toMatch(refusal);
  expect(moving.start(drain(11), { accept: ["rack-spread"] })).toMatch(refusal);
  expect(moving.assign(times(12, [12]))).toMatch(refusal);
  expect(moving.view.offset).toBe(offset);
  expect(moving.start(drain(11), { accept: ["outage"] })).toBeNull();
  moving.catchUp();
  expect(moving.status).toMatchObject({ state: "completed", finishedMoves: 12 });
});

test("a decommission keeps the racks although the other broker of the rack is fenced at the start", () => {
  const moving = inThreeRacks([[21, 22, 23]]);
  moving.beat(26, { wantFence: true });
  const refusal = /^POLICY_VIOLATION: .* partitions: orders\/0\. .*`--accept rack-spread`/;
  expect(moving.start(drain(23))).toMatch(refusal);
  expect(moving.assign([[21, 22, 24]])).toMatch(refusal);
  expect(moving.start({ ...drain(23), toBrokerIds: [24, 25, 26] })).toBeNull();
  expect(moving.status.blockers[0]?.reason).toContain("Broker 26 is fenced");
  moving.beat(26);
  moving.catchUp();
  expect([moving.status.state, moving.replicas()]).toEqual(["completed", [[21, 22, 26]]]);
});

test("after a failover, a plan that would spread a partition worse is blocked", () => {
  const moving = inThreeRacks(times(2, [21, 22, 23]), 3);
  moving.start(drain(23), ONE_AT_A_TIME);
  moving.change({ what: "pause" });
  moving.catchUp();
  moving.call("unregisterBroker", { brokerId: 26 });
  failOver(moving);
  moving.change({ what: "resume" });
  const reason = expect.stringContaining("`--accept rack-spread`");
  expect(moving.status).toMatchObject({ moves: [], blockers: [{ partitionIndex: 1, reason }] });
});

test("a min ISR that is raised during an operation blocks a decommission until it is lowered, and a rebalance skips the topic", () => {
  const moving = new MovingCluster(times(5, [11]));
  const raiseDuring = (goal: Parameters<MovingCluster["start"]>[0]) => {
    moving.start(goal, ONE_AT_A_TIME);
    moving.configure("orders", MIN_ISR, "2");
    moving.catchUp();
  };
  raiseDuring({ kind: "rebalance" });
  expect(moving.status).toMatchObject({ state: "completed", finishedMoves: 1 });
  moving.configure("orders", MIN_ISR, "1");
  raiseDuring(drain(11));
  expect(moving.status).toMatchObject({ finishedMoves: 1, moves: [], blockedCount: 3 });
  expect(moving.status.blockers[0]?.reason).toContain("`--accept outage`");
  moving.configure("orders", MIN_ISR, "1");
  moving.catchUp();
  expect(moving.status).toMatchObject({ state: "completed", finishedMoves: 4 });
});

test("the first broker with a rack stops the start of a rebalance, and a later plan of a running one", () => {
  const moving = new MovingCluster(times(4, [11, 12]));
  moving.start({ kind: "rebalance" }, ONE_AT_A_TIME);
  moving.change({ what: "pause" });
  moving.catchUp();
  moving.call("unregisterBroker", { brokerId: 15 });
  moving.join(15, "a");
  moving.change({ what: "resume" });
  const advice = /broker.rack is not set on brokers 11, 12, 13, 14.*`--accept mixed-racks`/;
  expect(moving.status).toMatchObject({
    moves: [],
    blockers: [{ reason: expect.stringMatching(advice) }],
  });
  moving.change({ what: "cancel" });
  expect(moving.start({ kind: "rebalance" })).toMatch(advice);
  expect(moving.start({ kind: "rebalance" }, { accept: ["mixed-racks"] })).toBeNull();
  moving.catchUp();
  expect(moving.status.state).toBe("completed");
});

test("the scope and the accepted risks outlast a failover", () => {
  const moving = new MovingCluster(times(3, [11]), formatted(3));
  moving.create("kept", [[11]]);
  moving.configure("orders", MIN_ISR, "2");
  const goal = { ...drain(11), excludeTopics: ["kept"], toBrokerIds: [14] };
  moving.start(goal, { ...ONE_AT_A_TIME, accept: ["outage"] });
  failOver(moving);
  moving.catchUp();
  expect([moving.replicas(), moving.replicas("kept")]).toEqual([times(3, [14]), [[11]]]);
  expect(moving.status).toMatchObject({ state: "completed", isLimitedToTopics: true });
});

test("with two dead brokers, the partition that refuses writes moves first, then the one at min ISR", () => {
  const moving = new MovingCluster([[11, 12, 14]]);
  moving.create("archive", times(20, [11, 12, 14]));
  moving.create("payments", [[11, 14, 15]]);
  for (const topic of ["orders", "payments"]) moving.configure(topic, MIN_ISR, "2");
  for (const id of [14, 15]) moving.beat(id, { wantFence: true });
  moving.start(drain(14, 15));
  expect(active(moving).slice(0, 3)).toEqual(["payments/0", "orders/0", "archive/0"]);
});

test("a partition that becomes endangered during an operation gets the next slots of its brokers", () => {
  const moving = new MovingCluster([
    [11, 13],
    [12, 13],
    [11, 13],
    [12, 13],
    [11, 13],
  ]);
  moving.assign(
    [
      [11, 14],
      [12, 15],
      [11, 14],
      [12, 15],
      [11, 15],
    ],
    ONE_AT_A_TIME,
  );
  expect(active(moving)).toEqual(["orders/0", "orders/1"]);
  moving.setIsr(4, [11]);
  // The last partition needs the slots of both copies.
  moving.setIsr(0);
  expect(active(moving)).toEqual(["orders/1"]);
  moving.setIsr(1);
  expect(active(moving)).toEqual(["orders/4"]);
});

test("a repair replaces the replicas of a failed directory, and leaves their broker in service", () => {
  const moving = new MovingCluster(times(2, [12, 15]));
  const { topicId } = moving.partitions()[0]!;
  const topics = [{ topicId, partitions: [{ partitionIndex: 1 }] }];
  moving.call("assignReplicasToDirs", {
    brokerId: 15,
    brokerEpoch: BigInt(moving.view.broker(15)!.epoch),
    directories: [{ id: SECOND_DIRECTORY, topics }],
  });
  moving.beat(15, { offlineLogDirs: [SECOND_DIRECTORY] });
  moving.start({ kind: "repair" });
  moving.catchUp();
  expect(moving.replicas()).toEqual([
    [12, 15],
    [12, 11],
  ]);
  expect(moving.status).toMatchObject({ state: "completed", leavingBrokerIds: [] });
});
