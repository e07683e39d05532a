/** The risks of plans, their scope, and the repair of failed disks. */

import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Refusal } from "../../../../src/base/refusal.ts";
import { complete } from "../../../../src/base/steps.ts";
import { maintenanceRecord } from "../../../../src/state/brokers/decide-maintenance.ts";
import type { Goal, Plan, Scope } from "../../../../src/state/planning/plan.ts";
import { planMoves } from "../../../../src/state/planning/plan-moves.ts";
import { RackRule } from "../../../../src/state/planning/rack-spread.ts";
import { addTopic, type BrokerInTest, clusterState, dirOf, uuid } from "../cluster-state.ts";
import { afterMoves, movesOf, planIn, randomScenario, SMALL, stateOf } from "./random-clusters.ts";

const REBALANCE = { kind: "rebalance" } as const;
const MIN_ISR_2 = { "min.insync.replicas": "2" };
const drain = (id: number, scope?: Scope): Goal => ({
  kind: "decommission",
  brokerIds: [id],
  ...scope,
});
const factor = (replicationFactor: number): Goal => ({
  kind: "replication-factor",
  topicId: uuid(1),
  replicationFactor,
});

/**
 * Brokers 1, 2, ... with a letter for their rack, or a dash for none. A capital letter is a fenced
 * broker.
 */
const inRacks = (racks: string): BrokerInTest[] =>
  [...racks].map((rack, i) => ({
    id: i + 1,
    fenced: rack !== rack.toLowerCase(),
    ...(rack !== "-" && { rack: rack.toLowerCase() }),
  }));
const times = (length: number, replicas: number[]) => Array.from({ length }, () => replicas);
const targets = (plan: Plan) => movesOf(plan).map(({ to }) => to);
const replicasAfter = (plan: Plan) => plan.brokers.map((broker) => broker.replicasAfter);
const risksOf = ({ risks }: Plan) =>
  Object.fromEntries(
    risks.map(({ risk, partitions }) => [
      risk,
      partitions.map((one) => `${one.topic}/${one.partitionIndex}`),
    ]),
  );

/** The configs are those of the first topic. */
function cluster(
  racks: string,
  topics: Record<string, (number[] | Parameters<typeof addTopic>[2])[]>,
  configs = {},
) {
  const state = clusterState(inRacks(racks));
  for (const [i, [name, partitions]] of Object.entries(topics).entries()) {
    const described = partitions.map((one) => (Array.isArray(one) ? { replicas: one } : one));
    addTopic(state, { name, topicId: uuid(i + 1), configs: i === 0 ? configs : {} }, ...described);
  }
  return state;
}

describe("partitions with fewer replicas than min ISR", () => {
  const state = cluster("---", { logs: [[1], [1], [1, 2]], other: times(2, [1]) }, MIN_ISR_2);

  test("are skipped and named by a rebalance, which moves the others", () => {
    const plan = planIn(state, REBALANCE);
    expect(movesOf(plan).map(({ from }) => from)).toEqual([[1, 2], [1], [1]]);
    expect(plan).toMatchObject({
      risks: [],
      skippedCount: 2,
      skipped: [0, 1].map((partitionIndex) => ({ topic: "logs", partitionIndex })),
    });
  });

  test("are an outage of a decommission and of a higher factor, unless the scope leaves them out", () => {
    const goals = [drain(1), factor(2), drain(1, { excludeTopics: ["logs"] })];
    const outage = { outage: ["logs/0", "logs/1"] };
    expect(goals.map((goal) => risksOf(planIn(state, goal)))).toEqual([outage, outage, {}]);
  });
});

