/** Topics with one replica stay writable while they move, although the cluster's min ISR is 2. */

import { describe, expect, test, vi } from "vitest";
import { complete } from "../../../../src/base/steps.ts";
import { LeaderMinIsr } from "../../../../src/state/brokers/leader-min-isr.ts";
import { ConfigResource } from "../../../../src/state/model/metadata-view.ts";
import { decideAlterPartitionReassignments } from "../../../../src/state/partitions/decide-alter-partition-reassignments.ts";
import { heldTopics, holdRecord } from "../../../../src/state/partitions/min-isr-hold.ts";
import { planMoves } from "../../../../src/state/planning/plan-moves.ts";
import { HOLD_WARNING } from "../../../../src/state/planning/plan-warnings.ts";
import { findingViolations } from "../../../../src/state/policies/existing-violations.ts";
import { markedPartitions } from "../../../support/marked-partitions.ts";
import { formattedWithElr, isrRequest, MovingCluster, times } from "./moving-cluster.ts";

const MIN_ISR = "min.insync.replicas";
const DRAIN = { kind: "decommission", brokerIds: [11] } as const;
const ORDERS = { resourceType: ConfigResource.TOPIC, resourceName: "orders" };

const newCluster = (assignment: number[][], controllers = 1) =>
  new MovingCluster(assignment, formattedWithElr(controllers));

const stored = ({ view }: MovingCluster, topic = "orders") =>
  view.configs(ConfigResource.TOPIC, topic).get(MIN_ISR);

/** Partition 0 has one replica and is being copied. Partition 1 has two. */
function unevenCopy(): MovingCluster {
  const moving = newCluster([[11], [12]]);
  moving.reassign(1, [12, 13]);
  moving.catchUp();
  moving.reassign(0, [14]);
  return moving;
}

function failOver(moving: MovingCluster): void {
  moving.cluster.kill(moving.cluster.leader());
  moving.cluster.leader();
  moving.settle();
}

