/**
 * Limits the total work of one request, because other changes or reads wait while it runs. Limiting
 * its size is not enough, since the cost of each entry depends on the stored metadata.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
import type { Steps } from "../../../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../../../base/work-budget.ts";
import { WORK } from "../../../../limits/limits.ts";
import type { ApiName } from "../../../../protocol/apis.ts";
import type { LocalMetadata } from "../../../engine/metadata/local-metadata.ts";
import type { Turn } from "../../dispatch/request.ts";
import { type LoggingParts, logTooLarge } from "./too-large.ts";

const TOO_MUCH_WORK =
  "The request needs too much work. Nothing was changed. Split it into smaller requests.";

interface Parts extends LoggingParts {
  readonly budget: WorkBudget;
  readonly metadata: Pick<LocalMetadata, "log">;
}

/**
 * Runs a read or a decision. If that takes too much work, refuses the request with POLICY_VIOLATION
 * and returns null. A decision that has already appended records always runs to its end.
 */
export function* withinWorkLimit<T>(
  parts: Parts,
  steps: Steps<T>,
  { api, caller, responder }: Pick<Turn, "caller" | "responder"> & { readonly api: ApiName },
): Steps<T | null> {
  const { budget, metadata } = parts;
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
  logTooLarge(parts, api, caller, TOO_MUCH_WORK);
  responder.refuse(ErrorCode.POLICY_VIOLATION, TOO_MUCH_WORK, true);
  return null;
}
