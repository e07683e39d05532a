/** The planner: computes the moves that reach a goal. docs/internals/planning.md describes the method. */

import type { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { checkGoal, destinationsOf } from "./check-goal.ts";
import { leaderDistribution, replicaDistribution } from "./choices.ts";
import { Effort } from "./effort.ts";
import { searchExactly } from "./exact-search.ts";
import { Layout } from "./layout.ts";
import { LocalSearch } from "./local-search.ts";
import type { Goal, Plan, PlanOptions } from "./plan.ts";
import { summarize } from "./plan-summary.ts";

/**
 * Equal arguments give equal plans. The view must remain readable until the last step, which is seconds later in a large cluster.
 * Error codes: those of `checkGoal`, and POLICY_VIOLATION beyond `SIZE.planBytes`.
 */
export function* planMoves(
  view: MetadataView,
  goal: Goal,
  options: PlanOptions = {},
): Steps<Plan | Refusal> {
  const effort = new Effort();
  const layout = new Layout(view, goal, destinationsOf(view, goal, options));
  const refusal = (yield* checkGoal(view, goal, options)) ?? (yield* layout.load(effort));
  if (refusal !== null) return refusal;
  for (const problem of [replicaDistribution(layout), leaderDistribution(layout)]) {
    const search = new LocalSearch(problem, effort);
    const hasMoves = yield* search.run();
    if (yield* searchExactly(problem, hasMoves, effort)) yield* search.settle();
  }
  return yield* summarize(view, goal, layout, effort);
}