describe("while the other broker of the rack is fenced", () => {
  const state = cluster("abcabC", { t: [[1, 2, 3]], u: [[1, 2]] });

  test("a decommission reports the violation that it would create, and the broker", () => {
    const plan = planIn(state, drain(3));
    expect(risksOf(plan)).toEqual({ "rack-spread": ["t/0"] });
    expect(plan).toMatchObject({ rackViolationsBefore: 0, rackViolationsAfter: 1 });
    expect(plan.risks[0]?.message).toContain("The plan cannot use broker 6 now.");
    expect(plan.warnings.at(-1)).toBe(
      "The cluster has 1 rack violation after this plan. Run a rebalance afterwards, when all brokers are active.",
    );
  });

  test("a decommission whose destinations omit another rack names that cause", () => {
    const plan = planIn(state, drain(2, { toBrokerIds: [4] }));
    expect(plan.risks[0]?.message).toContain(
      "Check that --to names a broker in each of their racks.",
    );
  });

  test("a decommission that names it as a destination uses it without a risk", () => {
    const plan = planIn(state, drain(3, { toBrokerIds: [4, 5, 6] }));
    expect([targets(plan), plan.risks]).toEqual([[[1, 2, 6]], []]);
    expect(plan.warnings[1]).toContain("The moves to broker 6 wait");
  });
});

test.each([
  ["a higher factor without the third rack", "abaC", [1, 2], [1, 2], factor(3), true],
  ["a higher factor in two racks", "aba", [1, 2], [1, 2], factor(3), false],
  ["a lower factor", "abc", [1, 2, 3], [1, 2, 3], factor(2), false],
  ["a lower factor while the other rack lags", "aab", [1, 2, 3], [1, 2], factor(2), true],
  ["the removal of a rack", "abca", [1, 2, 3], [1, 2, 3], drain(3), true],
  ["a third of four replicas in one rack", "aabba", [1, 2, 3, 4], [1, 2, 3, 4], drain(4), true],
  ["a violation that stays", "aaaB", [1, 2], [1, 2], drain(2), false],
  ["the replacement of an unregistered broker", "--", [1, 9], [1], drain(9), false],
])("whether %s spreads a partition worse", (_, racks, replicas, isr, goal, isWorse) => {
  const plan = planIn(cluster(racks, { t: [{ replicas, isr }] }), goal);
  expect([plan.moveCount, risksOf(plan)]).toEqual([1, isWorse ? { "rack-spread": ["t/0"] } : {}]);
});

test("a maintenance changes no plan, unless the plan replaces offline replicas", () => {
  const plans = (racks: string, isReserved: boolean, goals: Goal[]) => {
    const state = cluster(racks, { t: times(4, [1, 2, 3]) });
    if (isReserved) state.apply(maintenanceRecord(6, "drained", "roll"));
    return goals.map((goal) => targets(planIn(state, goal)));
  };
  const goals = [drain(3), REBALANCE, factor(4)];
  expect(plans("abcabCc", true, goals)).toEqual(plans("abcabcc", false, goals));
  expect(plans("abCabcc", true, [drain(3)])).toEqual([times(4, [1, 2, 7])]);
});

test("brokers with and without racks are a risk of each plan that copies", () => {
  const state = cluster("---a--", {
    t: [
      [1, 2],
      [2, 3],
      [3, 1],
    ],
  });
  const goals = [REBALANCE, drain(1), factor(3), factor(1), drain(4)];
  const mixed = { "mixed-racks": [] };
  expect(goals.map((goal) => risksOf(planIn(state, goal)))).toEqual([mixed, mixed, mixed, {}, {}]);
});

