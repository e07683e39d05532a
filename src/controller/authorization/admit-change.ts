/** Applies the limits on the rate of changes, for Kafka connections, Envelopes and HTTP alike. */

import { ErrorCode } from "../../base/error-code.ts";
import type { ChangeKind, ChangeLimits } from "../../limits/change-limits.ts";
import { ANONYMOUS } from "../../state/model/principal.ts";
import type { WriteOptions } from "../active/commit-pipeline.ts";
import type { ControllerMetrics } from "../quorum/controller-metrics.ts";
import type { Responder } from "../quorum/responder.ts";
import { mayAlterCluster } from "./authorization.ts";
import type { Caller } from "./caller.ts";
import { isExemptFromQuotas } from "./caller.ts";

const TOO_MANY_BYTES = "The changes of this principal exceed quorate.change.bytes.per.second.";
const TOO_LONG = "A long change of this principal has kept others waiting.";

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
  if (kind === null || isExemptFromQuotas(caller)) return ADMITTED;
  const refuse = (retryAfterMs: number, problem: string): null => {
    metrics.exceededLimits["change-rate"] += 1;
    const message = `${problem} Retry after ${retryAfterMs} ms.`;
    if (responder.reply !== undefined) responder.reply({ kind: "throttled", retryAfterMs });
    else responder.refuse(ErrorCode.THROTTLING_QUOTA_EXCEEDED, message, true);
    return null;
  };
  // All clients of a cluster without authentication share this principal.
  const isShared = kind === "authorized" && principal === ANONYMOUS;
  const retryAfterMs = isShared ? 0 : changeLimits.take(kind, principal, nowMs);
  if (retryAfterMs > 0) return refuse(retryAfterMs, "Too many changes from this principal.");
  const pauseMs = changeLimits.pauseMs(principal, nowMs);
  if (pauseMs > 0 && !mayAlterCluster(caller)) return refuse(pauseMs, TOO_LONG);
  const delayMs = kind === "authorized" ? changeLimits.bytesDelayMs(principal, nowMs) : 0;
  if (delayMs > 0) return mayAlterCluster(caller) ? ADMITTED : refuse(delayMs, TOO_MANY_BYTES);
  return {
    onBatches(batches) {
      let bytes = 0;
      for (const batch of batches) for (const { value } of batch) bytes += value.length;
      changeLimits.chargeBytes(kind, principal, bytes, nowMs);
    },
  };
}
