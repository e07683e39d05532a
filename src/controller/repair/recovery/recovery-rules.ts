/**
 * Decides when a recovering voter may discard its log. `Recovery` calls `decideRecovery` as reports
 * arrive, and no other code makes this decision. Normally an intact leader responds, and the voter
 * fetches the log from it again. When in doubt we wait, which is always safe. The argument is in
 * docs/internals/damage.md#recovery.
 */

import { isReplicaOf, type ReplicaKey, type Voter } from "../../../raft/membership/voter-set.ts";
import { majorityOf } from "../../../raft/progress/high-watermark.ts";
import { type ElectionState, NO_ELECTION } from "../../../raft/storage/election-store.ts";
import { compareEnds, type EpochEnd } from "../../../raft/storage/raft-log.ts";
import type { FormatDocument } from "../../call-data/format-document.ts";
import { endOffsetOf } from "./acknowledged-offsets.ts";
import { decideRejoin, type Round, withUsedVote } from "./leaderless-repair.ts";
import type { LossReport, VoterReport } from "./voter-reports.ts";

/**
 * How long the other voters get to elect a leader before a voter with a damaged log takes part
 * again.
 */
export const MAX_ELECTION_WAIT_MS = 5000;

/** What can still be read from the damaged storage. */
export interface Remains {
  readonly document: FormatDocument | null;
  /** True if the database has no format document, so that any `document` comes from the host. */
  readonly isEmpty?: boolean;
  /** Null if it cannot be read. */
  readonly election: ElectionState | null;
  /**
   * True if the controller may have voted and acknowledged records after `election` and `logEnd`.
   */
  readonly isOutdated?: boolean;
  /** Null if it cannot be read. */
  readonly logEnd: EpochEnd | null;
  /**
   * True if damage in the log has stopped the controller before. It would probably do so again
   * after a reopening.
   */
  readonly isRepeated?: boolean;
  /** True if this recovery has already tried to reopen the storage. */
  readonly wasReopened?: boolean;
  /**
   * The voters in the log, if it is readable. They can include voters that were added after
   * formatting.
   */
  readonly voters?: readonly Voter[];
}

/** The identity of the recovering controller. */
export interface Self extends ReplicaKey {
  readonly clusterId: string;
}

/** What a recovering controller knows besides its remains and the reports. */
export interface Situation {
  readonly self: Self;
  /** False while a response of the round is outstanding. */
  readonly isRoundComplete: boolean;
  /** The time since the recovery began. */
  readonly elapsedMs: number;
  /**
   * Whether no other process runs as this voter; null until the caller has consulted its
   * `CloneMonitor`.
   */
  readonly isAlone: boolean | null;
  /**
   * True if the recovery must serve the start wait itself. Once its log is empty, the replica will
   * wait only for its bootstrap voters. If the real voters are different, we wait for them here.
   */
  readonly owesStartWait: boolean;
}

type Step =
  /** Discard the storage, and begin with `election`. */
  | {
      readonly kind: "refetch";
      readonly reason: "leader-has-records" | "lost-vote-replaced" | "source-has-records";
      readonly election: ElectionState;
    }
  /**
   * Rejoin with the damaged log, because there is no intact leader. Every read is verified, so this
   * is safe.
   */
  | { readonly kind: "reopen" }
  | {
      readonly kind: "wait";
      readonly reason:
        | "round-incomplete"
        | "election-possible"
        | "clone-possible"
        | "start-wait"
        | "repair-unsafe";
    }
  /** The caller must find out `isAlone`, and ask again. */
  | { readonly kind: "check-for-clone" };

export type RecoveryDecision = Step & {
  /** Why a repair without a leader is unsafe, as a clause for the operator. */
  readonly unsafeReason?: string;
  /**
   * True if the reports prove that the remains are outdated. The caller notes that in the remains.
   */
  readonly isOlderCopy?: true;
};

/** The next step of a recovery, from the reports of one round. */
export function decideRecovery(
  remains: Remains,
  round: Round,
  situation: Situation,
): RecoveryDecision {
  const step = decideWithLeader(remains, round, situation);
  if (step !== null) return step;
  if (!situation.isRoundComplete) return { kind: "wait", reason: "round-incomplete" };
  const canElect = round.reports.length >= majorityOf(round.voters.length);
  if (canElect && situation.elapsedMs < MAX_ELECTION_WAIT_MS)
    return { kind: "wait", reason: "election-possible" };
  // Prefer to keep a usable log. It is one more copy of the records, and holds the credentials and
  // ACLs that we need to accept the other voters.
  if (mayReopen(remains) && remains.isRepeated !== true) return { kind: "reopen" };
  if (!isOlderCopy(lossOf(situation.self, remains), round))
    return decideWithoutLeader(remains, round, situation);
  const outdated = { ...remains, isOutdated: true };
  return { ...decideWithoutLeader(outdated, round, situation), isOlderCopy: true };
}