describe("a reassignment of Kafka's tool", () => {
  const request = (replicas: number[]) => ({
    timeoutMs: 5000,
    allowReplicationFactorChange: true,
    topics: [{ name: "orders", partitions: [{ partitionIndex: 0, replicas }] }],
  });

  test("holds the topic before the copy starts, in the same decision", () => {
    const { view } = newCluster([[11]]);
    const { records, groups } = complete(decideAlterPartitionReassignments(request([12]), view));
    expect(records).toMatchObject([holdRecord("orders", 1), { type: "partitionChange" }]);
    expect(groups).toHaveLength(2);
  });

  test("holds nothing if an Apache controller may lead next", () => {
    const { view } = newCluster([[11]]);
    const decision = decideAlterPartitionReassignments(request([12]), view, { mayHold: false });
    expect(complete(decision).records.map(({ type }) => type)).toEqual(["partitionChange"]);
  });

  test.each([[[12]], [[11, 12]], [[12, 13, 14]]])("to %j is held until it ends", (replicas) => {
    const moving = newCluster([[11]]);
    moving.reassign(0, replicas);
    expect(stored(moving)).toBe("01");
    moving.catchUp();
    expect([moving.replicas(), stored(moving)]).toEqual([[replicas], undefined]);
  });

  test("is held until the last copy of the topic has ended or is cancelled", () => {
    const moving = newCluster(times(2, [11]));
    for (const index of [0, 1]) moving.reassign(index, [11, 12]);
    moving.setIsr(0);
    expect(stored(moving)).toBe("01");
    moving.reassign(1, null);
    expect(stored(moving)).toBeUndefined();
  });

  test.each([[[13]], [[11, 12, 13]]])("stays held when one to %j replaces it", (replicas) => {
    const moving = newCluster([[11]]);
    moving.reassign(0, [11, 12]);
    moving.reassign(0, replicas);
    expect([moving.partitions()[0]?.partition.addingReplicas, stored(moving)]).toEqual([
      [13],
      "01",
    ]);
    moving.catchUp();
    expect(stored(moving)).toBeUndefined();
  });

  test("is not held for a replicated partition, even if a replica has never been in sync", () => {
    const moving = newCluster([[11, 12]]);
    moving.beat(13, { wantFence: true });
    moving.create("late", [[11, 13]]);
    const topics = ["orders", "late"].map((name) => ({ ...request([11, 14]).topics[0]!, name }));
    moving.call("alterPartitionReassignments", { topics, timeoutMs: 5000 });
    expect([stored(moving), stored(moving, "late")]).toEqual([undefined, undefined]);
  });

  test("follows the topic's own value and the cluster's value", () => {
    const moving = newCluster([[11]]);
    moving.configure("orders", MIN_ISR, "2");
    moving.reassign(0, [12]);
    expect(stored(moving)).toBe("2");
    moving.configure("orders", MIN_ISR, null);
    expect(stored(moving)).toBe("01");
    moving.configure("", MIN_ISR, "1");
    expect(stored(moving)).toBeUndefined();
    moving.configure("", MIN_ISR, "3");
    expect(stored(moving)).toBe("01");
  });

  test("is held at the fewest replicas of all partitions that are being copied", () => {
    const moving = newCluster([[11], [12]]);
    moving.reassign(1, [12, 13]);
    moving.catchUp();
    moving.configure("", MIN_ISR, "3");
    moving.reassign(1, [12, 13, 14]);
    expect(stored(moving)).toBe("02");
    moving.reassign(0, [14]);
    expect(stored(moving)).toBe("01");
  });

  test("follows the cluster's value also right after a change of another topic", () => {
    const moving = newCluster([[11]]);
    const { cluster } = moving;
    moving.configure("", MIN_ISR, "1");
    moving.create("other", [[11, 13]]);
    moving.reassign(0, [12]);
    const topics = [{ ...request([11, 12]).topics[0]!, name: "other" }];
    cluster.callAsPeer(1, "alterPartitionReassignments", { topics, timeoutMs: 5000 });
    moving.configure("", MIN_ISR, "2");
    expect(heldTopics(moving.view)).toEqual(["orders"]);
  });

  test("is released for more topics than one event can look at", () => {
    const moving = newCluster([[11]]);
    const names = Array.from({ length: 300 }, (_, index) => `topic-${index}`);
    const assignments = [{ partitionIndex: 0, brokerIds: [11] }];
    moving.call("createTopics", {
      topics: names.map((name) => ({
        name,
        numPartitions: -1,
        replicationFactor: -1,
        assignments,
      })),
      timeoutMs: 5000,
    });
    const topics = names.map((name) => ({ ...request([11, 12]).topics[0]!, name }));
    moving.call("alterPartitionReassignments", { topics, timeoutMs: 5000 });
    moving.cluster.run(2000);
    const { view } = moving;
    expect(heldTopics(view)).toHaveLength(names.length);
    const reports = [...markedPartitions(view, "reassigning")].map((at) => isrRequest(view, at));
    moving.call("alterPartition", { ...reports[0], topics: reports.flatMap((one) => one.topics!) });
    moving.cluster.run(2000);
    expect(heldTopics(moving.view)).toEqual([]);
  });

  test("has no hold while the quorum is mixed", () => {
    const moving = newCluster(times(2, [11]));
    const { apachePeers } = moving.cluster.parts(1);
    moving.reassign(0, [12]);
    const isMixed = vi.spyOn(apachePeers, "isMixed", "get").mockReturnValue(true);
    moving.beat(11);
    expect(stored(moving)).toBeUndefined();
    const start = {
      ...request([12]),
      topics: [{ name: "orders", partitions: [{ partitionIndex: 1, replicas: [12] }] }],
    };
    moving.cluster.callAsPeer(1, "alterPartitionReassignments", start);
    expect(stored(moving)).toBeUndefined();
    isMixed.mockRestore();
    moving.beat(11);
    expect(stored(moving)).toBe("01");
  });

  test("leaves nothing in the index of held topics when it ends or its topic is deleted", () => {
    const moving = newCluster([[11]]);
    moving.reassign(0, [12]);
    expect(heldTopics(moving.view)).toEqual(["orders"]);
    moving.catchUp();
    expect(heldTopics(moving.view)).toEqual([]);
    moving.reassign(0, [13]);
    moving.call("deleteTopics", { topics: [{ name: "orders" }], timeoutMs: 5000 });
    expect([moving.view.topicByName("orders"), heldTopics(moving.view)]).toEqual([null, []]);
  });

  test("is released by a leader that did not start it", () => {
    const moving = newCluster([[11]], 3);
    moving.reassign(0, [12]);
    failOver(moving);
    expect(stored(moving)).toBe("01");
    moving.catchUp();
    expect(stored(moving)).toBeUndefined();
  });

  test("is released if the leader fails right after the end of the copy", () => {
    const moving = newCluster([[11]], 3);
    const { cluster } = moving;
    moving.reassign(0, [12]);
    const report = isrRequest(moving.view, moving.partitions()[0]!);
    cluster.callAsPeer(cluster.leader(), "alterPartition", report);
    expect([moving.replicas(), stored(moving)]).toEqual([[[12]], "01"]);
    failOver(moving);
    expect(stored(moving)).toBeUndefined();
  });

  test("gets its hold from a new leader that finds it without one", () => {
    const moving = newCluster([[11]], 3);
    const { cluster } = moving;
    moving.configure("orders", MIN_ISR, "2");
    moving.reassign(0, [12]);
    const configs = [{ name: MIN_ISR, configOperation: 1, value: null }];
    const resources = [{ ...ORDERS, configs }];
    cluster.callAsPeer(cluster.leader(), "incrementalAlterConfigs", { resources });
    expect(stored(moving)).toBeUndefined();
    failOver(moving);
    expect(stored(moving)).toBe("01");
  });
});

