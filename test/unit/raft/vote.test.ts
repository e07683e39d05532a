/** Votes and pre-votes, and the stored election after a restart. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { readBatch } from "../../../src/protocol/record-batch.ts";
import {
  beginEpoch,
  DIRECTORY,
  dataBatch,
  fetchResponse,
  LoneReplica,
  voteRequest,
  voteResponse,
} from "./lone-replica.ts";

/** The relevant fields of a response. */
function vote(lone: LoneReplica, fields: Parameters<typeof voteRequest>[0]) {
  const response = lone.request("vote", 2, voteRequest(fields))!;
  const { errorCode, leaderEpoch, voteGranted } = response.topics[0]!.partitions[0]!;
  return { errorCode, leaderEpoch, voteGranted };
}

/** Replica 1 of 3 with the log of epoch 2 up to offset 5, in epoch 2 under leader 3. */
function follower(): LoneReplica {
  const lone = new LoneReplica(1, 3);
  lone.log.append(readBatch(dataBatch(0, 1, 3))!);
  lone.log.append(readBatch(dataBatch(3, 2, 2))!);
  lone.restart();
  lone.request("beginQuorumEpoch", 1, beginEpoch(3, 2));
  return lone;
}

test("a voter votes for one candidate per epoch, also after a restart", () => {
  const lone = follower();
  const two = { replicaId: 2, replicaEpoch: 3, lastOffset: 5n, lastOffsetEpoch: 2 };
  const granted = { errorCode: 0, leaderEpoch: 3, voteGranted: true };
  const refused = { errorCode: 0, leaderEpoch: 3, voteGranted: false };
  expect(vote(lone, two)).toEqual(granted);
  expect(lone.elections.load()).toEqual({
    leaderId: -1,
    leaderEpoch: 3,
    votedId: 2,
    votedDirectoryId: DIRECTORY[2],
    floor: null,
  });
  lone.restart();
  expect(vote(lone, { ...two, replicaId: 3 })).toEqual(refused);
  expect(vote(lone, { ...two, replicaDirectoryId: DIRECTORY[3]! })).toEqual(refused);
  expect(vote(lone, two)).toEqual(granted);
});

test.each([
  ["shorter", 4n, 2, false],
  ["equal", 5n, 2, true],
  ["longer", 9n, 2, true],
  ["long but of an older epoch", 99n, 1, false],
  ["short but of a newer epoch", 1n, 3, true],
])(
  "Vote compares the ends of the logs: a candidate whose log is %s",
  (_, lastOffset, lastOffsetEpoch, voteGranted) => {
    const fields = { replicaId: 2, replicaEpoch: 4, lastOffset, lastOffsetEpoch };
    expect(vote(follower(), fields)).toEqual({ errorCode: 0, leaderEpoch: 4, voteGranted });
    const preVote = vote(follower(), { ...fields, replicaEpoch: 3, preVote: true });
    expect(preVote).toEqual({ errorCode: 0, leaderEpoch: 3, voteGranted });
  },
);

test("a pre-vote does not change the epoch, and is refused while the leader responds", () => {
  const lone = follower();
  const before = lone.elections.load();
  const fields = {
    replicaId: 2,
    replicaEpoch: 2,
    lastOffset: 5n,
    lastOffsetEpoch: 2,
    preVote: true,
  };
  expect(vote(lone, fields).voteGranted).toBe(true);
  const [fetch] = lone.takeCalls().slice(-1);
  lone.respond<"fetch">(fetch!, fetchResponse({ id: 3, epoch: 2 }));
  expect(vote(lone, fields).voteGranted).toBe(false);
  expect(vote(lone, { ...fields, preVote: false, replicaEpoch: 2, lastOffsetEpoch: 1 })).toEqual({
    errorCode: 0,
    leaderEpoch: 2,
    voteGranted: false,
  });
  expect(lone.elections.load()).toEqual(before);
});

