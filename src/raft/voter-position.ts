/**
 * Handles the report of another voter about its epoch and its log, which the start wait collects (see
 * `eligibility.ts`).
 */

import type { Core } from "./core.ts";
import type { VoterPosition } from "./eligibility.ts";
import { learnEpoch } from "./transitions.ts";

/** Returns whether the start wait was still waiting for this voter. */
export function onVoterPosition(core: Core, voter: VoterPosition): boolean {
  const { quorumState, log } = core;
  const { id, epoch, isLeader, highWatermark = -1 } = voter;
  // If this log ends in the leader's epoch, it is a prefix of the leader's log, so the leader's high watermark applies
  // to it.
  const isPrefix = isLeader && epoch === quorumState.epoch && epoch === log.lastEpoch;
  if (isPrefix) core.raiseHighWatermark(Math.min(log.endOffset, highWatermark));
  if (!core.eligibility.onVoterPosition(voter, core.nowMs)) return false;
  learnEpoch(core, epoch, isLeader ? id : -1, id);
  return true;
}
