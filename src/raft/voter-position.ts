/** What a replica learns about other voters outside of elections and fetches. */

import type { Core } from "./core.ts";
import type { VoterPosition } from "./eligibility.ts";
import { learnEpoch } from "./transitions.ts";

/** Returns whether the replica has waited for this voter. */
export function onVoterPosition(core: Core, voter: VoterPosition): boolean {
  const { quorumState, log } = core;
  const { id, epoch, isLeader, highWatermark = -1 } = voter;
  // A log that ends with a record of the leader's epoch is a prefix of the leader's log.
  const isPrefix = isLeader && epoch === quorumState.epoch && epoch === log.lastEpoch;
  if (isPrefix) core.raiseHighWatermark(Math.min(log.endOffset, highWatermark));
  if (!core.eligibility.onVoterPosition(voter, core.nowMs)) return false;
  learnEpoch(core, epoch, isLeader ? id : -1, id);
  return true;
}