test("a vote request for another voter or directory id is refused, but its higher epoch is adopted (KAFKA-17426)", () => {
  const fields = { replicaId: 2, lastOffset: 5n, lastOffsetEpoch: 2 };
  const lone = follower();
  const wrong = { errorCode: ErrorCode.INVALID_VOTER_KEY, voteGranted: false };
  expect(vote(lone, { ...fields, replicaEpoch: 3, voterDirectoryId: DIRECTORY[2]! })).toEqual({
    ...wrong,
    leaderEpoch: 3,
  });
  const request = { ...voteRequest({ ...fields, replicaEpoch: 4 }), voterId: 3 };
  const response = lone.request("vote", 2, request)!;
  expect(response.topics[0]!.partitions[0]).toMatchObject({ ...wrong, leaderEpoch: 4 });
  expect(
    vote(lone, { ...fields, replicaEpoch: 4, voterDirectoryId: DIRECTORY[1]! }).voteGranted,
  ).toBe(true);
});

test("invalid fields of a vote request never throw, and only a higher epoch changes the replica's epoch", async () => {
  const int32 = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 });
  await fc.assert(
    fc.property(
      int32,
      int32,
      int32,
      fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
      fc.boolean(),
      (replicaId, replicaEpoch, lastOffsetEpoch, lastOffset, preVote) => {
        const lone = follower();
        const fields = { replicaId, replicaEpoch, lastOffsetEpoch, lastOffset, preVote };
        const { leaderEpoch, voteGranted } = vote(lone, {
          ...fields,
          replicaDirectoryId: DIRECTORY[2]!,
        });
        expect(leaderEpoch === 2 || leaderEpoch === replicaEpoch).toBe(true);
        if (voteGranted) expect(lastOffsetEpoch >= 2).toBe(true);
        lone.advance(5000);
      },
    ),
    { numRuns: 200 },
  );
});

test("Vote and BeginQuorumEpoch for another topic, partition or cluster are refused (KAFKA-12440)", () => {
  const lone = follower();
  const before = lone.elections.load();
  const topics = [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }];
  const clusterId = "another-cluster";
  const refused = { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
  expect(lone.request("vote", 2, { clusterId, topics })).toMatchObject(refused);
  expect(lone.request("beginQuorumEpoch", 1, { clusterId, topics })).toMatchObject(refused);
  expect(lone.request("endQuorumEpoch", 1, { clusterId, topics })).toMatchObject(refused);
  expect(lone.request("fetch", 17, { clusterId })).toMatchObject(refused);
  expect(lone.request("fetchSnapshot", 1, { clusterId })).toMatchObject(refused);
  const other = [{ topicName: "another", partitions: [{ partitionIndex: 0 }] }];
  const invalid = { errorCode: ErrorCode.INVALID_REQUEST };
  for (const bad of [[], other, [...topics, ...topics]]) {
    expect(lone.request("vote", 2, { topics: bad })).toMatchObject(invalid);
    expect(lone.request("beginQuorumEpoch", 1, { topics: bad })).toMatchObject(invalid);
    expect(lone.request("endQuorumEpoch", 1, { topics: bad })).toMatchObject(invalid);
  }
  expect(lone.request("fetch", 17, { topics: [] })).toMatchObject(invalid);
  expect(lone.elections.load()).toEqual(before);
});

test("a second leader in the same epoch is refused", () => {
  const lone = follower();
  const response = lone.request("beginQuorumEpoch", 1, beginEpoch(2, 2))!;
  expect(response.topics[0]!.partitions[0]).toMatchObject({
    errorCode: ErrorCode.INVALID_REQUEST,
    leaderId: 3,
    leaderEpoch: 2,
  });
  const stale = lone.request("beginQuorumEpoch", 1, beginEpoch(2, 1))!;
  expect(stale.topics[0]!.partitions[0]!.errorCode).toBe(ErrorCode.FENCED_LEADER_EPOCH);
  const self = lone.request("beginQuorumEpoch", 1, beginEpoch(1, 9))!;
  expect(self.topics[0]!.partitions[0]!.errorCode).toBe(ErrorCode.INVALID_REQUEST);
  expect(lone.replica.leaderId).toBe(3);
});

test("a restarted leader is resigned and never leads that epoch again (KAFKA-10527)", () => {
  const lone = new LoneReplica(1, 3);
  lone.lead();
  const { epoch } = lone.replica;
  lone.restart();
  expect([lone.replica.role, lone.replica.epoch, lone.replica.leaderId]).toEqual([
    "resigned",
    epoch,
    -1,
  ]);
  lone.lead();
  expect(lone.replica.epoch).toBeGreaterThan(epoch);
});