describe("an operation", () => {
  test.each([
    [DRAIN, 6],
    [{ kind: "rebalance" }, 4],
    [{ kind: "replication-factor", topic: "orders", replicationFactor: 3 }, 6],
  ] as const)("%j needs no accepted risk, and leaves no config behind", (goal, finishedMoves) => {
    const moving = newCluster(times(6, [11]));
    expect(moving.start(goal, { maxMovesPerBroker: 1 })).toBeNull();
    expect([moving.status.moves.length, stored(moving)]).toEqual([1, "01"]);
    moving.catchUp();
    expect(moving.status).toMatchObject({ state: "completed", finishedMoves });
    expect(stored(moving)).toBeUndefined();
  });

  test("says in its plan whether it needs a hold", () => {
    const warns = (replicas: number[]) => {
      const plan = complete(planMoves(newCluster([replicas]).view, DRAIN));
      return "warnings" in plan && plan.warnings.includes(HOLD_WARNING);
    };
    expect([[11], [11, 12], [12]].map(warns)).toEqual([true, false, false]);
  });

  test("with assignments that add replicas finishes, also if its copies end together", () => {
    const moving = newCluster(times(12, [11]));
    const { cluster } = moving;
    expect(moving.assign(times(12, [11, 12, 13]))).toBeNull();
    for (let round = 0; round < 10; round++) {
      for (const at of markedPartitions(moving.view, "reassigning"))
        cluster.callAsPeer(cluster.leader(), "alterPartition", isrRequest(moving.view, at));
      cluster.run(2000);
    }
    expect(moving.status).toMatchObject({ state: "completed", finishedMoves: 12, blockedCount: 0 });
  });

  test("holds each step at the replicas that the partition has so far", () => {
    const moving = newCluster([[11]]);
    moving.configure("", MIN_ISR, "3");
    expect(moving.assign([[11, 12, 13]])).toBeNull();
    expect(stored(moving)).toBe("01");
    moving.setIsr(0);
    expect([moving.replicas(), stored(moving)]).toEqual([[[11, 12, 13]], "02"]);
    moving.setIsr(0);
    expect([moving.status.state, stored(moving)]).toEqual(["completed", undefined]);
  });

  test("has no hold during a pause without copies, and takes it again", () => {
    const moving = newCluster(times(2, [11]));
    const goal = { kind: "replication-factor", topic: "orders", replicationFactor: 2 } as const;
    moving.start(goal, { maxMovesPerBroker: 1 });
    moving.change({ what: "pause" });
    moving.catchUp();
    expect([moving.status.finishedMoves, stored(moving)]).toEqual([1, undefined]);
    moving.change({ what: "resume" });
    expect([moving.status.moves.length, stored(moving)]).toEqual([1, "01"]);
    moving.catchUp();
    expect([moving.status.state, stored(moving)]).toEqual(["completed", undefined]);
  });

  test("never shows as completed with a hold", () => {
    const moving = newCluster([[11]]);
    const { cluster } = moving;
    moving.assign([[12]]);
    const report = isrRequest(moving.view, moving.partitions()[0]!);
    cluster.callAsPeer(cluster.leader(), "alterPartition", report);
    for (let ms = 0; ms < 1000 && moving.status.moves.length > 0; ms++) cluster.run(1);
    expect([moving.status.moves, stored(moving)]).toEqual([[], undefined]);
  });

  test("restores the value when it is cancelled after a failover", () => {
    const moving = newCluster([[11]], 3);
    moving.start(DRAIN);
    failOver(moving);
    expect(stored(moving)).toBe("01");
    moving.change({ what: "cancel" });
    expect([moving.status.state, stored(moving)]).toEqual(["cancelled", undefined]);
  });

  test("has the risk outage if the topic has its own value", () => {
    const moving = newCluster([[11]]);
    moving.configure("orders", MIN_ISR, "2");
    expect(moving.start(DRAIN)).toContain("`--accept outage`");
    expect(moving.start(DRAIN, { accept: ["outage"] })).toBeNull();
    expect([moving.status.moves.length, stored(moving)]).toEqual([1, "2"]);
  });

  test("does not take the held value for the topic's when it removes replicas", () => {
    const moving = unevenCopy();
    const message = "min.insync.replicas=2. Lower that config first.";
    expect(moving.assign([[14], [12]])).toContain(message);
    const goal = { kind: "replication-factor", topic: "orders", replicationFactor: 1 } as const;
    expect(moving.start(goal)).toContain("below the topic's min.insync.replicas of 2");
  });
});

