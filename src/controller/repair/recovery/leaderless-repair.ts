/**
 * Breaks a deadlock: a recovering voter normally waits for a leader, but no leader can be elected
 * without its vote. `decideRecovery` then asks here whether the voter may discard its log anyway.
 *
 * That is safe if the "source", the longest intact log of another voter, has every committed record
 * that we acknowledged, and if we cannot vote twice in an epoch. The end of the source becomes our
 * "floor": we vote as if our log ended there. The full argument is in
 * docs/internals/damage.md#repair-without-a-leader.
 */

import { ZERO_UUID } from "../../../base/uuid.ts";
import { isReplicaOf, type ReplicaKey } from "../../../raft/membership/voter-set.ts";
import { majorityOf } from "../../../raft/progress/high-watermark.ts";
import type { EpochLeader } from "../../../raft/role-history.ts";
import { type ElectionState, NO_ELECTION } from "../../../raft/storage/election-store.ts";
import { compareEnds, type EpochEnd } from "../../../raft/storage/raft-log.ts";
import { endOffsetOf } from "./acknowledged-offsets.ts";
import type { LossReport, VoterReport } from "./voter-reports.ts";

/** The responses to one round of requests, all of which were sent after the recovery began. */
export interface Round {
  /** The voters of the longest reported log. */
  readonly voters: readonly ReplicaKey[];
  readonly reports: readonly VoterReport[];
  readonly losses: readonly LossReport[];
}

export type Verdict =
  | { readonly kind: "rejoin"; readonly election: ElectionState }
  /** `reason` is a clause for the operator. */
  | { readonly kind: "wait"; readonly reason: string };

/** What the voters, including this one, have reported. */
interface Survey {
  readonly own: LossReport;
  readonly majority: number;
  /** The voters that take part in Raft and remember their votes. */
  readonly open: readonly VoterReport[];
  readonly recovering: readonly LossReport[];
  /**
   * The `open` voters that lack records that they once acknowledged. They report themselves as
   * intact until they find that out during their start wait.
   */
  readonly unnoticedCopies: readonly VoterReport[];
  readonly isComplete: boolean;
  /** The intact voter with the longest log. */
  readonly source: VoterReport;
  readonly highestEpoch: number;
}

/**
 * Decides whether to rejoin, and with which election state. `election` is our stored state, or null
 * if we have lost our vote.
 */
export function decideRejoin(
  own: LossReport,
  election: ElectionState | null,
  round: Round,
): Verdict {
  const { voters } = round;
  const isVoter = (key: ReplicaKey): boolean => voters.some((voter) => isReplicaOf(voter, key));
  const open = voters
    .filter(({ id }) => id !== own.id)
    .flatMap((voter) => round.reports.find((report) => speaksFor(voter, report)) ?? []);
  const recovering = voters
    .filter(({ id }) => !open.some((one) => one.id === id))
    .flatMap((voter) => [own, ...round.losses].find((one) => isReplicaOf(voter, one)) ?? []);
  const source = longestIntact(open);
  if (source === undefined) return wait("no voter has reported an intact log");
  if (!isVoter(own)) return wait("this controller is not a voter, and needs a leader");
  const unnoticedCopies = open.filter(({ id, logEnd }) => {
    const voter = voters.find((one) => one.id === id);
    return voter && open.some((one) => endOffsetOf(voter, one.acknowledged) > logEnd.endOffset);
  });
  const all = [...open, ...recovering];
  const survey = {
    own,
    majority: majorityOf(voters.length),
    open,
    recovering,
    unnoticedCopies,
    isComplete: all.length === voters.length,
    source,
    highestEpoch: Math.max(...all.map(({ epoch }) => epoch)),
  };
  return election === null ? decideWithoutVote(survey) : decideWithVote(survey, election);
}

/**
 * Whether `report` counts as this voter's. We also accept a matching directory ID, because a voter
 * that was added later does not know that it is a voter until it has fetched its log again.
 */
function speaksFor(voter: ReplicaKey, report: VoterReport): boolean {
  const { node } = report.document;
  const hasSameDisk = node != null && isReplicaOf(voter, node) && report.logEnd.epoch > 0;
  return report.id === voter.id && (report.remembersVotes || hasSameDisk);
}

