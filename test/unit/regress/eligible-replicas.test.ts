/** A partition's ELR follows its own replicas, and has only brokers that have its log. */

import { expect, test } from "vitest";
import { WorkBudget } from "../../../src/base/work-budget.ts";
import { FIRST_PARTITION } from "../../../src/state/model/metadata-view.ts";
import { formerReplicasStep } from "../../../src/state/partitions/former-replicas.ts";
import { formattedWithElr, MovingCluster } from "../controller/operations/moving-cluster.ts";

const newCluster = (assignment: number[][]) => new MovingCluster(assignment, formattedWithElr());
const partitionOf = (moving: MovingCluster, index = 0) => moving.partitions()[index]!.partition;

/** Writes what an Apache controller, or an older Quorate, may have left in the log. */
function store(moving: MovingCluster, fields: object): void {
  const { cluster } = moving;
  const data = { topicId: moving.partitions()[0]!.topicId, partitionId: 0, ...fields };
  const { pipeline } = cluster.parts(cluster.leader()).leadership.active!;
  pipeline.append({ records: [{ type: "partitionChange", version: 2, data }], atomic: true });
  // Only an event writes the record to disk. Without one, a restart would lose it.
  cluster.deliver(cluster.leader(), { kind: "tick" });
  moving.settle();
}

function restart(moving: MovingCluster): void {
  moving.cluster.kill(1);
  moving.cluster.start(1);
  moving.cluster.leader();
  moving.settle();
}

test("a replicated partition has an ELR although partition 0 has one replica", () => {
  const moving = newCluster([
    [13, 14],
    [11, 12],
  ]);
  moving.reassign(0, [13]);
  moving.beat(12, { wantFence: true });
  expect(partitionOf(moving, 1)).toMatchObject({ isr: [11], elr: [12] });
});

test.each([
  [[11, 12, 13], [11]],
  [[11], [12]],
])("a reassignment from %j to %j leaves no ELR", (from, to) => {
  const moving = newCluster([from]);
  moving.configure("orders", "min.insync.replicas", "2");
  moving.reassign(0, to);
  moving.catchUp();
  expect(partitionOf(moving)).toMatchObject({ replicas: to, isr: to, elr: [] });
});

test("a removed replica leaves the ELR while the others stay", () => {
  const moving = newCluster([[11, 12]]);
  moving.reassign(0, [13, 12]);
  moving.setIsr(0, [11, 13]);
  expect(partitionOf(moving)).toMatchObject({ replicas: [13, 12], isr: [13], elr: [12] });
});

test("an election during a hold empties the ELR, because the leader then acknowledges alone", () => {
  const moving = newCluster([[13], [14]]);
  moving.reassign(1, [11, 12]);
  moving.catchUp();
  for (const id of [12, 11]) moving.beat(id, { wantFence: true });
  moving.reassign(0, [14]);
  expect(partitionOf(moving, 1)).toMatchObject({ leader: -1, elr: [11, 12] });
  moving.beat(11);
  expect(partitionOf(moving, 1)).toMatchObject({ leader: 11, isr: [11], elr: [] });
});

test("a former replica in a stored ELR is not elected with its empty log when it is added again", () => {
  const moving = newCluster([[13, 12]]);
  store(moving, { isr: [13], eligibleLeaderReplicas: [11, 12] });
  moving.reassign(0, [11, 12]);
  expect(partitionOf(moving)).toMatchObject({ addingReplicas: [11], elr: [12] });
  moving.beat(13, { wantFence: true });
  expect(partitionOf(moving).leader).toBe(12);
});

test("a former replica in a stored ELR does not block a plan, and a new leader removes it", () => {
  const moving = newCluster([[11]]);
  store(moving, { eligibleLeaderReplicas: [12, 13] });
  const { leaderEpoch } = partitionOf(moving);
  restart(moving);
  expect(partitionOf(moving)).toMatchObject({ leader: 11, leaderEpoch, isr: [11], elr: [] });
  store(moving, { eligibleLeaderReplicas: [12, 13] });
  expect(moving.start({ kind: "decommission", brokerIds: [11] })).toBeNull();
});

test("a new leader brings a partition online that only former replicas have kept offline", () => {
  const moving = newCluster([[11]]);
  store(moving, { leader: -1, isr: [], eligibleLeaderReplicas: [12, 13], lastKnownElr: [11] });
  restart(moving);
  expect(partitionOf(moving)).toMatchObject({ leader: 11, isr: [11], elr: [], lastKnownElr: [] });
});

test("the removal of former replicas makes no unclean election, even if the topic allows one", () => {
  const moving = newCluster([[11, 12]]);
  moving.configure("orders", "unclean.leader.election.enable", "true");
  moving.beat(11, { wantFence: true });
  store(moving, { leader: -1, isr: [], eligibleLeaderReplicas: [11, 13], lastKnownElr: [11] });
  const { records } = formerReplicasStep(moving.view, FIRST_PARTITION, new WorkBudget());
  const { topicId } = moving.partitions()[0]!;
  expect(records.map(({ data }) => data)).toEqual([
    { topicId, partitionId: 0, eligibleLeaderReplicas: [11] },
  ]);
});
