/**
 * Each reason why a voter that has lost data must not rejoin a quorum without a leader. Every case
 * differs in one fact from a quorum that the voter may rejoin.
 */

import { expect, test } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { decideRejoin } from "../../../../src/controller/repair/recovery/leaderless-repair.ts";
import type {
  LossReport,
  VoterReport,
} from "../../../../src/controller/repair/recovery/voter-reports.ts";
import { type ElectionState, NO_ELECTION } from "../../../../src/raft/storage/election-store.ts";
import { sharedDocument } from "../../../harness/controller/cluster-options.ts";
import { uuid } from "../../state/cluster-state.ts";

const document = sharedDocument({ seed: 1, controllers: 5 }, Prng.fromNumber(1));
const { controllers: voters, clusterId } = document;
const LOG_END = { epoch: 7, endOffset: 120 };
const KNOWN = { epoch: 7, lastLeader: { id: 1, epoch: 7 }, logEnd: LOG_END };
const VOTE = { ...NO_ELECTION, leaderId: 1, leaderEpoch: 7 };

interface Changes {
  /** The voters that report an intact log. */
  readonly intactIds?: readonly number[];
  readonly report?: Partial<VoterReport>;
  /** Voters 4 and 5 have lost data, and voter 5 decides. */
  readonly other?: Partial<LossReport>;
  readonly own?: Partial<LossReport>;
  readonly election?: ElectionState;
}

function verdictOf({ intactIds = [1, 2, 3], report, other, own, election }: Changes): string {
  const lossOf = (id: number) => ({ ...voters[id - 1]!, ...KNOWN, clusterId, hasVote: false });
  const reports = intactIds.map((id) => ({
    ...KNOWN,
    id,
    isLeader: false,
    isIntact: true,
    remembersVotes: true,
    mayChangeVoters: false,
    document,
    voters: [],
    acknowledged: [],
    ...report,
  }));
  const round = { voters, reports, losses: [{ ...lossOf(4), ...other }] };
  const verdict = decideRejoin({ ...lossOf(5), ...own }, election ?? null, round);
  return verdict.kind === "wait" ? verdict.reason : verdict.kind;
}

test.each<[string, Changes]>([
  ["without its vote if all voters report", {}],
  ["with its vote if a bare majority reports", { election: VOTE, intactIds: [1] }],
])("a voter rejoins %s", (_, changes) => {
  expect(verdictOf(changes)).toBe("rejoin");
});

test.each<[string, Changes]>([
  ["this controller is not a voter, and needs a leader", { own: { directoryId: uuid(9) } }],
  ["no voter has reported an intact log", { report: { isIntact: false } }],
  ["no majority responds", { election: VOTE, intactIds: [1], other: { directoryId: uuid(9) } }],
  ["a voter that has not reported may have been elected with the lost vote", { intactIds: [1, 2] }],
  ["the damaged log of controller 4 may have the newest records", { other: { hasVote: true } }],
  ["controller 4 has had a longer log", { other: { logEnd: { ...LOG_END, endOffset: 121 } } }],
  ["controller 5 has had a longer log", { own: { logEnd: { epoch: 8, endOffset: 100 } } }],
  ["a change of the voters is unfinished", { report: { mayChangeVoters: true } }],
])("a voter waits, because %s", (reason, changes) => {
  expect(verdictOf(changes)).toBe(reason);
});