test("a restarted candidate continues with its stored vote for itself", () => {
  const stored = {
    leaderId: -1,
    leaderEpoch: 4,
    votedId: 1,
    votedDirectoryId: DIRECTORY[1]!,
    floor: null,
  };
  const lone = new LoneReplica(1, 3, stored);
  expect([lone.replica.role, lone.replica.epoch]).toEqual(["candidate", 4]);
  const [call] = lone.takeCalls();
  lone.respond<"vote">(call!, voteResponse({ leaderEpoch: 4, voteGranted: true }));
  expect([lone.replica.role, lone.replica.epoch]).toEqual(["leader", 4]);
});

test("after a restart the epoch is that of the log if the stored election is older", () => {
  const lone = new LoneReplica(1, 3, {
    leaderId: 2,
    leaderEpoch: 1,
    votedId: -1,
    votedDirectoryId: DIRECTORY[0]!,
    floor: null,
  });
  expect([lone.replica.role, lone.replica.leaderId]).toEqual(["follower", 2]);
  lone.log.append(readBatch(dataBatch(0, 6))!);
  lone.restart();
  expect([lone.replica.epoch, lone.replica.leaderId]).toEqual([6, -1]);
});

test("a sole voter leads at once after every start, in a new epoch", () => {
  const lone = new LoneReplica(1, 1);
  for (const epoch of [1, 2, 3]) {
    expect([lone.replica.role, lone.replica.epoch]).toEqual(["leader", epoch]);
    expect(lone.replica.highWatermark).toBe(lone.log.endOffset);
    lone.restart();
  }
});

test("an observer never becomes a candidate (KAFKA-17067)", () => {
  const lone = new LoneReplica(4, 3);
  for (let i = 0; i < 100; i++) {
    for (const send of lone.takeCalls()) {
      expect(send.api).toBe("fetch");
      lone.fail(send);
    }
    lone.advance(100);
  }
  expect([lone.replica.role, lone.replica.epoch]).toEqual(["unattached", 0]);
});

test("of two simultaneous candidates with equal logs, the one with the larger id continues", () => {
  const position = { replicaEpoch: 0, lastOffset: 0n, lastOffsetEpoch: 0, preVote: true };
  for (const [id, other, winsAfter] of [
    [1, 2, false],
    [2, 1, true],
  ] as const) {
    const lone = new LoneReplica(id, 3);
    lone.advance(16);
    const [call] = lone.takeCalls();
    expect(vote(lone, { ...position, replicaId: other }).voteGranted).toBe(true);
    lone.respond<"vote">(call!, voteResponse({ leaderEpoch: 0, voteGranted: true }));
    expect(lone.replica.role).toBe(winsAfter ? "candidate" : "prospective");
  }
});

test("the first preferred candidate starts an election at once after EndQuorumEpoch, the next ones later", () => {
  const end = (ids: number[]) => ({
    topics: [
      {
        topicName: "__cluster_metadata",
        partitions: [
          {
            leaderId: 3,
            leaderEpoch: 2,
            preferredCandidates: ids.map((candidateId) => ({
              candidateId,
              candidateDirectoryId: DIRECTORY[candidateId]!,
            })),
          },
        ],
      },
    ],
  });
  const first = follower();
  first.request("endQuorumEpoch", 1, end([1, 2]));
  expect(first.replica.role).toBe("prospective");
  const second = follower();
  second.request("endQuorumEpoch", 1, end([2, 1]));
  second.advance(499);
  expect(second.replica.role).toBe("follower");
  second.advance(1);
  expect(second.replica.role).toBe("prospective");
});

test("a lost pre-vote delays the next one by one request timeout, even if leaders without a majority have lengthened the timeouts", () => {
  const lone = new LoneReplica(1, 3);
  for (let resignations = 1; resignations <= 4; resignations++) {
    lone.lead();
    while (lone.replica.isLeader) lone.advance(1000);
  }
  expect(lone.replica.fetchTimeoutMs).toBe(16_000);
  lone.takeCalls();
  lone.advance(20_000);
  const timeouts = lone
    .takeCalls()
    .flatMap(({ api, timeoutMs }) => (api === "vote" ? timeoutMs : []));
  expect(timeouts).toEqual([2000, 2000]);
});