describe("the other partitions of a held topic", () => {
  test("end the hold while they are below the minimum", () => {
    const moving = unevenCopy();
    expect(stored(moving)).toBe("01");
    moving.setIsr(1, [12]);
    expect(stored(moving)).toBeUndefined();
    moving.setIsr(1);
    expect(stored(moving)).toBe("01");
  });

  test("end the hold if one is below the minimum, although a later one still meets it", () => {
    const moving = newCluster(times(3, [11]));
    for (const index of [1, 2]) moving.reassign(index, [11, 12, 13]);
    moving.catchUp();
    moving.reassign(0, [14]);
    moving.setIsr(2, [11, 12]);
    expect(stored(moving)).toBe("01");
    moving.setIsr(1, [11]);
    expect(stored(moving)).toBeUndefined();
  });

  test("keep their ELR, because no hold begins meanwhile", () => {
    const moving = unevenCopy();
    moving.reassign(0, null);
    moving.setIsr(1, [12]);
    expect(moving.start(DRAIN)).toContain("`--accept outage`");
    moving.reassign(0, [14]);
    expect([stored(moving), moving.partitions()[1]?.partition.elr]).toEqual([undefined, [13]]);
  });

  test("keep an ELR that has arisen during a copy without a hold", () => {
    const moving = newCluster([[11]]);
    moving.configure("", MIN_ISR, "1");
    moving.reassign(0, [11, 12, 13]);
    moving.setIsr(0, [11, 12]);
    const { cluster } = moving;
    const configs = [{ name: MIN_ISR, configOperation: 0, value: "2" }];
    const resources = [{ resourceType: ConfigResource.BROKER, resourceName: "", configs }];
    cluster.callAsPeer(cluster.leader(), "incrementalAlterConfigs", { resources });
    moving.setIsr(0, [11]);
    expect([stored(moving), moving.partitions()[0]?.partition.elr]).toEqual([undefined, [12]]);
  });

  test("get no ELR from a hold that is above the cluster's new value", () => {
    const moving = newCluster(times(2, [11, 12]));
    const { cluster } = moving;
    moving.configure("", MIN_ISR, "3");
    moving.reassign(0, [11, 12, 13]);
    expect(stored(moving)).toBe("02");
    const configs = [{ name: MIN_ISR, configOperation: 0, value: "1" }];
    const resources = [{ resourceType: ConfigResource.BROKER, resourceName: "", configs }];
    cluster.callAsPeer(cluster.leader(), "incrementalAlterConfigs", { resources });
    moving.setIsr(1, [11]);
    expect([stored(moving), moving.partitions()[1]?.partition.elr]).toEqual([undefined, []]);
  });

  test("make an operation wait with its next copy until they are in sync", () => {
    const moving = newCluster(times(2, [11]));
    moving.assign(times(2, [11, 12]), { maxMovesPerBroker: 1 });
    moving.change({ what: "pause" });
    moving.catchUp();
    const done = moving.replicas().findIndex(({ length }) => length === 2);
    moving.setIsr(done, [11]);
    moving.change({ what: "resume" });
    expect(moving.status).toMatchObject({ moves: [], blockedCount: 1 });
    moving.setIsr(done);
    moving.catchUp();
    expect(moving.status.state).toBe("completed");
  });

  test("get their leader back after they were offline", () => {
    const moving = newCluster([[11], [12]]);
    moving.beat(12, { wantFence: true });
    expect(moving.assign([[13]])).toBeNull();
    expect([stored(moving), moving.partitions()[1]?.partition.elr]).toEqual(["01", [12]]);
    moving.catchUp();
    moving.beat(12);
    expect(moving.partitions().map(({ partition }) => partition.leader)).toEqual([13, 12]);
  });

  test("count with the cluster's value in a stop check", () => {
    const moving = unevenCopy();
    const minIsr = new LeaderMinIsr(moving.view);
    expect(moving.partitions().map((at) => minIsr.of(at))).toEqual([1, 2]);
  });
});

