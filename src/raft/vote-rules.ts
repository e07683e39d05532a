/**
 * The rules for a vote: that of Raft, and then Quorate's reasons to withhold a vote that Raft allows. Raft assumes that storage
 * never loses a write and that every record can be applied. A withheld vote can delay an election, but cannot make one unsafe.
 */

import type { Core } from "./core.ts";
import { compareEnds, type EpochEnd, endOf } from "./storage/raft-log.ts";

/** The bid of a replica for a vote. */
export interface Candidacy {
  readonly logEnd: EpochEnd;
  /** A pre-vote (KIP-996) is not stored, and does not use up the vote of the epoch. */
  readonly isPreVote: boolean;
  /** True if the voter is the candidate itself. */
  readonly isOwn: boolean;
}

/** docs/internals/leadership.md#votes explains each reason, and when it ends. */
export type WithholdReason =
  | "sole-voter-wait"
  | "start-wait"
  | "records-missing"
  | "longer-log-reported"
  | "vote-possibly-used"
  | "record-rejected"
  | "apply-failed"
  | "quorum-replaced"
  | "clock-skewed";

/**
 * Whether Raft allows a new vote for another replica (sections 5.2 and 5.4.1 of the paper): a voter has one vote in each
 * epoch, for a candidate whose log ends no earlier than its own.
 */
export function raftAllowsVote({ quorumState, log }: Core, candidacy: Candidacy): boolean {
  if (compareEnds(candidacy.logEnd, endOf(log)) < 0) return false;
  if (candidacy.isPreVote) return quorumState.role.kind !== "leader";
  return quorumState.votedId === -1 && quorumState.leaderId === -1;
}

/** Why this replica withholds its vote from another replica or from itself; null if only Raft's rule applies. */
export function withholdReason(core: Core, candidacy: Candidacy): WithholdReason | null {
  const { eligibility, quorumState } = core;
  const { rejection } = eligibility;
  const { logEnd, isPreVote, isOwn } = candidacy;
  const endsBefore = (end: EpochEnd | null) => end !== null && compareEnds(logEnd, end) < 0;
  if (eligibility.waitsAsSoleVoter) return "sole-voter-wait";
  if (eligibility.unheardVoters.length > 0) return "start-wait";
  if (endsBefore(quorumState.floor)) return "records-missing";
  if (endsBefore(eligibility.longestReportedLog)) return "longer-log-reported";
  if (!isPreVote && !eligibility.isVoteUnused) return "vote-possibly-used";
  if (rejection?.batchEpoch === logEnd.epoch && logEnd.endOffset > rejection.baseOffset)
    return "record-rejected";
  if (isOwn && core.log.applyFailure != null) return "apply-failed";
  if (isOwn && isPreVote && core.isReplaced(core.nowMs)) return "quorum-replaced";
  // A candidate has ended the previous epoch already. It leads and hands over, which takes less time than another election.
  if (isOwn && isPreVote && !core.clock.mayStand(core.nowMs)) return "clock-skewed";
  return null;
}

/** The candidacy of this replica in its current or next election. */
export function ownCandidacy({ quorumState, log }: Core): Candidacy {
  return { logEnd: endOf(log), isPreVote: quorumState.role.kind !== "candidate", isOwn: true };
}

/** Whether this replica may become a candidate or the leader. Otherwise its pre-votes only look for a leader. */
export function mayStand(core: Core): boolean {
  return withholdReason(core, ownCandidacy(core)) === null;
}
