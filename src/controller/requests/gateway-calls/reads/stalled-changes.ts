/** Finds out, without a write, whether the active controller makes progress with changes. */

import type { Replica } from "../../../../raft/replica.ts";
import type { ApiFailure } from "../../../call-data/api.ts";
import type { Scheduler } from "../../../engine/scheduling/scheduler.ts";

/**
 * The gateway asks again for 1.5 s, so a slow majority still counts as ready if it commits every
 * 2.5 s.
 */
const MAX_UNCOMMITTED_MS = 1000;
/** After this time the gateway gives up a change. */
const MAX_BLOCKED_MS = 5000;

interface StallParts {
  readonly replica: Pick<Replica, "uncommittedSinceMs">;
  readonly scheduler: Pick<Scheduler, "blockedSinceMs">;
}

/**
 * Null while changes make progress. Both times begin again with each step, so load alone never
 * reaches them.
 */
export function stalledReply({ replica, scheduler }: StallParts, nowMs: number): ApiFailure | null {
  if (nowMs - (replica.uncommittedSinceMs ?? nowMs) > MAX_UNCOMMITTED_MS) {
    return { kind: "stalled", reason: "no majority stores the records of the active controller" };
  }
  if (nowMs - (scheduler.blockedSinceMs ?? nowMs) > MAX_BLOCKED_MS) {
    return { kind: "stalled", reason: "one long operation blocks the active controller" };
  }
  return null;
}
