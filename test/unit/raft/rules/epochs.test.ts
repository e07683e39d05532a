/** How a voter handles a leader's announcements: BeginQuorumEpoch and EndQuorumEpoch. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { inMetadataTopic } from "../../../../src/raft/metadata-partition.ts";
import { beginEpoch, DIRECTORY } from "../lone-replica.ts";
import { candidate, endEpoch, follower, leader, prospective, Scenario } from "./scenario.ts";

const { INVALID_REQUEST, FENCED_LEADER_EPOCH } = ErrorCode;

test.each([
  ["from an older epoch", 2, 1, FENCED_LEADER_EPOCH],
  ["from epoch 0", 2, 0, FENCED_LEADER_EPOCH],
  ["from a second leader of the epoch", 2, 2, INVALID_REQUEST],
  ["in the voter's own name", 1, 3, INVALID_REQUEST],
  ["without a leader", -1, 3, INVALID_REQUEST],
  ["with a negative epoch", 2, -1, INVALID_REQUEST],
  ["more than 10,000 epochs ahead", 2, 10_003, INVALID_REQUEST],
])(
  "an announcement %s is refused, and the follower keeps its leader",
  (_, id, epoch, errorCode) => {
    const voter = follower();
    voter.answerFetch();
    voter.sent();
    const refused = { errorCode, leaderId: 3, leaderEpoch: 2 };
    expect(voter.announce(id, epoch)).toMatchObject(refused);
    expect(voter.announceResignation(id, epoch, [1])).toMatchObject(refused);
    expect(voter.sent()).toEqual([]);
    expect(voter.grantsPreVote()).toBe(false);
  },
);

test.each([
  ["a follower", follower, 3, 5],
  ["a voter that asks for pre-votes", prospective, 2, 5],
  ["a candidate", candidate, 3, 5],
  ["a leader", leader, 4, 8],
])("%s follows a new leader, also after a restart", (_, create, leaderEpoch, endOffset) => {
  const voter = create();
  const accepted = { errorCode: 0, leaderId: 2, leaderEpoch };
  expect(voter.announce(2, leaderEpoch)).toMatchObject(accepted);
  expect(voter.sent()).toEqual([`fetch from 2 at ${endOffset}`]);
  voter.restart();
  expect(voter.sent()).toEqual([`fetch from 2 at ${endOffset}`]);
});

test("a leader refuses a second leader of its epoch", () => {
  const refused = { errorCode: INVALID_REQUEST, leaderId: 1, leaderEpoch: 3 };
  expect(leader().announce(2, 3)).toMatchObject(refused);
});

test("replica 0 can be the leader, and its requests need no cluster ID", () => {
  const voter = follower();
  expect(voter.announce(0, 3, { clusterId: null })).toMatchObject({ errorCode: 0, leaderId: 0 });
  const response = voter.request("endQuorumEpoch", 1, { ...endEpoch(0, 3), clusterId: null });
  expect(response?.topics[0]?.partitions[0]).toMatchObject({ errorCode: 0, leaderId: 0 });
});

test("an announcement for another disk is refused, but the replica follows the leader", () => {
  const voter = follower();
  const topics = inMetadataTopic({ leaderId: 2, leaderEpoch: 3, voterDirectoryId: DIRECTORY[4]! });
  expect(voter.announce(2, 3, { topics }).errorCode).toBe(ErrorCode.INVALID_VOTER_KEY);
  expect(voter.sent()).toEqual(["fetch from 2 at 5"]);
});

test("a follower takes the leader's address only from an announcement that it accepts", () => {
  const voter = follower();
  const at = (host: string) => ({ leaderEndpoints: [{ name: "CONTROLLER", host, port: 9093 }] });
  voter.announce(3, 2, at("moved"));
  voter.announce(2, 2, at("impostor"));
  expect(voter.replica.endpointOf(3)?.host).toBe("moved");
});

test("both responses tell the sender where the leader is, from version 1 on", () => {
  const voter = follower();
  const endpoints = [0, 1].flatMap((version) => [
    voter.request("beginQuorumEpoch", version, beginEpoch(2, 1))?.nodeEndpoints,
    voter.request("endQuorumEpoch", version, endEpoch(2, 1))?.nodeEndpoints,
  ]);
  const known = [{ nodeId: 3, host: "127.0.0.1", port: 29093 }];
  expect(endpoints).toEqual([[], [], known, known]);
});

test("a repeated announcement shows that the leader is alive, and causes no second fetch", () => {
  const voter = follower();
  voter.advance(400);
  voter.announce(3, 2);
  voter.advance(400);
  expect([voter.sent(), voter.takeConfirmLeaderCalls()]).toEqual([[], []]);
});

test("a voter gives up its election when its leader announces itself again", () => {
  const voter = follower();
  voter.fail(voter.lastCall("fetch"));
  voter.msUntil("pre-vote");
  voter.announce(3, 2);
  voter.answerVote(2, { voteGranted: true });
  expect(voter.sent()).toEqual(["fetch from 3 at 5"]);
  expect(voter.grantsPreVote()).toBe(false);
});

/** An Apache leader is not checked, so only its resignation ends the wait of the follower. */
const UNCHECKED = { voters: 5, isApache: (id: number) => id === 3 };

