/** Plans for random clusters, compared with the optimum of an exact solver. */

import { expect, test } from "vitest";
import { Refusal } from "../../../../src/base/refusal.ts";
import { complete } from "../../../../src/base/steps.ts";
import { DEFAULT_UNITS } from "../../../../src/base/work-budget.ts";
import type { Plan } from "../../../../src/state/planning/plan.ts";
import { planMoves } from "../../../../src/state/planning/plan-moves.ts";
import { countedWork } from "../counted-work.ts";
import {
  afterMoves,
  LARGE,
  movesOf,
  planIn,
  planOf,
  randomScenario,
  type Scenario,
  type Shape,
  SMALL,
  scoreOf,
  stateOf,
  sum,
} from "./random-clusters.ts";
import { solve } from "./solver.ts";

const TIMEOUT_MS = 600_000;
/** Too large for any exact search of the replicas. */
const HUGE: Shape = { brokers: [50, 60], topics: [140, 150], partitions: [1, 80] };

/** The copies if the controller plans again after every second move has finished. */
function copiesWithFailover(scenario: Scenario, plan: Plan): number {
  const halfway = afterMoves(
    scenario,
    movesOf(plan).filter((_, i) => i % 2 === 0),
  );
  return scoreOf(scenario, halfway.topics).copies + planOf(halfway).copies;
}

function checkedPlan(scenario: Scenario, name: string) {
  const plan = planOf(scenario);
  const after = afterMoves(scenario, movesOf(plan));
  const score = scoreOf(scenario, after.topics);
  expect(plan.copies, name).toBe(score.copies);
  expect(planOf(after), name).toMatchObject({
    moveCount: 0,
    rackViolationsBefore: plan.rackViolationsAfter,
    brokers: plan.brokers.map((one) => ({
      replicasBefore: one.replicasAfter,
      leadersBefore: one.leadersAfter,
    })),
  });
  if (scenario.goal.kind === "rebalance") expect(plan.rackViolationsAfter, name).toBe(0);
  return { plan, score };
}

test("plans for 500 random clusters are optimal, also with a failover, and a second plan is empty", {
  timeout: TIMEOUT_MS,
}, () => {
  const results = Array.from({ length: 500 }, (_, seed) => {
    const name = `seed ${seed}`;
    const scenario = randomScenario(seed, SMALL);
    const { plan, score } = checkedPlan(scenario, name);
    const optimum = scoreOf(scenario, solve(scenario));
    expect(score, name).toEqual(optimum);
    expect(plan.copiesLowerBound, name).toBeLessThanOrEqual(optimum.copies);
    expect(copiesWithFailover(scenario, plan), name).toBe(plan.copies);
    return {
      kind: scenario.goal.kind,
      copies: plan.copies,
      optimum: optimum.copies,
      bound: plan.copiesLowerBound,
    };
  });
  for (const [kind, group] of Map.groupBy(results, (result) => result.kind)) {
    const total = (key: "copies" | "optimum" | "bound") => sum(group.map((result) => result[key]));
    process.stdout.write(
      `${kind}, ${group.length} clusters: ${total("copies")} copies, optimum ${total("optimum")}, lower bound ${total("bound")}\n`,
    );
  }
});

test.each([3, 5, 8])(
  "a rebalance that is optimized in parts is within 2 percent of the optimum (seed %i)",
  { timeout: TIMEOUT_MS },
  (seed) => {
    const scenario = randomScenario(seed, LARGE, "rebalance");
    const { score } = checkedPlan(scenario, `seed ${seed}`);
    const { copies, ...evenness } = scoreOf(scenario, solve(scenario));
    expect(score).toMatchObject(evenness);
    expect(score.copies).toBeLessThanOrEqual(1.02 * copies);
  },
);

test.each([3, 5])(
  "a rebalance by single moves is repeatable, stable across a failover, and has short steps (seed %i)",
  { timeout: TIMEOUT_MS },
  (seed) => {
    const scenario = randomScenario(seed, HUGE, "rebalance");
    const { plan } = checkedPlan(scenario, `seed ${seed}`);
    expect(copiesWithFailover(scenario, plan)).toBeLessThanOrEqual(1.02 * plan.copies);
    const { result, longestStep } = countedWork(stateOf(scenario), (view) =>
      planMoves(view, scenario.goal),
    );
    expect(movesOf(result as Plan)).toEqual(movesOf(plan));
    expect(longestStep).toBeLessThan(DEFAULT_UNITS);
  },
);

test("with fenced and unregistered brokers and mixed factors, copies go only to active brokers and a second plan is empty", () => {
  for (let seed = 0; seed < 300; seed++) {
    const { brokers, topics, goal } = randomScenario(seed, SMALL);
    const scenario = {
      brokers: brokers.slice(1).map((one) => ({ ...one, fenced: (one.id + seed) % 3 === 0 })),
      topics: topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map((replicas, i) => replicas.slice(0, 1 + (i % 4))),
      })),
      goal,
    };
    const plan = complete(planMoves(stateOf(scenario).view(), goal));
    if (plan instanceof Refusal) {
      expect(goal.kind, `seed ${seed}`).not.toBe("rebalance");
      continue;
    }
    const moves = movesOf(plan);
    const destinationIds = scenario.brokers.filter((one) => !one.fenced).map(({ id }) => id);
    const added = moves.flatMap(({ from, to }) => to.filter((id) => !from.includes(id)));
    expect(destinationIds, `seed ${seed}`).toEqual(expect.arrayContaining(added));
    const second = planIn(stateOf(afterMoves(scenario, moves)), goal, { destinationIds });
    expect(second.moveCount, `seed ${seed}`).toBe(0);
  }
});
