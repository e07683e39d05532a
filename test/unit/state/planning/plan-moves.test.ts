/** The plans and refusals for each goal, on small examples. */

import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { complete } from "../../../../src/base/steps.ts";
import type { Goal, Plan } from "../../../../src/state/planning/plan.ts";
import { planMoves } from "../../../../src/state/planning/plan-moves.ts";
import { RackRule } from "../../../../src/state/planning/rack-spread.ts";
import { addTopic, type BrokerInTest, clusterState, dirOf, uuid } from "../cluster-state.ts";
import { movesOf, planIn } from "./random-clusters.ts";

const TOPIC = uuid(1);
const REBALANCE: Goal = { kind: "rebalance" };
const decommission = (...brokerIds: number[]): Goal => ({ kind: "decommission", brokerIds });
const factor = (replicationFactor: number, topicId = TOPIC): Goal => ({
  kind: "replication-factor",
  topicId,
  replicationFactor,
});

/** Brokers 1, 2, ... with one letter each for their rack. */
const inRacks = (racks: string): BrokerInTest[] =>
  [...racks].map((rack, i) => ({ id: i + 1, rack }));
const times = (length: number, replicas: number[]) => Array.from({ length }, () => replicas);
const targets = (plan: Plan) => movesOf(plan).map(({ to }) => to);
const replicasAfter = (plan: Plan) => plan.brokers.map((broker) => broker.replicasAfter);

function cluster(
  brokers: readonly BrokerInTest[],
  partitions: (number[] | Parameters<typeof addTopic>[2])[],
  configs = {},
) {
  const state = clusterState(brokers);
  const described = partitions.map((one) => (Array.isArray(one) ? { replicas: one } : one));
  addTopic(state, { name: "t", topicId: TOPIC, configs }, ...described);
  return state;
}

describe("rebalance", () => {
  test("new brokers get equal shares of replicas and leaders with the fewest copies", () => {
    const plan = planIn(cluster(inRacks("aaaaa"), times(10, [1, 2, 3])), REBALANCE);
    expect(
      plan.brokers.map((one) => [
        one.replicasBefore,
        one.replicasAfter,
        one.leadersBefore,
        one.leadersAfter,
      ]),
    ).toEqual([
      [10, 6, 10, 2],
      [10, 6, 0, 2],
      [10, 6, 0, 2],
      [0, 6, 0, 2],
      [0, 6, 0, 2],
    ]);
    expect(plan).toMatchObject({ copies: 12, copiesLowerBound: 12 });
    expect(plan.warnings).toEqual([expect.stringContaining("does not know the sizes")]);
  });

  test("preferred leaders are balanced without a copy", () => {
    const plan = planIn(cluster(inRacks("aa"), times(2, [1, 2])), REBALANCE);
    expect([targets(plan), plan.copies]).toEqual([[[2, 1]], 0]);
  });

  test("the spread over racks comes before even counts", () => {
    const plan = planIn(cluster(inRacks("aab"), times(6, [1, 2])), REBALANCE);
    expect(replicasAfter(plan)).toEqual([3, 3, 6]);
    expect(plan).toMatchObject({
      rackViolationsBefore: 6,
      rackViolationsAfter: 0,
      copies: 6,
      copiesLowerBound: 6,
    });
    expect(plan.warnings[1]).toContain("The counts stay uneven");
  });

  test("each topic is evened out although the totals are even", () => {
    const state = cluster(inRacks("aa"), times(2, [1]));
    addTopic(state, { name: "u", topicId: uuid(2) }, { replicas: [2] }, { replicas: [2] });
    expect(movesOf(planIn(state, REBALANCE))).toMatchObject([
      { topicId: TOPIC, from: [1], to: [2] },
      { topicId: uuid(2), from: [2], to: [1] },
    ]);
  });

  test("a running reassignment counts as finished", () => {
    const moving = {
      replicas: [2, 1],
      addingReplicas: [2],
      removingReplicas: [1],
      isr: [1],
      leader: 1,
    };
    const plan = planIn(cluster(inRacks("aa"), [[1], moving]), REBALANCE);
    expect([plan.moveCount, replicasAfter(plan)]).toEqual([0, [1, 1]]);
    expect(plan.warnings[1]).toBe("The plan counts 1 running reassignment as finished.");
  });

  test.each([{ fenced: true }, { inControlledShutdown: true }, { cordonedLogDirs: [dirOf(3)] }])(
    "a broker with %j neither gains nor loses replicas",
    (flags) => {
      const state = cluster(
        [{ id: 1 }, { id: 2 }, { id: 3, ...flags }],
        [...times(7, [1]), [1, 3]],
      );
      const plan = planIn(state, REBALANCE);
      expect(replicasAfter(plan)).toEqual([4, 4, 1]);
      expect(plan.warnings[1]).toContain("No replica moves to or from broker 3");
    },
  );

  test("a later plan keeps the destinations of the first, although one is fenced and another broker has joined", () => {
    const state = cluster([{ id: 1 }, { id: 2, fenced: true }, { id: 3 }], times(6, [1]));
    expect(replicasAfter(planIn(state, REBALANCE, { destinationIds: [1, 2] }))).toEqual([3, 3, 0]);
  });
});

