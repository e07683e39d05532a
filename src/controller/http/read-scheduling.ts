/** Queues the reads of the gateway, so that the reads of one principal cannot hold up those of others. */

import type { ApiReply } from "../api/api.ts";
import type { Caller } from "../authorization/caller.ts";
import { INTERNAL_CALLER } from "../authorization/create-caller.ts";
import type { Operation } from "../quorum/operation-queue.ts";
import type { QuorumController } from "../quorum/quorum-controller.ts";

type Reply = (reply: ApiReply) => void;

const RETRY_AFTER_MS = 1000;

/** Queues a read that needs no read barrier. */
export function scheduleRead(
  quorum: QuorumController,
  { caller, nowMs }: { readonly caller: Caller; readonly nowMs: number },
  reply: Reply,
  run: Operation["run"],
): void {
  const onOverload = throttling(quorum, caller, reply);
  quorum.schedule({ lane: "read", owner: ownerOf(caller), onOverload, run }, nowMs);
}

/** The gateway's own reads, such as that for `/readyz`, do not wait behind those of any principal. */
export function ownerOf(caller: Caller): string {
  return caller === INTERNAL_CALLER ? "" : caller.principal;
}

/** Refuses a read of an overloaded principal. The gateway combines reads, so those of others may wait for its reply. */
export function throttling(
  quorum: QuorumController,
  caller: Caller,
  reply: Reply,
): Operation["onOverload"] {
  if (caller === INTERNAL_CALLER) return undefined;
  return () => {
    quorum.metrics.exceededLimits["request-rate"] += 1;
    reply({ kind: "throttled", retryAfterMs: RETRY_AFTER_MS });
  };
}