describe("a client's config change during a hold", () => {
  const RETENTION = { name: "retention.ms", value: "86400000" };
  const held = () => {
    const moving = newCluster([[11]]);
    moving.reassign(0, [11, 12]);
    return moving;
  };

  test.each([
    ["alterConfigs", [{ name: MIN_ISR, value: "1" }, RETENTION], undefined],
    ["alterConfigs", [{ name: MIN_ISR, value: "1" }], undefined],
    ["alterConfigs", [RETENTION], undefined],
    ["alterConfigs", [{ name: MIN_ISR, value: "2" }, RETENTION], "2"],
    ["incrementalAlterConfigs", [{ name: MIN_ISR, value: "1" }, RETENTION], undefined],
    ["incrementalAlterConfigs", [{ name: MIN_ISR, value: "01" }], undefined],
    ["incrementalAlterConfigs", [{ name: MIN_ISR, value: null, configOperation: 1 }], undefined],
    ["incrementalAlterConfigs", [{ name: MIN_ISR, value: "1" }], "1"],
  ] as const)("%s with %j leaves the topic's own value %s", (api, configs, own) => {
    const moving = held();
    const { cluster } = moving;
    const resources = [{ ...ORDERS, configs }];
    const { responses } = cluster.callAsPeer(cluster.leader(), api, { resources });
    expect([responses[0]?.errorCode, stored(moving)]).toEqual([0, own ?? "01"]);
    moving.catchUp();
    const retention = moving.view.configs(ConfigResource.TOPIC, "orders").get(RETENTION.name);
    const isRetentionSet = configs.some(({ name }) => name === RETENTION.name);
    expect([stored(moving), retention]).toEqual([
      own,
      isRetentionSet ? RETENTION.value : undefined,
    ]);
  });

  test.each([
    ["2", [], "02"],
    ["1", [], undefined],
    ["1", [{ ...ORDERS, configs: [{ name: MIN_ISR, value: "3" }] }], "3"],
  ])("a cluster-wide value of %s, sent with %j, turns 02 into %s", (value, others, expected) => {
    const moving = newCluster([[11, 12]]);
    const { cluster } = moving;
    moving.configure("", MIN_ISR, "3");
    moving.reassign(0, [11, 12, 13]);
    const configs = [{ name: MIN_ISR, value }];
    const resources = [
      ...others,
      { resourceType: ConfigResource.BROKER, resourceName: "", configs },
    ];
    cluster.callAsPeer(cluster.leader(), "incrementalAlterConfigs", { resources });
    expect(stored(moving)).toBe(expected);
  });

  test.each([
    ["2", "02"],
    ["1", "1"],
  ])("%s among other configs turns a hold at 02 into %s", (value, expected) => {
    const moving = newCluster([[11, 12]]);
    moving.configure("", MIN_ISR, "3");
    moving.reassign(0, [11, 12, 13]);
    const resources = [{ ...ORDERS, configs: [{ name: MIN_ISR, value }, RETENTION] }];
    moving.call("incrementalAlterConfigs", { resources });
    expect(stored(moving)).toBe(expected);
  });

  test("a value that a user has written with a leading zero survives a move", () => {
    const moving = newCluster([[11]]);
    moving.configure("orders", MIN_ISR, "01");
    moving.reassign(0, [12]);
    moving.catchUp();
    expect(stored(moving)).toBe("1");
  });

  test("the held value violates no policy", () => {
    const policy = {
      name: "safe",
      patternType: "LITERAL",
      pattern: "orders",
      action: "block",
      deletionProtection: false,
      bounds: [{ name: MIN_ISR, min: "2", max: null, allowed: [] }],
      namePrefixes: [],
    } as const;
    const moving = held();
    const count = () =>
      complete(findingViolations(moving.view, { policies: [policy], all: [policy] }, ""))
        .violationCount;
    expect(count()).toBe(0);
    moving.configure("orders", MIN_ISR, "1");
    expect(count()).toBe(1);
  });
});
