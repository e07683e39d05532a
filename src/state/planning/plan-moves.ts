/**
 * The planner: computes the moves that reach a goal. docs/internals/planning.md describes the
 * method.
 */

import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { checkGoal } from "./check-goal.ts";
import { leaderDistribution, replicaDistribution } from "./choices.ts";
import { Effort } from "./effort.ts";
import { searchExactly } from "./exact-search.ts";
import { GoalRules } from "./goal-rules.ts";
import { Layout } from "./layout.ts";
import { LocalSearch } from "./local-search.ts";
import type { Goal, Plan, PlanOptions } from "./plan.ts";
import { summarize } from "./plan-summary.ts";

/**
 * Plans the moves for a goal. The same arguments always give the same plan. The view must stay
 * readable until the last step, which can be seconds later in a large cluster. Error codes: those
 * of `checkGoal`, and POLICY_VIOLATION if the plan would exceed `SIZE.planBytes`.
 */
export function* planMoves(
  view: MetadataView,
  goal: Goal,
  options: PlanOptions = {},
): Steps<Plan | Refusal> {
  const effort = new Effort();
  const risks = yield* checkGoal(view, goal, options);
  if (risks instanceof Refusal) return risks;
  const layout = new Layout(view, new GoalRules(view, goal, options));
  const refusal = yield* layout.load(effort);
  if (refusal !== null) return refusal;
  for (const problem of [replicaDistribution(layout), leaderDistribution(layout)]) {
    const search = new LocalSearch(problem, effort);
    const hasMoves = yield* search.run();
    if (yield* searchExactly(problem, hasMoves, effort)) yield* search.settle();
  }
  return { ...(yield* summarize(view, layout, effort)), risks };
}
