/**
 * For the readiness check: finds out whether the leader can commit changes, without writing
 * anything.
 */

import type { Replica } from "../../../raft/replica.ts";
import type { ApiFailure } from "../../call-data/api.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";

/**
 * The gateway keeps asking for 1.5 s, so a slow quorum still counts as ready if it commits every
 * 2.5 s.
 */
const MAX_UNCOMMITTED_MS = 1000;
/** The gateway gives up on a change after this long. */
const MAX_BLOCKED_MS = 5000;

interface StallParts {
  readonly replica: Pick<Replica, "uncommittedSinceMs">;
  readonly scheduler: Pick<Scheduler, "blockedSinceMs">;
}

/**
 * Returns a `stalled` reply if commits or the queue of changes have stopped moving, or else null.
 * Any progress resets the two timers, so a controller that is merely busy stays ready.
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