describe("decommission", () => {
  test("only the replicas of the leaving broker move, to a rack that the partition lacks", () => {
    const plan = planIn(
      cluster(inRacks("abab"), [
        [1, 2],
        [1, 3],
      ]),
      decommission(2),
    );
    expect(movesOf(plan)).toEqual([
      { topicId: TOPIC, partitionIndex: 0, from: [1, 2], to: [1, 4] },
    ]);
    expect(plan.warnings[1]).toContain("has 1 rack violation after this plan");
  });

  test("the replicas of a fenced and of an unregistered broker are replaced", () => {
    const brokers = [...inRacks("aaa"), { id: 4, fenced: true }];
    const plan = planIn(cluster(brokers, [{ replicas: [1, 4, 9], isr: [1] }]), decommission(4, 9));
    expect([targets(plan), replicasAfter(plan)]).toEqual([[[1, 2, 3]], [1, 1, 1, 0, 0]]);
  });

  test("a partition without a leader is blocked, and the others move", () => {
    const offline = [
      { replicas: [1], leader: -1 },
      { replicas: [2], leader: -1 },
    ];
    const plan = planIn(cluster(inRacks("aa"), [[1], ...offline]), decommission(1));
    expect([targets(plan), plan.blockedCount]).toEqual([[[2]], 1]);
    expect(plan.blocked).toMatchObject([
      { topicName: "t", partitionIndex: 1, reason: "no-leader" },
    ]);
  });

  test("a later plan is empty once an unregistered broker has no replicas", () => {
    expect(
      planIn(cluster(inRacks("a"), [[1]]), decommission(9), { destinationIds: [1] }).moveCount,
    ).toBe(0);
  });
});

describe("replication factor", () => {
  test("a higher factor uses the missing rack, and there the broker with the fewest replicas of other topics", () => {
    const state = cluster(inRacks("aabb"), [[1]]);
    addTopic(state, { name: "u", topicId: uuid(2) }, { replicas: [3] });
    expect(targets(planIn(state, factor(2)))).toEqual([[1, 4]]);
  });

  test("a lower factor drops lagging replicas first, then those that share a rack, and is blocked without enough replicas in sync", () => {
    const replicas = [1, 2, 3];
    const state = cluster(inRacks("aab"), [
      replicas,
      { replicas, isr: [1, 2] },
      { replicas, isr: [1] },
    ]);
    const plan = planIn(state, factor(2));
    expect([targets(plan), plan.copies]).toEqual([
      [
        [1, 3],
        [1, 2],
      ],
      0,
    ]);
    expect(plan.blocked).toMatchObject([
      {
        partitionIndex: 2,
        reason: "out-of-sync",
        message:
          "The 2 remaining replicas must be in sync. Broker 2 is catching up. Broker 3 is catching up.",
      },
    ]);
  });

  test("a plan warns of mixed racks, of writes that a second replica blocks, and of tiered storage", () => {
    const configs = { "min.insync.replicas": "2", "remote.storage.enable": "true" };
    const plan = planIn(cluster([{ id: 1, rack: "a" }, { id: 2 }], [[1]], configs), factor(2));
    expect([...plan.risks.map(({ message }) => message), ...plan.warnings.slice(1)]).toEqual([
      expect.stringContaining("refuse producers with acks=all"),
      expect.stringContaining("broker.rack is not set on broker 2"),
      expect.stringContaining("1 topic with tiered storage"),
    ]);
  });
});

test.each([
  [decommission(), ErrorCode.INVALID_REQUEST, "at least one broker"],
  [decommission(9), ErrorCode.BROKER_ID_NOT_REGISTERED, "Broker 9"],
  [decommission(1, 3), ErrorCode.INVALID_REPLICATION_FACTOR, "factor 2 would have only 1"],
  [factor(4), ErrorCode.INVALID_REPLICATION_FACTOR, "factor 4 would have only 3"],
  [factor(1), ErrorCode.INVALID_REPLICATION_FACTOR, "min.insync.replicas of 2"],
  [factor(0), ErrorCode.INVALID_REPLICATION_FACTOR, "from 1 to 64"],
  [factor(2.5), ErrorCode.INVALID_REPLICATION_FACTOR, "from 1 to 64"],
  [factor(2, uuid(2)), ErrorCode.UNKNOWN_TOPIC_ID, "does not exist"],
])("the goal %j is refused with its reason", (goal, errorCode, reason) => {
  const state = cluster(inRacks("aaa"), [[1, 2]], { "min.insync.replicas": "2" });
  expect(complete(planMoves(state.view(), goal))).toMatchObject({
    errorCode,
    message: expect.stringContaining(reason),
  });
});

test.each([
  ["aab", [1, 2], true],
  ["aab", [1, 3], false],
  ["aaa", [1, 2], false],
  ["aabb", [1, 2, 3], false],
  ["aaabb", [1, 2, 3, 4], true],
  ["aaab", [1, 2, 3, 4], false],
  ["ab", [8, 9], false],
])(
  "with the racks %s, the replicas %j violate the rack rule: %s",
  (racks, replicas, isViolation) => {
    expect(new RackRule(clusterState(inRacks(racks)).view()).isViolation(replicas)).toBe(
      isViolation,
    );
  },
);