/** Null if no leader can end the recovery. */
function decideWithLeader(remains: Remains, round: Round, situation: Situation): Step | null {
  const leader = intactLeader(round.reports);
  if (leader === undefined) return null;
  const vote = trustedVote(remains);
  if (vote !== null) {
    if (leader.epoch < vote.leaderEpoch) return null;
    const election = { ...vote, floor: leader.logEnd };
    return { kind: "refetch", reason: "leader-has-records", election };
  }
  if (leader.mayChangeVoters === true || !situation.isRoundComplete) return null;
  if (situation.isAlone === null) return { kind: "check-for-clone" };
  const election = replacementVote(situation.self, leader, round);
  if (election === null || !situation.isAlone) return null;
  return { kind: "refetch", reason: "lost-vote-replaced", election };
}

function decideWithoutLeader(
  remains: Remains,
  round: Round,
  { self, isAlone, owesStartWait }: Situation,
): RecoveryDecision {
  const verdict = decideRejoin(lossOf(self, remains), trustedVote(remains), round);
  if (verdict.kind === "wait") {
    const unsafeReason = verdict.reason;
    if (mayReopen(remains)) return { kind: "reopen", unsafeReason };
    return { kind: "wait", reason: "repair-unsafe", unsafeReason };
  }
  if (isAlone === null) return { kind: "check-for-clone" };
  if (!isAlone) return { kind: "wait", reason: "clone-possible" };
  if (owesStartWait && silentIds(self.id, round).length > 0)
    return { kind: "wait", reason: "start-wait" };
  return { kind: "refetch", reason: "source-has-records", election: verdict.election };
}

/** The election state that replaces a lost one; null while too few voters have reported. */
function replacementVote(self: Self, leader: VoterReport, round: Round): ElectionState | null {
  const voterCount = round.voters.length;
  const reported = round.reports.filter(({ remembersVotes }) => remembersVotes).length;
  // Every possible majority must include a voter that has reported. Otherwise there could be a
  // newer leader that we have not heard of, and that relies on us.
  if (reported <= voterCount - majorityOf(voterCount)) return null;
  const isObserver = !round.voters.some((voter) => isReplicaOf(voter, self));
  if (isObserver || reported === voterCount - 1) {
    return { ...NO_ELECTION, floor: leader.logEnd, leaderEpoch: leader.epoch, leaderId: leader.id };
  }
  // A silent voter may be a candidate that already has our lost vote. It needed pre-votes from a
  // majority, so it is at most one epoch ahead. Give up our vote in that epoch.
  return withUsedVote(self.id, leader.epoch + 1, leader.logEnd);
}

/** Whether a peer knows that we once stored more. A damaged log can be an outdated copy as well. */
function isOlderCopy(own: LossReport, { reports }: Round): boolean {
  const endOffset = own.logEnd?.endOffset ?? Number.POSITIVE_INFINITY;
  return reports.some(({ acknowledged }) => endOffsetOf(own, acknowledged) > endOffset);
}

/** The stored election state; null if it is lost or outdated. */
export function trustedVote({ election, isOutdated }: Remains): ElectionState | null {
  return isOutdated === true ? null : election;
}

/** Whether the voter may still take part in Raft with its damaged storage. */
export function mayReopen(remains: Remains): boolean {
  return trustedVote(remains) !== null && remains.isEmpty !== true && remains.wasReopened !== true;
}

/** What a recovering controller reports about its remains. */
export function lossOf({ id, directoryId, clusterId }: Self, remains: Remains): LossReport {
  const { leaderId, leaderEpoch: epoch, floor } = remains.election ?? NO_ELECTION;
  const { logEnd } = remains;
  return {
    id,
    directoryId,
    clusterId,
    hasVote: trustedVote(remains) !== null,
    epoch,
    logEnd: logEnd && floor && compareEnds(floor, logEnd) > 0 ? floor : logEnd,
    lastLeader: leaderId >= 0 ? { id: leaderId, epoch } : undefined,
  };
}

/** The leader of the highest reported epoch, if it is intact. */
export function intactLeader(reports: readonly VoterReport[]): VoterReport | undefined {
  const highestEpoch = Math.max(...reports.map(({ epoch }) => epoch));
  return reports.find((voter) => voter.isLeader && voter.isIntact && voter.epoch === highestEpoch);
}

/** The other voters that have not responded in the round. */
export function silentIds(ownId: number, { voters, reports, losses }: Round): number[] {
  const heard = [ownId, ...[...reports, ...losses].map(({ id }) => id)];
  return voters.map(({ id }) => id).filter((id) => !heard.includes(id));
}
