/** The planner: computes the moves that reach a goal. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import type { Goal, Plan, PlanOptions } from "./plan.ts";

export function* planMoves(
  _view: MetadataView,
  goal: Goal,
  _options: PlanOptions = {},
): Steps<Plan | Refusal> {
  yield;
  return new Refusal(ErrorCode.INVALID_REQUEST, `The goal ${goal.kind} cannot be planned yet.`);
}
