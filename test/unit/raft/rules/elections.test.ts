/** How a voter runs its own election, and which responses count for it. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { decodeControlRecord } from "../../../../src/protocol/control-record.ts";
import { readBatch, readRecords } from "../../../../src/protocol/record-batch.ts";
import { MAX_EPOCH } from "../../../../src/raft/transitions.ts";
import { CLUSTER_ID, DIRECTORY, voteResponse } from "../lone-replica.ts";
import { candidate, follower, newLeader, prospective, type Scenario } from "./scenario.ts";

const GRANTED = { voteGranted: true };
const REFUSED = { voteGranted: false };

/** Has lost its connection to leader 3, and asked for pre-votes in epoch 2. */
function cutOffFollower(): Scenario {
  const voter = follower();
  voter.fail(voter.lastCall("fetch"));
  voter.msUntil("pre-vote");
  return voter;
}

test("a vote request names the candidate, the end of its log and the voter", () => {
  expect(candidate().lastCall("vote", 3).body).toMatchObject({
    clusterId: CLUSTER_ID,
    voterId: 3,
    topics: [
      {
        partitions: [
          {
            replicaEpoch: 3,
            replicaId: 1,
            replicaDirectoryId: DIRECTORY[1],
            voterDirectoryId: DIRECTORY[3],
            lastOffsetEpoch: 2,
            lastOffset: 5n,
            preVote: false,
          },
        ],
      },
    ],
  });
});

test("one of five voters needs two pre-votes to enter the next epoch, and two votes to lead it", () => {
  const voter = prospective({ voters: 5 });
  voter.answerVote(2, GRANTED);
  voter.answerVote(3, REFUSED);
  expect(voter.sent()).toEqual([]);
  voter.answerVote(4, GRANTED);
  expect(voter.sent()).toEqual([2, 3, 4, 5].map((id) => `vote to ${id} in epoch 3`));
  voter.answerVote(5, GRANTED);
  voter.answerVote(2, REFUSED);
  expect(voter.sent()).toEqual([]);
  voter.answerVote(3, GRANTED);
  expect(voter.sent()).toEqual([2, 3, 4, 5].map((id) => `beginQuorumEpoch to ${id}`));
  const [first] = readRecords(readBatch(voter.fetch(2, 5, { lastEpoch: 2 })!.records!)!);
  expect(decodeControlRecord(first!).data).toMatchObject({
    leaderId: 1,
    grantingVoters: [{ voterId: 1 }, { voterId: 3 }, { voterId: 5 }],
  });
});

test("a late pre-vote does not count as a vote", () => {
  const voter = prospective();
  const late = voter.lastCall("vote", 3);
  voter.answerVote(2, GRANTED);
  voter.respond<"vote">(late, voteResponse({ leaderEpoch: 2, ...GRANTED }));
  expect(voter.confirmedLeaderId()).toBe(-1);
});

test("a vote that arrives after the election timeout does not count as a pre-vote", () => {
  const voter = candidate();
  const late = voter.lastCall("vote", 2);
  expect(voter.msUntil("pre-vote to 2 in epoch 3")).toBeGreaterThanOrEqual(1000);
  voter.respond<"vote">(late, voteResponse({ leaderEpoch: 3, ...GRANTED }));
  expect(voter.sent()).toEqual([]);
});

const GRANTING = voteResponse({ leaderEpoch: 3, ...GRANTED });

test.each([
  ["an error for the request", { ...GRANTING, errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID }],
  ["no partition", { topics: [] }],
])("a response with %s is no vote, and the voter is asked again", (_, response) => {
  const voter = candidate();
  voter.respond<"vote">(voter.lastCall("vote", 2), response);
  expect(voter.confirmedLeaderId()).toBe(-1);
  expect(voter.msUntil("vote to 2 in epoch 3")).toBeLessThan(200);
});

test("a vote that comes with an error does not count", () => {
  const voter = candidate();
  voter.answerVote(2, { ...GRANTED, errorCode: ErrorCode.INVALID_VOTER_KEY });
  expect(voter.confirmedLeaderId()).toBe(-1);
});

test("a candidate asks again only the voters whose requests have failed", () => {
  const voter = candidate({ voters: 5 });
  voter.answerVote(2, GRANTED);
  voter.fail(voter.lastCall("vote", 3));
  expect(voter.sent()).toEqual([]);
  voter.advance(200);
  expect(voter.sent()).toEqual(["vote to 3 in epoch 3"]);
});

