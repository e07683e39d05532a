/**
 * After a start, a voter may have lost its last records and votes. The reports of the other voters
 * stand in for them.
 */

import { expect, test } from "vitest";
import type { VoterPosition } from "../../../src/raft/eligibility.ts";
import { NO_ELECTION } from "../../../src/raft/storage/election-store.ts";
import { DIRECTORY, LoneReplica, voteRequest, voteResponse } from "./lone-replica.ts";

const WAIT_MS = 5000;

/** Replica 1, which has stored that it follows replica 2 in epoch 1. */
function restartedFollower(voters = 3): LoneReplica {
  const lone = new LoneReplica(1, voters, { ...NO_ELECTION, leaderId: 2, leaderEpoch: 1 });
  lone.restart(WAIT_MS);
  return lone;
}

function report(lone: LoneReplica, id: number, fields: Partial<VoterPosition> = {}): void {
  const voter = { id, epoch: 1, logEnd: { epoch: 0, endOffset: 0 }, isLeader: false, ...fields };
  lone.act((replica) => replica.onVoterPosition(voter, lone.nowMs));
}

function grantsVote(lone: LoneReplica, replicaId: number, replicaEpoch: number): boolean {
  const response = lone.request("vote", 2, voteRequest({ replicaId, replicaEpoch }));
  return response!.topics[0]!.partitions[0]!.voteGranted;
}

function fetchesFrom(lone: LoneReplica): number[] {
  return lone.takeCalls().flatMap(({ api, to }) => (api === "fetch" ? [to] : []));
}

test("a follower does not support its former leader while a silent voter may lead a later epoch", () => {
  const lone = restartedFollower();
  report(lone, 2, { isLeader: true });
  lone.advance(WAIT_MS - 1);
  const request = { leaderEpoch: 1, leaderId: 2, voterDirectoryId: DIRECTORY[1]! };
  expect(lone.replica.confirmLeader(request, lone.nowMs).leaderId).toBe(-1);
  expect(fetchesFrom(lone)).toEqual([]);
  report(lone, 3, { epoch: 2, isLeader: true });
  expect([lone.replica.epoch, fetchesFrom(lone)]).toEqual([2, [3]]);
});

test("a follower fetches from its leader when the wait ends", () => {
  const lone = restartedFollower();
  lone.advance(WAIT_MS);
  expect([lone.replica.role, fetchesFrom(lone)]).toEqual(["follower", [2]]);
});

test("one of five voters fetches once three others have reported", () => {
  const lone = restartedFollower(5);
  for (const id of [2, 3]) report(lone, id);
  expect(fetchesFrom(lone)).toEqual([]);
  report(lone, 4);
  expect(fetchesFrom(lone)).toEqual([2]);
});

test("a voter casts no vote in an epoch that another voter has reported", () => {
  const lone = restartedFollower();
  report(lone, 2);
  report(lone, 3, { epoch: 2 });
  expect([grantsVote(lone, 2, 2), grantsVote(lone, 2, 3)]).toEqual([false, true]);
});

test("a restarted candidate does not lead an epoch that it may have led before", () => {
  const votedForSelf = { leaderEpoch: 1, votedId: 1, votedDirectoryId: DIRECTORY[1]! };
  const lone = new LoneReplica(1, 3, { ...NO_ELECTION, ...votedForSelf });
  lone.restart(WAIT_MS);
  for (const id of [2, 3]) report(lone, id);
  for (const call of lone.takeCalls()) {
    lone.respond<"vote">(call, voteResponse({ leaderEpoch: 1, voteGranted: true }));
  }
  expect(lone.replica.role).toBe("candidate");
  lone.lead();
  expect([lone.replica.role, lone.replica.epoch]).toEqual(["leader", 2]);
});

const LONGER = { logEnd: { epoch: 1, endOffset: 7 } };

/**
 * Whether the replica votes for a shorter log 1 ms before and at `afterMs`. A vote request changes
 * the epoch, so each gets its own replica.
 */
function votesAround(afterMs: number, prepare: () => LoneReplica): boolean[] {
  return [afterMs - 1, afterMs].map((ms) => {
    const lone = prepare();
    lone.advance(ms);
    return grantsVote(lone, 2, lone.replica.epoch + 1);
  });
}

test("a longer log that is reported at the end of the wait still limits the vote", () => {
  const votes = votesAround(WAIT_MS, () => {
    const lone = restartedFollower();
    report(lone, 2);
    lone.advance(WAIT_MS - 1);
    report(lone, 3, LONGER);
    return lone;
  });
  expect(votes).toEqual([false, true]);
});

test("a longer log limits the vote also if another voter never reports", () => {
  const votes = votesAround(2 * WAIT_MS, () => {
    const lone = restartedFollower(5);
    report(lone, 3, LONGER);
    return lone;
  });
  expect(votes).toEqual([false, true]);
});

test("after failed elections a longer log limits the vote until its voter has had time to stand", () => {
  // The longest election timeout has grown from 2 s to 8 s.
  const votes = votesAround(WAIT_MS + 6000, () => {
    const lone = restartedFollower();
    report(lone, 2, { epoch: 6 });
    report(lone, 3, { epoch: 6, ...LONGER });
    return lone;
  });
  expect(votes).toEqual([false, true]);
});

test("a new epoch does not extend the limit on the vote", () => {
  const votes = votesAround(1000, () => {
    const lone = restartedFollower();
    report(lone, 2);
    report(lone, 3, LONGER);
    lone.advance(WAIT_MS - 1000);
    grantsVote(lone, 2, 2);
    return lone;
  });
  expect(votes).toEqual([false, true]);
});
