/**
 * The rules for ending a recovery. `decideRecovery` is the only place that allows a voter to
 * discard its log. Waiting can delay a recovery, but never makes one unsafe.
 * docs/internals/damage.md#recovery has the argument.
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

/** What has survived. */
export interface Remains {
  readonly document: FormatDocument | null;
  /** True if `document` is that of the host, because the database has none. */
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
   * The voters of the log, if it can be read. The format and the bootstrap servers may lack those
   * that were added.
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
   * True if the round began during the start wait, and the voters differ from the bootstrap voters.
   * With an empty log a replica waits only for its bootstrap voters, so the recovery has to wait
   * for the others.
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
   * No intact leader is available. Reads verify the log, so the voter can take part with the
   * storage that it has.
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
  /** The step depends on `isAlone`. */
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
  // A log that can still be used is a further copy, and has the credentials and ACLs of the other
  // voters.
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
  // Each majority must include a voter that has reported. A newer leader could otherwise count on
  // this controller.
  if (reported <= voterCount - majorityOf(voterCount)) return null;
  const isObserver = !round.voters.some((voter) => isReplicaOf(voter, self));
  if (isObserver || reported === voterCount - 1) {
    return { ...NO_ELECTION, floor: leader.logEnd, leaderEpoch: leader.epoch, leaderId: leader.id };
  }
  // A silent voter may be a candidate with the lost vote. It has needed the pre-votes of a
  // majority, so its epoch is at most the next one.
  return withUsedVote(self.id, leader.epoch + 1, leader.logEnd);
}

/** A damaged log can be outdated too. */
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