describe("the scope", () => {
  test.each([{ excludeTopics: ["local"] }, { topics: ["spread"] }])(
    "%j keeps a topic in its rack",
    (scope) => {
      const state = cluster("aabb", { local: times(2, [1, 2]), spread: [[1, 2]] });
      expect(planIn(state, REBALANCE).copies).toBe(3);
      const plan = planIn(state, { ...REBALANCE, ...scope });
      expect(movesOf(plan).map(({ topicId }) => topicId)).toEqual([uuid(2)]);
      expect(plan.rackViolationsAfter).toBe(2);
    },
  );

  test("gives all replicas of a leaving broker to its replacement", () => {
    const state = cluster("----", { t: [...times(10, [1]), ...times(4, [2]), ...times(6, [3])] });
    expect(replicasAfter(planIn(state, drain(3)))).toEqual([10, 5, 0, 5]);
    expect(replicasAfter(planIn(state, drain(3, { toBrokerIds: [4] })))).toEqual([10, 4, 0, 6]);
  });

  test("lets a rebalance fill only the named broker", () => {
    const plan = planIn(cluster("---", { t: times(6, [1]) }), { ...REBALANCE, toBrokerIds: [3] });
    expect(replicasAfter(plan)).toEqual([3, 0, 3]);
    expect(plan.brokers.map(({ canReceive }) => canReceive)).toEqual([false, false, true]);
  });

  test.each([
    [[9], ErrorCode.BROKER_ID_NOT_REGISTERED, "Broker 9 cannot be a destination"],
    [[1], ErrorCode.INVALID_REQUEST, "Broker 1 cannot be a destination"],
    [[2], ErrorCode.INVALID_REPLICATION_FACTOR, "Name more brokers with --to"],
  ])("with the destinations %j is refused", (toBrokerIds, errorCode, reason) => {
    const view = cluster("---", { t: [[1, 2]] }).view();
    expect(complete(planMoves(view, drain(1, { toBrokerIds })))).toMatchObject({
      errorCode,
      message: expect.stringContaining(reason),
    });
  });
});

test("a repair replaces only the replicas whose directory is gone, also on a broker that can get replicas", () => {
  const lost = { replicas: [1, 2], directories: [uuid(9), dirOf(2)], isr: [2], leader: 2 };
  const offline = { replicas: [1], directories: [uuid(9)], leader: -1 };
  const lagging = { replicas: [1, 2], isr: [2], leader: 2 };
  const state = cluster("---", { t: [lost, [1, 2], offline, lagging, ...times(6, [3])] });
  const plan = planIn(state, { kind: "repair" });
  expect(movesOf(plan)).toMatchObject([{ partitionIndex: 0, from: [1, 2], to: [2, 3] }]);
  expect(plan.blocked).toMatchObject([{ partitionIndex: 2, reason: "no-leader" }]);
});

test("a repair leaves a replica without its directory alone while it is in a complete ISR", () => {
  const state = cluster("--", { t: [{ replicas: [1, 2], directories: [uuid(9), dirOf(2)] }] });
  expect(movesOf(planIn(state, { kind: "repair" }))).toEqual([]);
});

test("on random clusters with fenced brokers, a plan keeps to its destinations, names exactly the partitions that it spreads worse, and is final", () => {
  let worseCount = 0;
  for (let seed = 0; seed < 150; seed++) {
    const random = randomScenario(seed, { ...SMALL, topics: [1, 3], partitions: [1, 8] });
    const brokers = random.brokers.map((one) => ({ ...one, fenced: (one.id + seed) % 4 === 0 }));
    const leaving = random.goal.kind === "decommission" ? random.goal.brokerIds : [];
    const allowed = brokers.map(({ id }) => id).filter((id) => id % 3 > 0 && !leaving.includes(id));
    const goal = { ...random.goal, ...(seed % 2 === 0 && { toBrokerIds: allowed }) };
    const scenario = { ...random, brokers, goal };
    const view = stateOf(scenario).view();
    const plan = complete(planMoves(view, goal));
    if (plan instanceof Refusal) continue;
    const moves = movesOf(plan);
    const added = moves.flatMap(({ from, to }) => to.filter((id) => !from.includes(id)));
    const usable = goal.toBrokerIds ?? brokers.filter((one) => !one.fenced).map(({ id }) => id);
    expect(usable, `seed ${seed}`).toEqual(expect.arrayContaining(added));
    const rule = new RackRule(view, leaving);
    const worse = moves
      .filter(({ from, to }) => rule.isWorse(from, to))
      .map((move) => `${view.topicById(move.topicId)?.name}/${move.partitionIndex}`);
    expect(risksOf(plan)["rack-spread"]?.sort() ?? [], `seed ${seed}`).toEqual(worse.sort());
    worseCount += worse.length;
    const second = planIn(stateOf(afterMoves(scenario, moves)), goal, plan);
    expect(second.moveCount, `seed ${seed}`).toBe(0);
  }
  expect(worseCount).toBeGreaterThan(0);
});
