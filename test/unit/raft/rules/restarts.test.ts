/** What a voter may do after a start, when its disk may have lost writes or be an old copy. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import { votersBatch } from "../../regress/voters-batch.ts";
import { DIRECTORY, fetchRequest, votersOf } from "../lone-replica.ts";
import {
  ApplyingLog,
  candidate,
  follower,
  prospective,
  records,
  Scenario,
  type Setup,
} from "./scenario.ts";

const WAITING = { startWaitMs: 5000 };
const LONGER = { logEnd: { epoch: 2, endOffset: 7 } };
const VOTED_FOR_SELF = { votedId: 1, votedDirectoryId: DIRECTORY[1]! };

/** Grants the pre-vote of a voter of three, and returns whether it then asks for votes. */
function becomesCandidate(voter: Scenario): boolean {
  voter.advance(4);
  voter.answerVote(2, { voteGranted: true });
  return voter.sent().some((call) => call.startsWith("vote"));
}

test("a voter remembers its vote after it has followed the winner and restarted", () => {
  const voter = new Scenario();
  voter.askVote();
  voter.announce(2, 3);
  voter.restart();
  expect(voter.elections.load()).toMatchObject({ leaderEpoch: 3, leaderId: 2, votedId: 2 });
});

test("a candidate that has lost its election follows the winner after a restart", () => {
  const voter = follower({ stored: VOTED_FOR_SELF });
  voter.restart();
  expect(voter.sent()).toEqual(["fetch from 3 at 5"]);
});

test("a candidate that has been removed from the voters only fetches after a restart", () => {
  const removed = new Scenario({ id: 4, stored: { votedId: 4, votedDirectoryId: DIRECTORY[4]! } });
  removed.advance(20);
  expect(removed.sent()).toEqual([expect.stringMatching(/^fetch from/)]);
});

