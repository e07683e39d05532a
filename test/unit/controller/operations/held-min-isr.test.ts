/** Topics with one replica stay writable while they move, although the cluster's min ISR is 2. */

import { expect, test } from "vitest";
import { ELR_FEATURE } from "../../../../src/state/features/features.ts";
import { ConfigResource } from "../../../../src/state/model/metadata-view.ts";
import { configuredMinIsr } from "../../../../src/state/partitions/min-isr.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { LONG_SESSIONS, MovingCluster, times } from "./moving-cluster.ts";

const MIN_ISR = "min.insync.replicas";
const DRAIN = { kind: "decommission", brokerIds: [11] } as const;

function newCluster(assignment: number[][], controllers = 1): MovingCluster {
  const cluster = new Cluster({ seed: 7, controllers, properties: LONG_SESSIONS });
  Object.assign(cluster.document.features, { [ELR_FEATURE]: 1 });
  cluster.format();
  return new MovingCluster(assignment, cluster);
}

const minIsr = ({ view }: MovingCluster) =>
  configuredMinIsr(view, view.topicByName("orders")!.topicId);
const ownValue = ({ view }: MovingCluster) =>
  view.configs(ConfigResource.TOPIC, "orders").get(MIN_ISR);

test.each([
  [DRAIN, 6],
  [{ kind: "rebalance" }, 4],
  [{ kind: "replication-factor", topic: "orders", replicationFactor: 3 }, 6],
] as const)("%j needs no accepted risk, and leaves no config behind", (goal, finishedMoves) => {
  const moving = newCluster(times(6, [11]));
  expect(minIsr(moving)).toBe(2);
  expect(moving.start(goal, { maxMovesPerBroker: 1 })).toBeNull();
  expect([moving.status.moves.length, minIsr(moving)]).toEqual([1, 1]);
  moving.catchUp();
  expect(moving.status).toMatchObject({ state: "completed", finishedMoves });
  expect([minIsr(moving), ownValue(moving)]).toEqual([2, undefined]);
});

test("a cancellation after a failover restores the value", () => {
  const moving = newCluster([[11]], 3);
  moving.start(DRAIN);
  moving.cluster.kill(moving.cluster.leader());
  moving.settle();
  expect(minIsr(moving)).toBe(1);
  moving.change({ what: "cancel" });
  expect([moving.status.state, ownValue(moving)]).toEqual(["cancelled", undefined]);
});

test("a value that a client sets during the move stays", () => {
  const moving = newCluster([[11]]);
  moving.start(DRAIN);
  moving.configure("orders", MIN_ISR, "1");
  moving.catchUp();
  expect([moving.status.state, ownValue(moving)]).toEqual(["completed", "1"]);
});

test("the move of a replicated partition keeps the value", () => {
  const moving = newCluster([[11, 12]]);
  moving.start(DRAIN);
  expect([moving.status.moves.length, minIsr(moving)]).toEqual([1, 2]);
});

test("the value is not lowered for a topic that also has a replicated partition", () => {
  const moving = newCluster([[11], [12]]);
  moving.assign([[11], [12, 13]]);
  moving.catchUp();
  expect(moving.start(DRAIN)).toContain("`--accept outage`");
  expect(moving.start(DRAIN, { accept: ["outage"] })).toBeNull();
  expect([moving.status.moves.length, minIsr(moving)]).toEqual([1, 2]);
});

test("a topic that gets more replicas stays writable after a pause between its moves", () => {
  const moving = newCluster(times(2, [11]));
  const goal = { kind: "replication-factor", topic: "orders", replicationFactor: 2 } as const;
  moving.start(goal, { maxMovesPerBroker: 1 });
  moving.change({ what: "pause" });
  moving.catchUp();
  expect([moving.status.finishedMoves, moving.status.moves.length]).toEqual([1, 0]);
  moving.change({ what: "resume" });
  expect([moving.status.moves.length, minIsr(moving)]).toEqual([1, 1]);
  moving.catchUp();
  expect([moving.status.state, ownValue(moving)]).toEqual(["completed", undefined]);
});

test("the value is not lowered while a partition of the topic has an ELR", () => {
  const moving = newCluster([[13], [11]]);
  moving.beat(13, { wantFence: true });
  expect(moving.partitions()[0]?.partition.elr).toEqual([13]);
  expect(moving.start(DRAIN)).toContain("`--accept outage`");
  expect(moving.start(DRAIN, { accept: ["outage"] })).toBeNull();
  expect([moving.status.moves.length, minIsr(moving)]).toEqual([1, 2]);
});

test("a partition that goes offline during the move of another gets its leader back", () => {
  const moving = newCluster([[11], [12]]);
  moving.assign([[13]]);
  moving.beat(12, { wantFence: true });
  moving.catchUp();
  expect([moving.status.state, minIsr(moving)]).toEqual(["completed", 2]);
  moving.beat(12);
  expect(moving.partitions().map(({ partition }) => partition.leader)).toEqual([13, 12]);
});
