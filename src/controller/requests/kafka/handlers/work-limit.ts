/**
 * Limits the total work of one request. Changes run one at a time, and so do reads. The limits on
 * the size of a request do not bound that time, because the cost of each entry depends on the
 * stored metadata.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
import type { Steps } from "../../../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../../../base/work-budget.ts";
import { WORK } from "../../../../limits/limits.ts";
import type { LocalMetadata } from "../../../engine/metadata/local-metadata.ts";
import type { Turn } from "../../dispatch/request.ts";

const TOO_MUCH_WORK = "The request needs too much work. Divide the request.";

interface Parts {
  readonly budget: WorkBudget;
  readonly metadata: Pick<LocalMetadata, "log">;
}

/**
 * Runs the steps of a read, or of a decision of which nothing is appended yet. Returns null after
 * refusing the request with POLICY_VIOLATION.
 */
export function* withinWorkLimit<T>(
  { budget, metadata }: Parts,
  steps: Steps<T>,
  { responder }: Pick<Turn, "responder">,
): Steps<T | null> {
  for (let units = 0; units < WORK.requestUnits; units += WorkCost.STEP) {
    const { spent } = budget;
    const { endOffset } = metadata.log;
    const { done, value } = steps.next();
    if (done === true) return value;
    units += budget.spent - spent;
    const hasAppended = metadata.log.endOffset > endOffset;
    yield;
    if (hasAppended) return yield* steps;
  }
  responder.refuse(ErrorCode.POLICY_VIOLATION, TOO_MUCH_WORK, true);
  return null;
}