test("a restarted leader serves no fetch of its epoch, and moves on after the election timeout", () => {
  const former = new Scenario({ stored: { leaderId: 1, ...VOTED_FOR_SELF } });
  expect(former.fetch(2, 5)?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  expect(former.msUntil("pre-vote to 2 in epoch 3")).toBeGreaterThanOrEqual(1000);
});

test("a restarted leader that is no longer a voter asks for no votes", () => {
  const former = new Scenario({ id: 4, stored: { leaderId: 4 } });
  expect(former.msUntil("pre-vote")).toBe(Number.POSITIVE_INFINITY);
});

test("a voter whose log is newer than its stored leadership continues in the epoch of the log", () => {
  const voter = new Scenario({ stored: { leaderId: 1, leaderEpoch: 1 } });
  expect(voter.msUntil("pre-vote to 2 in epoch 2")).toBeLessThanOrEqual(4);
});

test("a voter neither votes nor becomes a candidate until all others have reported their logs", () => {
  const voter = new Scenario(WAITING);
  voter.report(2);
  expect([voter.grantsPreVote(), becomesCandidate(voter)]).toEqual([false, false]);
  expect(voter.replica.withholdReason).toBe("start-wait");
  voter.report(3);
  expect(voter.sent()).toEqual(["vote to 2 in epoch 3", "vote to 3 in epoch 3"]);
});

test("a voter supports only a log that is as long as the longest reported one", () => {
  const voter = new Scenario(WAITING);
  voter.report(2, LONGER);
  voter.report(3);
  expect(becomesCandidate(voter)).toBe(false);
  expect(voter.replica.withholdReason).toBe("longer-log-reported");
  const votes = [6n, 7n].map((lastOffset) => voter.grantsVote({ lastOffset }));
  expect(votes).toEqual([false, true]);
});

test("a voter that has seen failed elections keeps that limit for as long as an election can take", () => {
  const voter = new Scenario({ ...WAITING, stored: { leaderEpoch: 6 } });
  voter.report(2, LONGER);
  voter.report(3);
  voter.advance(10_999);
  expect(voter.grantsPreVote()).toBe(false);
  voter.advance(1);
  expect(voter.grantsPreVote()).toBe(true);
});

test("a voter that waits for reports still looks for a leader after the election timeout", () => {
  const voter = new Scenario(WAITING);
  voter.askVote();
  expect(voter.msUntil("pre-vote to 2 in epoch 3")).toBeLessThan(2000);
});

test("the reported logs no longer limit the vote of a voter that has led since", () => {
  const voter = new Scenario(WAITING);
  for (const id of [2, 3]) voter.report(id);
  voter.lead();
  voter.announce(2, 4);
  voter.answerFetch({ divergingEpoch: { epoch: 1, endOffset: 3n } });
  expect(voter.grantsVote({ replicaEpoch: 5, lastOffsetEpoch: 1, lastOffset: 3n })).toBe(true);
});

test("only the first report of each voter limits the vote", () => {
  const voter = new Scenario(WAITING);
  for (const id of [2, 3]) voter.report(id);
  for (const id of [2, 4]) voter.report(id, { ...LONGER, epoch: 9 });
  expect(voter.grantsVote()).toBe(true);
});

test("a voter enters the epoch that a follower reports, but follows nobody on its word", () => {
  const voter = new Scenario({ ...WAITING, id: 3 });
  voter.report(2, { epoch: 4 });
  expect([voter.replica.epoch, voter.replica.leaderId]).toEqual([4, -1]);
});

test("a voter grants pre-votes in a reported epoch, in which it casts no vote", () => {
  const voter = new Scenario(WAITING);
  voter.report(2, { epoch: 3 });
  voter.report(3, { epoch: 2 });
  expect([voter.grantsPreVote(), voter.grantsVote()]).toEqual([true, false]);
});

test.each([
  [-1n, false],
  [7n, false],
  [5n, true],
])(
  "a follower stops waiting for reports once it has all committed records: high watermark %i",
  (highWatermark, isGranted) => {
    const voter = follower({ ...WAITING, voters: 5 });
    for (const id of [2, 3, 4]) voter.report(id);
    voter.answerFetch({ highWatermark });
    expect(voter.grantsVote()).toBe(isGranted);
  },
);

test("the epoch of an Apache follower lets a voter fetch, but it votes only after that voter's log is known", () => {
  const voter = follower({ ...WAITING, isApache: (id) => id === 2 });
  voter.report(3, { isLeader: true });
  voter.report(2, { isLogUnknown: true });
  expect(voter.sent()).toEqual(["fetch from 3 at 5"]);
  expect(voter.grantsVote({ replicaId: 3 })).toBe(false);
  expect(voter.grantsVote({ replicaId: 2, replicaEpoch: 4 })).toBe(true);
});

test("the request of an Apache candidate counts as its report, unless it comes from another disk", () => {
  const voter = new Scenario({ ...WAITING, isApache: (id) => id === 2 });
  voter.report(3);
  voter.askVote({ replicaDirectoryId: DIRECTORY[4]! });
  expect(voter.grantsPreVote({ replicaId: 3 })).toBe(false);
  expect(voter.grantsVote({ replicaEpoch: 4, lastOffset: 7n })).toBe(false);
  const votes = [6n, 7n].map((lastOffset) => voter.grantsPreVote({ replicaId: 3, lastOffset }));
  expect(votes).toEqual([false, true]);
});

test("the request of a Quorate candidate does not count as its report", () => {
  const voter = new Scenario(WAITING);
  voter.report(3);
  expect(voter.grantsPreVote()).toBe(false);
});

test("a voter that has discarded its log votes as if it still had it, through new epochs and restarts", () => {
  const voter = prospective({ epochs: [], stored: { floor: { epoch: 2, endOffset: 5 } } });
  expect(becomesCandidate(voter)).toBe(false);
  expect(voter.replica.withholdReason).toBe("records-missing");
  expect(voter.grantsVote({ lastOffset: 4n })).toBe(false);
  voter.restart();
  expect([voter.grantsVote({ lastOffset: 4n }), voter.grantsVote()]).toEqual([false, true]);
  expect(voter.replica.logEnd).toEqual({ epoch: 2, endOffset: 5 });
});

test("a voter that has discarded its log is repaired when it has fetched as much again", () => {
  const voter = follower({ epochs: [], stored: { floor: { epoch: 2, endOffset: 2 } } });
  voter.answerFetch({ records: records(0, 2) });
  expect(voter.replica.isRefetching).toBe(true);
  voter.answerFetch({ records: records(1, 2) });
  expect(voter.replica.isRefetching).toBe(false);
  // The records were not committed, so they no longer limit the vote once they are truncated.
  voter.answerFetch({ divergingEpoch: { epoch: 2, endOffset: 1n } });
  voter.restart();
  expect(voter.grantsVote({ lastOffset: 1n })).toBe(true);
});

test("a batch that cannot be applied does not count towards the repair of a log", () => {
  const log = Object.assign(new ApplyingLog(), { badOffset: 1 });
  const voter = follower({ log, epochs: [], stored: { floor: { epoch: 2, endOffset: 2 } } });
  voter.answerFetch({ records: records(0, 2, 2) });
  expect(voter.grantsVote({ lastOffset: 1n })).toBe(false);
});

test("a voter that seems to be alone does not lead while it lacks its discarded log", () => {
  const stored = { leaderId: 1, ...VOTED_FOR_SELF, floor: { epoch: 2, endOffset: 5 } };
  const voter = new Scenario({ voters: 1, epochs: [], stored });
  voter.advance(20_000);
  expect(voter.confirmedLeaderId()).toBe(-1);
});

const WRONG_CLOCK = { timeMs: (nowMs: number) => nowMs, canCampaign: () => false };

test.each<[string, () => Setup]>([
  ["apply-failed", () => ({ log: Object.assign(new ApplyingLog(), { badOffset: 4 }) })],
  ["quorum-replaced", () => ({ isReplaced: () => true })],
  ["clock-skewed", () => ({ clock: WRONG_CLOCK })],
])("with the reason %s a voter does not become a candidate, but votes for others", (why, setup) => {
  const voter = new Scenario(setup());
  expect([becomesCandidate(voter), voter.replica.withholdReason]).toEqual([false, why]);
  expect([voter.grantsPreVote(), voter.grantsVote()]).toEqual([true, true]);
});

test("a candidate finishes its election even if its clock or its quorum comes into doubt", () => {
  let isInDoubt = false;
  const clock = { ...WRONG_CLOCK, canCampaign: () => !isInDoubt };
  const voter = candidate({ clock, isReplaced: () => isInDoubt });
  isInDoubt = true;
  voter.answerVote(2, { voteGranted: true });
  expect(voter.confirmedLeaderId()).toBe(1);
});

/** The only voter in its log, which ends at 1 in epoch 1. It listens for others for 2.5 s. */
function soleVoter(setup: Setup = {}): Scenario {
  const log = new MemoryLog();
  log.append(votersBatch(votersOf(1)));
  return new Scenario({ voters: 1, log, epochs: [], soleStartWaitMs: 2500, ...setup });
}

function fetchAs(voter: Scenario, replicaEpoch: bigint, offset: number): void {
  const request = fetchRequest({ id: 2, epoch: 2, offset, lastEpoch: 1 });
  voter.request("fetch", 18, { ...request, replicaState: { replicaId: 2, replicaEpoch } });
}

const OLD_LOG = { lastOffsetEpoch: 1, replicaEpoch: 2, preVote: true };

test.each<[string, (voter: Scenario) => unknown]>([
  ["nothing", () => {}],
  ["a candidate with an equal log", (voter) => voter.askVote({ ...OLD_LOG, lastOffset: 1n })],
  ["a request for another voter", (voter) => voter.askVote(OLD_LOG, { voterId: 3 })],
  ["a broker with a longer log", (voter) => fetchAs(voter, -1n, 5)],
])("a sole voter leads after its wait if it has heard %s", (_, hear) => {
  const voter = soleVoter();
  hear(voter);
  voter.advance(2499);
  expect(voter.confirmedLeaderId()).toBe(-1);
  voter.advance(1);
  expect(voter.replica.isLeader).toBe(true);
});

test.each<[string, (voter: Scenario) => unknown]>([
  ["a candidate with a longer log", (voter) => voter.askVote(OLD_LOG)],
  ["a controller that fetches with a longer log", (voter) => fetchAs(voter, 0n, 5)],
])("a sole voter knows that its disk is an old copy when it hears %s", (_, hear) => {
  const voter = soleVoter();
  hear(voter);
  voter.advance(2499);
  voter.nowMs += 1;
  expect([voter.confirmedLeaderId(), voter.replica.isOvertaken]).toEqual([-1, true]);
  expect(voter.grantsVote()).toBe(false);
});

test("a sole voter knows that its disk is an old copy when another leader announces itself", () => {
  const voter = soleVoter();
  voter.announce(2, 5);
  expect(voter.replica.isOvertaken).toBe(true);
  expect(follower().replica.isOvertaken).toBe(false);
});

test("a voter that only seems to be alone while it fetches its discarded log again still votes", () => {
  const voter = soleVoter({ stored: { floor: { epoch: 2, endOffset: 5 } } });
  expect([voter.grantsVote(), voter.replica.isOvertaken]).toEqual([true, false]);
});
