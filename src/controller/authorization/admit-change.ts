/** Applies the limits on the rate of changes, for Kafka connections, Envelopes and HTTP alike. */

import { ErrorCode } from "../../base/error-code.ts";
import type { ChangeKind, ChangeLimits } from "../../limits/change-limits.ts";
import { ANONYMOUS } from "../../state/model/principal.ts";
import type { WriteOptions } from "../active/commit-pipeline.ts";
import type { ControllerMetrics } from "../quorum/controller-metrics.ts";
import type { Responder } from "../quorum/responder.ts";
import type { Caller } from "./caller.ts";
import { isExemptFromQuotas } from "./caller.ts";

interface Change {
  readonly caller: Caller;
  readonly responder: Responder;
  readonly nowMs: number;
}

interface Limits {
  readonly changeLimits: ChangeLimits;
  readonly metrics: ControllerMetrics;
}

type Admission = Pick<WriteOptions, "onBatches">;

const ADMITTED: Admission = {};

/** Returns the options with which to write the change, or null after refusing it. A null `kind` is not limited. */
export function admitChange(
  { changeLimits, metrics }: Limits,
  kind: ChangeKind | null,
  { caller, responder, nowMs }: Change,
): Admission | null {
  const { principal } = caller;
  // All clients of a cluster without authentication share this principal.
  const isShared = kind === "authorized" && principal === ANONYMOUS;
  if (kind === null || isShared || isExemptFromQuotas(caller)) return ADMITTED;
  const retryAfterMs = changeLimits.take(kind, principal, nowMs);
  if (retryAfterMs > 0) {
    metrics.exceededLimits["change-rate"] += 1;
    const message = `Too many changes from this principal. Retry after ${retryAfterMs} ms.`;
    if (responder.reply !== undefined) responder.reply({ kind: "throttled", retryAfterMs });
    else responder.refuse(ErrorCode.THROTTLING_QUOTA_EXCEEDED, message, true);
    return null;
  }
  if (kind === "authorized") return ADMITTED;
  return {
    onBatches(batches) {
      const bytes = batches.flat().reduce((sum, { value }) => sum + value.length, 0);
      changeLimits.chargeBytes(principal, bytes, nowMs);
    },
  };
}
