/** When a leader may answer a read, and when a follower confirms its leader. */

import { expect, test } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { randomUuid } from "../../../../src/base/uuid.ts";
import { DIRECTORY, votersOf } from "../lone-replica.ts";
import { follower, leader, newLeader, Scenario } from "./scenario.ts";

/** Starts a read. The function returns whether the leader may answer it by now. */
function read(scenario: Scenario): () => boolean {
  const barrier = scenario.act((replica) => replica.requestReadBarrier(scenario.nowMs));
  return () => scenario.replica.completedReadBarrier >= barrier;
}

/** A newer instance of the Durable Object has entered epoch 9 on the same storage. */
function takeOverStorage({ elections }: Scenario): void {
  elections.save({ ...elections.load()!, leaderEpoch: 9 });
}

test("a leader whose storage has been taken over stops instead of answering a confirmed read", () => {
  const stale = leader();
  const mayAnswer = read(stale);
  takeOverStorage(stale);
  expect(() => stale.confirm(stale.takeConfirmLeaderCalls()[0]!)).toThrow("epoch 9 is stored");
  expect(mayAnswer()).toBe(false);
});

test("a sole voter answers reads at once, until its storage is taken over", () => {
  const sole = new Scenario({ voters: 1 });
  expect(read(sole)()).toBe(true);
  takeOverStorage(sole);
  expect(() => read(sole)).toThrow("epoch 9 is stored");
});

test("only a leader can start a read", () => {
  expect(() => read(follower())).toThrow("Cannot create a read barrier as follower");
});

test.each([
  ["no leader", { leaderId: -1 }],
  ["another leader", { leaderId: 3 }],
  ["this leader in an earlier epoch", { leaderEpoch: 2 }],
])("a voter that names %s confirms no read, and the next voter is asked at once", (_, response) => {
  const asking = leader();
  const mayAnswer = read(asking);
  asking.confirm(asking.takeConfirmLeaderCalls()[0]!, response);
  expect(mayAnswer()).toBe(false);
  asking.confirm(asking.takeConfirmLeaderCalls()[0]!);
  expect(mayAnswer()).toBe(true);
});

test("a confirmed read is answered as soon as the new leader has committed in its epoch", () => {
  const asking = newLeader();
  const mayAnswer = read(asking);
  asking.confirm(asking.takeConfirmLeaderCalls()[0]!);
  asking.fetch(2, 5, { lastEpoch: 2 });
  expect(mayAnswer()).toBe(false);
  asking.fetch(2, 8);
  expect(mayAnswer()).toBe(true);
});

test("every read needs a confirmation of its own", () => {
  const asking = leader();
  for (let reads = 0; reads < 3; reads++) {
    const mayAnswer = read(asking);
    asking.fetch(2, 8);
    expect(mayAnswer()).toBe(false);
    asking.confirm(asking.takeConfirmLeaderCalls()[0]!);
    expect(mayAnswer()).toBe(true);
  }
  asking.advance(100);
  expect(asking.takeConfirmLeaderCalls()).toEqual([]);
});

test("a confirmation from the leader's previous epoch does not count in its next one", () => {
  const asking = leader();
  read(asking);
  const [late] = asking.takeConfirmLeaderCalls();
  asking.askVote({ replicaEpoch: 4 });
  asking.lead();
  asking.fetch(2, asking.log.endOffset);
  const mayAnswer = read(asking);
  asking.confirm(late!);
  expect(mayAnswer()).toBe(false);
  for (let calls = 0; calls < 2; calls++) asking.confirm(asking.takeConfirmLeaderCalls()[0]!);
  expect(mayAnswer()).toBe(true);
});

test("a voter that has given up its leader no longer confirms it", () => {
  const voter = follower();
  expect(voter.confirmedLeaderId()).toBe(3);
  voter.fail(voter.lastCall("fetch"));
  expect(voter.confirmedLeaderId()).toBe(-1);
});

test.each([
  ["its leader", { leaderEpoch: 2, leaderId: 3 }, 0],
  ["another replica", { leaderEpoch: 2, leaderId: 2 }, 1],
  ["its leader in an earlier epoch", { leaderEpoch: 1, leaderId: 3 }, 1],
])("a follower takes only its leader's request as a sign of life: %s asks", (_, sender, checks) => {
  const voter = follower();
  voter.advance(400);
  const request = { ...sender, voterDirectoryId: DIRECTORY[1]! };
  voter.act((replica) => replica.confirmLeader(request, voter.nowMs));
  voter.advance(200);
  expect(voter.takeConfirmLeaderCalls()).toHaveLength(checks);
});

test("a read stays confirmed when a new voter raises the majority", () => {
  const asking = leader();
  const mayAnswer = read(asking);
  asking.confirm(asking.takeConfirmLeaderCalls()[0]!);
  asking.fetch(4, 8);
  const voter = votersOf(4)[3]!;
  asking.act((replica) => replica.changeVoters({ kind: "add", voter }, asking.nowMs));
  const mayAnswerNext = read(asking);
  asking.confirm(asking.takeConfirmLeaderCalls()[0]!);
  expect([mayAnswer(), mayAnswerNext()]).toEqual([true, false]);
});

test("the voter that has confirmed the last read is asked for the next one", () => {
  const asking = leader();
  read(asking);
  asking.fail(asking.takeConfirmLeaderCalls()[0]!);
  asking.confirm(asking.takeConfirmLeaderCalls()[0]!);
  asking.advance(100);
  read(asking);
  expect(asking.takeConfirmLeaderCalls().map(({ to }) => to)).toEqual([3]);
});

test("a flood of fetches in a voter's name does not keep that voter from confirming reads", () => {
  const asking = newLeader();
  asking.fetch(2, 8);
  const prng = Prng.fromNumber(1);
  for (let disks = 0; disks < 64; disks++) asking.fetch(3, 8, { directoryId: randomUuid(prng) });
  const mayAnswer = read(asking);
  asking.fail(asking.takeConfirmLeaderCalls()[0]!);
  asking.confirm(asking.takeConfirmLeaderCalls()[0]!);
  expect(mayAnswer()).toBe(true);
});