test("a refused candidate waits for the end of the round, and then asks for pre-votes again", () => {
  const voter = candidate();
  voter.answerVote(2, REFUSED);
  expect(voter.sent()).toEqual([]);
  expect(voter.msUntil("pre-vote to 2 in epoch 3")).toBeLessThan(200);
});

test("a candidate that hears of a higher epoch enters it, whatever the response grants", () => {
  const voter = candidate();
  voter.answerVote(2, { leaderEpoch: 7, ...GRANTED });
  expect(voter.sent()).toEqual([]);
  expect(voter.grantsVote({ replicaEpoch: 7 })).toBe(true);
});

test("a candidate follows the leader that a response names, at the address in that response", () => {
  const voter = candidate();
  const nodeEndpoints = [{ nodeId: 4, host: "new-voter", port: 9093 }];
  const response = { ...voteResponse({ leaderEpoch: 3, leaderId: 4 }), nodeEndpoints };
  voter.respond<"vote">(voter.lastCall("vote", 2), response);
  expect(voter.sent()).toEqual(["fetch from 4 at 5"]);
  expect(voter.replica.endpointOf(4)).toMatchObject({ host: "new-voter", port: 9093 });
});

test("a voter returns to its leader when that leader itself refuses the pre-vote", () => {
  const voter = cutOffFollower();
  voter.answerVote(3, { leaderId: 3 });
  expect(voter.sent()).toEqual(["fetch from 3 at 5"]);
  expect(voter.grantsPreVote()).toBe(false);
});

test.each([
  ["another voter names it", 2, { leaderId: 3 }],
  ["another voter names itself", 2, { leaderId: 2 }],
  ["it has resigned", 3, { leaderId: -1 }],
  ["it leads an earlier epoch", 3, { leaderId: 3, leaderEpoch: 1 }],
])("one refused pre-vote does not show that the leader is alive if %s", (_, from, response) => {
  const voter = cutOffFollower();
  voter.answerVote(from, response);
  expect(voter.sent()).toEqual([]);
});

test("a voter returns to its leader when a majority refuses its pre-vote, but would support another voter", () => {
  const voter = cutOffFollower();
  for (const id of [2, 3]) voter.answerVote(id, REFUSED);
  expect(voter.sent()).toEqual(["fetch from 3 at 5"]);
  expect(voter.grantsPreVote()).toBe(true);
});

test("a refusal from an earlier round no longer counts once the voter has been asked again", () => {
  const voter = cutOffFollower();
  voter.answerVote(2, REFUSED);
  voter.msUntil("pre-vote to 2");
  voter.answerVote(3, REFUSED);
  expect(voter.sent()).toEqual([]);
});

test("a voter whose pre-votes get no response tries its leader again after the election timeout", () => {
  const waitMs = cutOffFollower().msUntil("fetch from 3");
  expect(waitMs).toBeGreaterThanOrEqual(996);
  expect(waitMs).toBeLessThan(2000);
});

test("a voter that knows no leader keeps asking for pre-votes, with growing pauses, in the same epoch", () => {
  const voter = prospective();
  const pausesMs = Array.from({ length: 8 }, () => {
    for (const id of [2, 3]) voter.answerVote(id, REFUSED);
    return voter.msUntil("pre-vote to 2 in epoch 2");
  });
  for (const [round, pauseMs] of pausesMs.entries()) {
    const shortestMs = Math.min(20 * 2 ** round, 1000);
    expect(pauseMs).toBeGreaterThanOrEqual(round === 0 ? 16 : shortestMs);
    expect(pauseMs).toBeLessThanOrEqual(2.5 * shortestMs);
  }
});

test.each([
  ["a longer log", { replicaId: 0, lastOffset: 6n }, []],
  ["an equal log and a larger ID", { replicaId: 2 }, []],
  ["an equal log and a smaller ID", { replicaId: 0 }, ["vote to 2 in epoch 3"]],
])("two voters that ask for pre-votes do not both continue: the other has %s", (_, other, next) => {
  const voter = prospective();
  expect(voter.grantsPreVote(other)).toBe(true);
  voter.answerVote(3, GRANTED);
  expect(voter.sent().slice(0, 1)).toEqual(next);
});

