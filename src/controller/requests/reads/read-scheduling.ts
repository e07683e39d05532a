/**
 * Queues the reads of the gateway, so that the reads of one principal cannot hold up those of
 * others.
 */

import type { Steps } from "../../../base/steps.ts";
import type { ApiFailure } from "../../call-data/api.ts";
import type { ControllerMetrics } from "../../engine/reporting/controller-metrics.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";
import type { Task } from "../../engine/scheduling/task-queue.ts";
import type { Caller } from "../authorization/caller.ts";

type Reply = (reply: ApiFailure) => void;

/**
 * Not REQUEST_TIMED_OUT, which would make the gateway retry at once and look for another leader.
 */
const OVERLOADED: ApiFailure = { kind: "throttled", retryAfterMs: 1000 };

/** Queues a read that needs no read barrier. */
export function scheduleRead(
  { scheduler, metrics }: { readonly scheduler: Scheduler; readonly metrics: ControllerMetrics },
  caller: Caller,
  reply: Reply,
  run: Task["run"],
): void {
  const onOverload = overloadHandler(metrics, caller, reply);
  scheduler.schedule({ lane: "read", owner: ownerOf(caller), onOverload, run });
}

/**
 * Who a read is charged to. The gateway has its own share, so `/readyz` does not queue behind
 * clients.
 */
export function ownerOf(caller: Caller): string {
  return caller.kind === "gateway" ? "" : caller.principal;
}

/**
 * Returns the callback that throttles a read after it has waited for `WORK.readBacklogMs`. The
 * gateway batches reads, so a slow read would also hold up other clients' replies.
 */
export function overloadHandler(
  metrics: ControllerMetrics,
  caller: Caller,
  reply: Reply,
): Task["onOverload"] {
  if (caller.kind === "gateway") return undefined;
  return () => {
    metrics.exceededLimits["request-rate"] += 1;
    reply(OVERLOADED);
  };
}

/** Runs the steps of a read, and sends their result. */
export function* replying<T>(steps: Steps<T>, reply: (reply: T) => void): Steps<void> {
  reply(yield* steps);
}