test.each([
  [[1, 2, 4, 5], 0],
  [[2, 1, 4, 5], 125],
  [[2, 4, 1, 5], 250],
  [[2, 4, 5, 1], 500],
  [[2, 4], 1000],
])("after a resignation with the successors %j, voter 1 waits %i ms", (successorIds, waitMs) => {
  const voter = follower(UNCHECKED);
  expect(voter.announceResignation(3, 2, successorIds).errorCode).toBe(0);
  expect(voter.msUntil("pre-vote")).toBe(waitMs);
});

test("a resignation of version 0 lists the successors by their IDs", () => {
  const voter = follower(UNCHECKED);
  const topics = inMetadataTopic({ leaderId: 3, leaderEpoch: 2, preferredSuccessors: [2, 1] });
  voter.request("endQuorumEpoch", 0, { topics });
  expect(voter.msUntil("pre-vote")).toBe(500);
});

test("a follower grants pre-votes as soon as its leader has resigned", () => {
  const voter = follower();
  voter.answerFetch();
  voter.announceResignation(3, 2, [2, 1]);
  expect(voter.grantsPreVote()).toBe(true);
});

test("a voter that has missed an epoch enters it when its leader resigns", () => {
  const voter = follower();
  expect(voter.announceResignation(2, 5, [1])).toMatchObject({ errorCode: 0, leaderEpoch: 5 });
  expect(voter.sent()).toEqual(["pre-vote to 2 in epoch 5", "pre-vote to 3 in epoch 5"]);
});

test.each([
  [
    [1, 2],
    ["pre-vote to 2 in epoch 2", "pre-vote to 3 in epoch 2"],
  ],
  [[2, 1], []],
])("a voter that has deferred its election resumes it only as the first of %j", (ids, sent) => {
  const voter = follower();
  voter.fail(voter.lastCall("fetch"));
  voter.grantsPreVote();
  voter.sent();
  voter.announceResignation(3, 2, ids);
  expect(voter.sent()).toEqual(sent);
});

test("a resignation does not shorten the pause after a refused pre-vote", () => {
  const voter = follower();
  voter.fail(voter.lastCall("fetch"));
  voter.msUntil("pre-vote");
  voter.answerVote(2, { voteGranted: false });
  voter.announceResignation(3, 2, [1, 2]);
  expect(voter.sent()).toEqual([]);
});

test("a leader that has resigned names no leader", () => {
  const resigned = new Scenario({ stored: { leaderId: 1 } });
  expect(resigned.announceResignation(2, 1)).toMatchObject({ leaderId: -1, leaderEpoch: 2 });
});