test("a voter that has deferred to another one starts from the beginning after a pause", () => {
  const voter = prospective({ voters: 5 });
  voter.answerVote(3, GRANTED);
  voter.grantsPreVote();
  voter.advance(39);
  expect(voter.sent()).toEqual([]);
  voter.advance(61);
  expect(voter.sent()).toEqual([2, 3, 4, 5].map((id) => `pre-vote to ${id} in epoch 2`));
  voter.answerVote(4, GRANTED);
  expect(voter.sent()).toEqual([]);
});

test("a voter that has not asked for pre-votes yet defers to any other voter", () => {
  const voter = prospective();
  voter.grantsPreVote();
  voter.advance(39);
  voter.grantsPreVote({ replicaId: 0 });
  expect(voter.msUntil("pre-vote")).toBeGreaterThanOrEqual(40);
});

test("a voter that has deferred until its election timeout asks once before it returns to its leader", () => {
  const voter = cutOffFollower();
  const sent = Array.from({ length: 67 }, () => {
    voter.grantsPreVote();
    voter.advance(30);
    return voter.sent();
  });
  expect(sent.flat().slice(0, 2)).toEqual(["pre-vote to 2 in epoch 2", "pre-vote to 3 in epoch 2"]);
});

test.each([
  [MAX_EPOCH - 1, [2, 3].map((id) => `vote to ${id} in epoch ${MAX_EPOCH}`)],
  [MAX_EPOCH, []],
])("no candidate goes beyond the last epoch: a pre-vote succeeds in epoch %i", (epoch, sent) => {
  const voter = prospective({ stored: { leaderEpoch: epoch } });
  voter.answerVote(2, GRANTED);
  expect(voter.sent()).toEqual(sent);
});

test.each([
  [MAX_EPOCH, ["fetch from 2 at 5"]],
  [MAX_EPOCH + 1, []],
])("no response leads beyond the last epoch: it names the leader of epoch %i", (epoch, sent) => {
  const voter = prospective();
  voter.answerVote(2, { leaderId: 2, leaderEpoch: epoch });
  expect(voter.sent()).toEqual(sent);
});

test.each([
  ["an Apache voter names a leader", 2, 3, 10_002, 10_002],
  ["an Apache voter names a leader too far ahead", 2, 3, 10_003, 2],
  ["an Apache voter names itself", 2, 2, 10_003, 10_003],
  ["a Quorate voter names a leader", 3, 2, 10_003, 10_003],
])(
  "in a mixed quorum an epoch far ahead must come from its leader or a Quorate voter: %s",
  (_, from, leaderId, leaderEpoch, enteredEpoch) => {
    const voter = prospective({ isApache: (id) => id === 2 });
    voter.answerVote(from, { leaderId, leaderEpoch });
    expect(voter.askVote({ replicaEpoch: 1 }).leaderEpoch).toBe(enteredEpoch);
  },
);

test("a voter that is named as the leader of a higher epoch does not lead or follow itself", () => {
  const voter = prospective();
  voter.answerVote(2, { leaderId: 1, leaderEpoch: 7 });
  expect(voter.askVote({ replicaEpoch: 1 })).toMatchObject({ leaderId: -1, leaderEpoch: 7 });
});

test("a leader that hears of a higher epoch stops leading", () => {
  const replaced = newLeader();
  const response = {
    topicName: "__cluster_metadata",
    partitions: [{ leaderId: 2, leaderEpoch: 4 }],
  };
  replaced.respond<"beginQuorumEpoch">(replaced.lastCall("beginQuorumEpoch"), {
    topics: [response],
  });
  expect(replaced.sent()).toEqual(["fetch from 2 at 8"]);
  expect(replaced.fetch(3, 8, { epoch: 3 })?.errorCode).toBe(ErrorCode.FENCED_LEADER_EPOCH);
});

test("a voter that has just found its leader grants pre-votes until a fetch succeeds (KIP-996)", () => {
  const voter = prospective();
  voter.answerVote(3, { leaderId: 3 });
  expect(voter.grantsPreVote()).toBe(true);
  voter.answerFetch();
  expect(voter.grantsPreVote()).toBe(false);
});

test("a voter without support returns to a leader with the ID 0", () => {
  const voter = prospective();
  voter.announce(0, 2, { leaderEndpoints: [{ name: "CONTROLLER", host: "zero", port: 9093 }] });
  voter.fail(voter.lastCall("fetch"));
  voter.msUntil("pre-vote");
  for (const id of [2, 3]) voter.answerVote(id, REFUSED);
  expect(voter.sent()).toEqual(["fetch from 0 at 5"]);
});