/** The report with the longest intact log. */
export function longestIntact(reports: readonly VoterReport[]): VoterReport | undefined {
  return reports
    .filter(({ isIntact, isLogUnknown }) => isIntact && isLogUnknown !== true)
    .sort((a, b) => compareEnds(b.logEnd, a.logEnd))[0];
}

/**
 * An election state that cannot vote in `epoch`, because it has voted for a nonexistent replica.
 */
export function withUsedVote(ownId: number, epoch: number, floor: EpochEnd): ElectionState {
  return { ...NO_ELECTION, leaderEpoch: epoch, votedId: ownId, votedDirectoryId: ZERO_UUID, floor };
}

function decideWithVote(survey: Survey, election: ElectionState): Verdict {
  const { own, source, open, recovering, highestEpoch } = survey;
  if (open.length + recovering.length < survey.majority) return wait("no majority responds");
  const { leaderId, leaderEpoch, floor } = election;
  // A voter stores an epoch's leader before fetching from it. With no stored leader, we cannot have
  // acknowledged anything in this epoch.
  const acknowledgedEpoch = leaderId >= 0 ? leaderEpoch : leaderEpoch - 1;
  const reaches = (end: EpochEnd): boolean => compareEnds(source.logEnd, end) >= 0;
  const isCovered =
    own.logEnd === null ? acknowledgedEpoch <= completeEpoch(survey) : reaches(own.logEnd);
  if (!isCovered || (floor !== null && !reaches(floor)))
    return wait(`controller ${source.id} may lack records that this one has acknowledged`);
  // As after any start, our last vote may have been lost unnoticed, so cast no new vote in the
  // highest epoch.
  const isUsed = leaderEpoch === highestEpoch && (leaderId >= 0 || election.votedId >= 0);
  if (isUsed) return { kind: "rejoin", election: { ...election, floor: source.logEnd } };
  return { kind: "rejoin", election: withUsedVote(own.id, highestEpoch, source.logEnd) };
}

function decideWithoutVote(survey: Survey): Verdict {
  const { own, source, open, recovering, highestEpoch: lastVotedEpoch } = survey;
  if (!survey.isComplete)
    return wait("a voter that has not reported may have been elected with the lost vote");
  const unrepaired = recovering.find(({ hasVote }) => hasVote);
  if (unrepaired !== undefined)
    return wait(`the damaged log of controller ${unrepaired.id} may have the newest records`);
  const lostCount = recovering.length + survey.unnoticedCopies.length;
  if (lostCount >= survey.majority && recovering.some(({ logEnd }) => logEnd === null))
    return wait("a majority has lost data, and an unreadable database may have the newest records");
  const all = [...open, ...recovering];
  const longer = all.find(({ logEnd }) => logEnd && compareEnds(logEnd, source.logEnd) > 0);
  if (longer !== undefined) return wait(`controller ${longer.id} has had a longer log`);
  const ledEpochs = knownLeaders(survey).map(({ epoch }) => epoch);
  if (completeEpoch(survey) < Math.max(source.logEnd.epoch, ...ledEpochs))
    return wait(`the last leader may have committed records that controller ${source.id} lacks`);
  if (source.mayChangeVoters) return wait("a change of the voters is unfinished");
  return { kind: "rejoin", election: withUsedVote(own.id, lastVotedEpoch, source.logEnd) };
}

/**
 * Returns the last epoch for which the source certainly has every committed record. Raft guarantees
 * that for all but the last epoch in its log. Only that epoch's leader knows where the epoch ends.
 */
function completeEpoch(survey: Survey): number {
  const { logEnd } = survey.source;
  const leaderId = knownLeaders(survey).find(({ epoch }) => epoch === logEnd.epoch)?.id;
  const leaderEnd = survey.open.find(({ id }) => id === leaderId)?.logEnd;
  const hasWholeEpoch = leaderEnd?.epoch === logEnd.epoch && compareEnds(logEnd, leaderEnd) >= 0;
  return hasWholeEpoch ? logEnd.epoch : logEnd.epoch - 1;
}

function knownLeaders({ open, recovering }: Survey): EpochLeader[] {
  return [...open, ...recovering].flatMap(({ lastLeader }) => lastLeader ?? []);
}

function wait(reason: string): Verdict {
  return { kind: "wait", reason };
}
