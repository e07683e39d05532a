/** Queues the reads of the gateway, so that the reads of one principal cannot hold up those of others. */

import type { ApiReply } from "../api/api.ts";
import type { Caller } from "../authorization/caller.ts";
import type { ControllerMetrics } from "../quorum/controller-metrics.ts";
import type { Operation } from "../quorum/operation-queue.ts";
import type { Scheduler } from "../quorum/scheduler.ts";

type Reply = (reply: ApiReply) => void;

const RETRY_AFTER_MS = 1000;

/** Queues a read that needs no read barrier. */
export function scheduleRead(
  { scheduler, metrics }: { readonly scheduler: Scheduler; readonly metrics: ControllerMetrics },
  caller: Caller,
  reply: Reply,
  run: Operation["run"],
): void {
  const onOverload = throttling(metrics, caller, reply);
  scheduler.schedule({ lane: "read", owner: ownerOf(caller), onOverload, run });
}

/** The gateway's own reads, such as that for `/readyz`, do not wait behind those of any principal. */
export function ownerOf(caller: Caller): string {
  return caller.kind === "gateway" ? "" : caller.principal;
}

/** Refuses a read of an overloaded principal. The gateway combines reads, so those of others may wait for its reply. */
export function throttling(
  metrics: ControllerMetrics,
  caller: Caller,
  reply: Reply,
): Operation["onOverload"] {
  if (caller.kind === "gateway") return undefined;
  return () => {
    metrics.exceededLimits["request-rate"] += 1;
    reply({ kind: "throttled", retryAfterMs: RETRY_AFTER_MS });
  };
}
