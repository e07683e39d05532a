/** When a voter grants a vote or a pre-vote, and what its response tells the candidate. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { DIRECTORY, voteRequest } from "../lone-replica.ts";
import { candidate, follower, leader, prospective, Scenario } from "./scenario.ts";

test("a request from an older epoch is fenced, and does not use up the vote of the current one", () => {
  const voter = new Scenario({ stored: { leaderEpoch: 4 } });
  const fenced = { errorCode: ErrorCode.FENCED_LEADER_EPOCH, leaderEpoch: 4, voteGranted: false };
  expect(voter.askVote({ replicaEpoch: 3 })).toMatchObject(fenced);
  expect(voter.askVote({ replicaEpoch: 3, preVote: true })).toMatchObject(fenced);
  expect(voter.grantsVote({ replicaId: 3, replicaEpoch: 4 })).toBe(true);
});

test.each([2, 3])(
  "a late copy of a granted request is refused once the voter follows replica %i",
  (leaderId) => {
    const voter = new Scenario();
    expect(voter.grantsVote()).toBe(true);
    voter.announce(leaderId, 3);
    expect(voter.askVote()).toMatchObject({ errorCode: 0, leaderId, voteGranted: false });
    expect(voter.confirmedLeaderId()).toBe(leaderId);
  },
);

test("a voter that has lost its leader casts no vote in that leader's epoch", () => {
  const voter = follower({ stored: { leaderEpoch: 3 } });
  voter.fail(voter.lastCall("fetch"));
  expect([voter.grantsPreVote(), voter.grantsVote()]).toEqual([true, false]);
});

test("a candidate has used its vote, but still grants pre-votes", () => {
  const voter = candidate();
  expect([voter.grantsVote(), voter.grantsPreVote()]).toEqual([false, true]);
});

test("a leader refuses pre-votes, and names itself until it resigns", () => {
  const voter = leader();
  const request = { lastOffset: 8n, lastOffsetEpoch: 3, preVote: true };
  expect(voter.askVote(request)).toMatchObject({ leaderId: 1, voteGranted: false });
  voter.act((replica) => replica.resign(voter.nowMs));
  expect(voter.askVote(request)).toMatchObject({ leaderId: -1, voteGranted: true });
});

test("a voter that grants a vote gives up its own election, and waits for the result", () => {
  const voter = prospective({ stored: { leaderEpoch: 3 } });
  expect(voter.grantsVote()).toBe(true);
  voter.answerVote(3, { voteGranted: true });
  expect(voter.sent()).toEqual([]);
  const waitMs = voter.msUntil("pre-vote to 2 in epoch 3");
  expect(waitMs).toBeGreaterThanOrEqual(1000);
  expect(waitMs).toBeLessThan(2000);
});

test("a replica that has not learned that it is a voter still votes, and keeps looking for the leader", () => {
  const observer = new Scenario({ id: 4 });
  expect(observer.grantsVote()).toBe(true);
  expect(observer.msUntil("fetch from")).toBe(20);
});

test("a vote outlasts the election timeout, and ends with its epoch", () => {
  const voter = new Scenario();
  voter.askVote();
  voter.msUntil("pre-vote");
  expect(voter.grantsVote({ replicaId: 3 })).toBe(false);
  expect(voter.grantsVote({ replicaId: 3, replicaEpoch: 4 })).toBe(true);
});

test("voters of a static quorum, which have no directory IDs, get one vote between them", () => {
  const voter = new Scenario();
  const votes = [2, 3].map((replicaId) =>
    voter.grantsVote({ replicaId, replicaDirectoryId: DIRECTORY[0]! }),
  );
  expect(votes).toEqual([true, false]);
});

test.each([
  ["a negative replica ID", { replicaId: -1, replicaDirectoryId: DIRECTORY[2]! }],
  ["a negative log end", { lastOffset: -1n }],
  ["a negative last epoch", { lastOffsetEpoch: -1 }],
  ["records of the epoch that it wants to lead", { lastOffsetEpoch: 3 }],
  ["records of a future epoch in a pre-vote", { lastOffsetEpoch: 4, preVote: true }],
  ["an epoch that is more than 10,000 ahead", { replicaEpoch: 10_003 }],
])("a candidate with %s is refused, and its epoch is ignored", (_, fields) => {
  expect(new Scenario().askVote(fields)).toMatchObject({
    errorCode: ErrorCode.INVALID_REQUEST,
    leaderEpoch: 2,
    voteGranted: false,
  });
});

test.each([
  ["comes from replica 0", { replicaId: 0 }, {}],
  ["is 10,000 epochs ahead", { replicaEpoch: 10_002 }, {}],
  ["has no cluster ID", {}, { clusterId: null }],
  ["names this voter", { voterDirectoryId: DIRECTORY[1]! }, { voterId: 1 }],
])("a request that %s gets the vote", (_, fields, request) => {
  expect(new Scenario().askVote(fields, request).voteGranted).toBe(true);
});

test("a refusal tells the candidate where the leader is, from version 1 on", () => {
  const request = voteRequest({ replicaId: 2, replicaEpoch: 2 });
  const endpoints = [0, 1].map((version) => follower().request("vote", version, request));
  expect(endpoints.map((response) => response?.nodeEndpoints)).toEqual([
    [],
    [{ nodeId: 3, host: "127.0.0.1", port: 29093 }],
  ]);
});

test("a follower that refuses a pre-vote checks its leader, and grants the next one if it is silent", () => {
  const voter = follower();
  voter.answerFetch();
  voter.advance(100);
  expect(voter.grantsPreVote()).toBe(false);
  expect(voter.takeConfirmLeaderCalls().map(({ to }) => to)).toEqual([3]);
  voter.advance(150);
  expect(voter.grantsPreVote()).toBe(true);
});

const APACHE = { isApache: (id: number) => id === 2 };

test("an Apache candidate gets a vote by the same rules", () => {
  const voter = prospective(APACHE);
  expect([voter.grantsVote(), voter.grantsVote({ replicaId: 3 })]).toEqual([true, false]);
  expect(voter.sent()).toEqual([]);
});

test("a voter starts an election at once when it refuses an Apache candidate with a short log", () => {
  const voter = prospective(APACHE);
  expect(voter.grantsVote({ lastOffset: 4n })).toBe(false);
  expect(voter.sent()).toEqual(["pre-vote to 2 in epoch 3", "pre-vote to 3 in epoch 3"]);
});

test.each([
  ["the candidate is a Quorate voter", {}, { replicaId: 3 }],
  ["the request is a pre-vote", {}, { preVote: true }],
  ["the replica is an observer", { id: 4 }, {}],
  ["the voter may not be a candidate", { isReplaced: () => true }, {}],
  ["the voter follows a leader", { stored: { leaderEpoch: 3, leaderId: 3 } }, {}],
])("a refused candidate with a short log causes no election if %s", (_, setup, fields) => {
  const voter = new Scenario({ ...APACHE, ...setup });
  voter.sent();
  expect(voter.grantsVote({ lastOffset: 4n, ...fields })).toBe(false);
  expect(voter.sent()).toEqual([]);
});

test("a voter does not compete with the candidate that it has voted for when it refuses an Apache one", () => {
  const voter = prospective(APACHE);
  expect([voter.grantsVote({ replicaId: 3 }), voter.grantsVote()]).toEqual([true, false]);
  expect(voter.sent()).toEqual([]);
});
