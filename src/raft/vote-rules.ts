/**
 * The rules for granting a vote. `raftAllowsVote` is Raft's own rule, which assumes that storage
 * never loses a write and that every record can be applied. `withholdReason` adds the cases in
 * which Quorate cannot assume that. Withholding a vote can delay an election, but never makes one
 * unsafe.
 */

import type { Core } from "./core.ts";
import { compareEnds, type EpochEnd, endOf } from "./storage/raft-log.ts";

/** A replica's request for a vote. A voter's own candidacy passes through the same rules. */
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
 * Whether Raft allows a new vote for another replica (sections 5.2 and 5.4.1 of the paper):
 * - A voter has one vote per epoch. Any two majorities share a voter, so an epoch cannot have two
 *   leaders.
 * - The candidate's log must end no earlier than the voter's. A committed record is on a majority,
 *   so a candidate that lacks it is refused by at least one voter of every majority.
 */
export function raftAllowsVote({ quorumState, log }: Core, candidacy: Candidacy): boolean {
  if (compareEnds(candidacy.logEnd, endOf(log)) < 0) return false;
  if (candidacy.isPreVote) return quorumState.role.kind !== "leader";
  return quorumState.votedId === -1 && quorumState.leaderId === -1;
}

/**
 * Why this replica withholds its vote from another replica or from itself; null if only Raft's rule
 * applies.
 */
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
  // This applies only to the pre-vote. A candidate has already ended the previous epoch, and
  // winning and then handing over is faster than another election.
  if (isOwn && isPreVote && !core.clock.canCampaign(core.nowMs)) return "clock-skewed";
  return null;
}

/** The candidacy of this replica in its current or next election. */
export function ownCandidacy({ quorumState, log }: Core): Candidacy {
  return { logEnd: endOf(log), isPreVote: quorumState.role.kind !== "candidate", isOwn: true };
}

/**
 * Whether this replica may become a candidate or the leader. Otherwise its pre-votes only look for
 * a leader.
 */
export function canCampaign(core: Core): boolean {
  return withholdReason(core, ownCandidacy(core)) === null;
}
