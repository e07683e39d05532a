/** Clusters as plain data for tests of the planner, and random ones with a goal. */

import { present } from "../../../../src/base/assert.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { Refusal } from "../../../../src/base/refusal.ts";
import { complete } from "../../../../src/base/steps.ts";
import { orderedUuid, type Uuid } from "../../../../src/base/uuid.ts";
import { placeReplicas } from "../../../../src/state/partitions/placement.ts";
import type { Goal, Move, Plan, PlanOptions } from "../../../../src/state/planning/plan.ts";
import { planMoves } from "../../../../src/state/planning/plan-moves.ts";
import { addTopic, type BrokerInTest, clusterState } from "../cluster-state.ts";
import type { StateUnderTest } from "../records.ts";

export interface Topic {
  readonly topicId: Uuid;
  readonly partitions: readonly (readonly number[])[];
}

export interface Scenario {
  readonly brokers: readonly BrokerInTest[];
  readonly topics: readonly Topic[];
  readonly goal: Goal;
}

/** Inclusive ranges. `partitions` is that of one topic. */
export type Shape = Record<"brokers" | "topics" | "partitions", readonly [number, number]>;

export const SMALL: Shape = { brokers: [4, 12], topics: [1, 8], partitions: [1, 24] };
/** A rebalance does not fit into one flow network. */
export const LARGE: Shape = { brokers: [20, 30], topics: [25, 30], partitions: [1, 70] };

/**
 * Brokers are in up to five racks of random sizes. Each topic dates from a time with fewer brokers,
 * and was placed by the controller or, in a third of the clusters, without regard to racks.
 */
export function randomScenario(seed: number, shape: Shape, kind?: Goal["kind"]): Scenario {
  const prng = Prng.fromNumber(seed);
  const between = (min: number, max: number) => min + prng.below(max - min + 1);
  const racks = between(1, 5);
  const hasEqualRacks = prng.below(3) === 0;
  const brokers = Array.from({ length: between(...shape.brokers) }, (_, id) => ({
    id,
    ...(racks > 1 && { rack: `r${hasEqualRacks ? id % racks : prng.below(racks)}` }),
  }));
  const ignoresRacks = prng.below(3) === 0;
  const ages = [0, 1].map(() => between(Math.ceil(brokers.length / 2), brokers.length));
  const views = ages.map((count) => clusterState(brokers.slice(0, count)).view());
  const maxFactor = Math.min(4, brokers.length - 2, ...ages);
  const topics = Array.from({ length: between(...shape.topics) }, (_, i) => {
    const view = present(views[prng.below(2)], "there are two views");
    const replicationFactor = Math.min(prng.below(2) === 0 ? 3 : between(1, 4), maxFactor);
    const placed = placeReplicas(
      view,
      { partitions: between(...shape.partitions), replicationFactor },
      prng,
    );
    if (placed instanceof Refusal) throw new Error(String(placed.message));
    const anywhere = () => sample(view.brokers().length, replicationFactor, prng);
    return {
      topicId: orderedUuid(i, prng),
      partitions: ignoresRacks ? placed.map(anywhere) : placed,
    };
  });
  const goals: Goal[] = [
    { kind: "rebalance" },
    { kind: "rebalance" },
    { kind: "rebalance" },
    { kind: "decommission", brokerIds: sample(brokers.length, between(1, 2), prng) },
    {
      kind: "replication-factor",
      topicId: topics[0]?.topicId ?? "",
      replicationFactor: between(1, 4),
    },
  ];
  const goal = goals.find((one) => one.kind === kind) ?? goals[seed % goals.length];
  return { brokers, topics, goal: present(goal, "each seed has a goal") };
}

function sample(length: number, count: number, prng: Prng): number[] {
  const ids = Array.from({ length }, (_, id) => id);
  prng.shuffle(ids);
  return ids.slice(0, count);
}

export function stateOf({ brokers, topics }: Omit<Scenario, "goal">): StateUnderTest {
  const state = clusterState(brokers);
  for (const [i, { topicId, partitions }] of topics.entries()) {
    addTopic(state, { name: `t${i}`, topicId }, ...partitions.map((replicas) => ({ replicas })));
  }
  return state;
}

/** Throws if the goal is refused. */
export function planIn(state: StateUnderTest, goal: Goal, options?: PlanOptions): Plan {
  const plan = complete(planMoves(state.view(), goal, options));
  if (plan instanceof Refusal) throw new Error(String(plan.message));
  return plan;
}

export function planOf(scenario: Scenario): Plan {
  return planIn(stateOf(scenario), scenario.goal);
}

export function movesOf(plan: Plan): Move[] {
  return Array.from({ length: plan.moveCount }, (_, index) => plan.moveAt(index));
}

export function afterMoves(scenario: Scenario, moves: readonly Move[]): Scenario {
  const targets = new Map(moves.map((move) => [`${move.topicId}/${move.partitionIndex}`, move.to]));
  const topics = scenario.topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map((replicas, index) => targets.get(`${topicId}/${index}`) ?? replicas),
  }));
  return { ...scenario, topics };
}

/**
 * The priorities of the planner; lower is better. The first three count the pairs of replicas that
 * share a rack or a broker.
 */
export interface Score {
  readonly racks: number;
  readonly topics: number;
  readonly totals: number;
  readonly copies: number;
}

export function scoreOf(before: Scenario, after: readonly Topic[]): Score {
  const former = before.topics.flatMap(({ partitions }) => partitions);
  const all = after.flatMap(({ partitions }) => partitions);
  return {
    racks: sum(all.map((ids) => equalPairs(ids.map((id) => before.brokers[id]?.rack)))),
    topics: sum(after.map(({ partitions }) => equalPairs(partitions.flat()))),
    totals: equalPairs(all.flat()),
    copies: sum(all.map((ids, i) => ids.filter((id) => !former[i]?.includes(id)).length)),
  };
}

function equalPairs(items: readonly unknown[]): number {
  const groups = [...Map.groupBy(items, (item) => item).values()];
  return sum(groups.map(({ length }) => (length * (length - 1)) / 2));
}

export function sum(values: readonly number[]): number {
  return values.reduce((a, b) => a + b, 0);
}
