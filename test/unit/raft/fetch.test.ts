/** Fetch responses of leaders and of other replicas. */

import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { APIS, type ResponseOf } from "../../../src/protocol/apis.ts";
import { decode, encode } from "../../../src/protocol/codec.ts";
import { readBatch, readBatches } from "../../../src/protocol/record-batch.ts";
import { MAX_BYTES_PER_EVENT } from "../../../src/raft/fetch-response.ts";
import { DEFAULT_TIMING } from "../../../src/raft/timeouts/timing.ts";
import {
  beginEpoch,
  DIRECTORY,
  type FetchFields,
  fetchRequest,
  LoneReplica,
} from "./lone-replica.ts";

const BROKER = 100;
const LEADER_ENDPOINTS = [{ nodeId: 1, host: "127.0.0.1", port: 29091, rack: null }];

/** Replica 1 of 3 leads epoch 1; its LeaderChange batch takes offsets 0 to 2. */
function leading(): LoneReplica {
  const lone = new LoneReplica(1, 3);
  lone.lead();
  expect([lone.replica.epoch, lone.replica.epochStartOffset, lone.log.endOffset]).toEqual([
    1, 0, 3,
  ]);
  return lone;
}

function partitionOf(response: unknown) {
  return (response as ResponseOf<"fetch">).responses[0]!.partitions[0]!;
}

/** A summary of a response; null while the fetch waits. */
function brief(response: unknown) {
  if (response === null) return null;
  const { errorCode, highWatermark, records } = partitionOf(response);
  const batches = [...readBatches(records!)].map(({ baseOffset, lastOffset }) => [
    baseOffset,
    lastOffset,
  ]);
  return { errorCode, highWatermark: Number(highWatermark), batches };
}

function fetch(lone: LoneReplica, version: number, fields: Partial<FetchFields> & { id: number }) {
  return lone.request(
    "fetch",
    version,
    fetchRequest({ epoch: lone.replica.epoch, offset: 0, ...fields }),
  );
}

test("the first batch of a new cluster equals that of Apache Kafka", () => {
  const [line] = readFileSync("test/fixtures/kafka-4.3.1/metadata.log.jsonl", "utf8").split("\n");
  const recorded = JSON.parse(line!);
  const lone = new LoneReplica(3, 3);
  lone.nowMs = 1795426842125;
  lone.restart();
  lone.advance(16);
  for (let round = 0; round < 2; round++) {
    const [call] = lone.takeCalls();
    expect(call!.to).toBe(1);
    lone.nowMs = 1795426842125;
    lone.respond<"vote">(call!, {
      topics: [
        {
          topicName: "__cluster_metadata",
          partitions: [{ leaderId: -1, leaderEpoch: round, voteGranted: true }],
        },
      ],
    });
  }
  expect(Buffer.from(lone.log.read(0, 1, 3)).toString("hex")).toBe(recorded.hex);
});

test("a leader commits nothing before the first record of its epoch (KAFKA-12619)", () => {
  const lone = leading();
  expect(brief(fetch(lone, 18, { id: 2, highWatermark: -1 }))).toEqual({
    errorCode: 0,
    highWatermark: -1,
    batches: [[0, 2]],
  });
  expect(lone.replica.highWatermark).toBe(-1);
  expect(fetch(lone, 17, { id: BROKER, offset: 0 })).toMatchObject({
    nodeEndpoints: LEADER_ENDPOINTS,
  });
  expect(fetch(lone, 17, { id: BROKER, offset: 0 })).toBeNull();
  expect(fetch(lone, 18, { id: 2, offset: 3, highWatermark: -1 })).toBeNull();
  const voter = lone.lastToken;
  expect(lone.replica.highWatermark).toBe(3);
  expect(brief(lone.responseTo("request 3"))).toEqual({
    errorCode: 0,
    highWatermark: 3,
    batches: [[0, 2]],
  });
  lone.advance(20);
  expect(brief(lone.responseTo(voter))).toEqual({ errorCode: 0, highWatermark: 3, batches: [] });
});

test("voters get appended records at once, observers get them when they are committed", () => {
  const lone = leading();
  fetch(lone, 18, { id: 2, offset: 3, highWatermark: -1 });
  expect(fetch(lone, 18, { id: 2, offset: 3, highWatermark: 3 })).toBeNull();
  const voter = lone.lastToken;
  expect(brief(fetch(lone, 17, { id: BROKER, offset: 3 }))).toEqual({
    errorCode: 0,
    highWatermark: 3,
    batches: [],
  });
  expect(fetch(lone, 17, { id: BROKER, offset: 3 })).toBeNull();
  const broker = lone.lastToken;
  lone.append();
  lone.append();
  expect(brief(lone.responseTo(voter))!.batches).toEqual([[3, 3]]);
  expect(lone.responseTo(broker)).toBeNull();
  fetch(lone, 18, { id: 2, offset: 5, highWatermark: 3 });
  expect(lone.replica.highWatermark).toBe(5);
  expect(brief(lone.responseTo(broker))).toEqual({
    errorCode: 0,
    highWatermark: 5,
    batches: [
      [3, 3],
      [4, 4],
    ],
  });
});

test("a voter gets a new high watermark within 20 ms if there are no new records (KAFKA-13959)", () => {
  const lone = leading();
  expect(fetch(lone, 18, { id: 2, offset: 3, highWatermark: 3 })).toBeNull();
  const token = lone.lastToken;
  lone.append();
  expect(brief(lone.responseTo(token))!.batches).toEqual([[3, 3]]);
  expect(fetch(lone, 18, { id: 2, offset: 4, highWatermark: 3 })).toBeNull();
  const waiting = lone.lastToken;
  lone.advance(19);
  expect(lone.responseTo(waiting)).toBeNull();
  lone.advance(1);
  expect(brief(lone.responseTo(waiting))).toEqual({ errorCode: 0, highWatermark: 4, batches: [] });
  expect(fetch(lone, 18, { id: 2, offset: 4, highWatermark: 4 })).toBeNull();
});

test("new records go first to the voter whose fetch arrived first, and within 10 ms to the others", () => {
  const lone = leading();
  const [first, second] = fetchFromBoth(lone);
  lone.append();
  expect(brief(lone.responseTo(first))!.batches).toEqual([[3, 3]]);
  expect(fetch(lone, 18, { id: 3, offset: 4, highWatermark: 3 })).toBeNull();
  const next = lone.lastToken;
  expect(lone.replica.highWatermark).toBe(4);
  lone.advance(9);
  lone.append();
  expect(brief(lone.responseTo(next))!.batches).toEqual([[4, 4]]);
  expect(lone.responseTo(second)).toBeNull();
  lone.advance(1);
  const batches = [
    [3, 3],
    [4, 4],
  ];
  expect(brief(lone.responseTo(second))).toEqual({ errorCode: 0, highWatermark: 4, batches });
});

test("records that are not committed within 10 ms are sent to the other voters", () => {
  const lone = leading();
  const [, second] = fetchFromBoth(lone);
  lone.append();
  lone.advance(9);
  expect(lone.responseTo(second)).toBeNull();
  lone.advance(1);
  expect(brief(lone.responseTo(second))!.batches).toEqual([[3, 3]]);
});

test("a voter that has not acknowledged the last records does not delay those for other voters", () => {
  const lone = leading();
  fetchFromBoth(lone);
  lone.append();
  lone.advance(5);
  expect(fetch(lone, 18, { id: 2, offset: 4, highWatermark: 3 })).toBeNull();
  const alone = lone.lastToken;
  lone.append();
  expect(brief(lone.responseTo(alone))!.batches).toEqual([[4, 4]]);
});

/** Sends fetches of voters 3 and 2, in this order, at the end of the log. Returns their tokens. */
function fetchFromBoth(lone: LoneReplica): [string, string] {
  fetch(lone, 18, { id: 2, offset: 3, highWatermark: 3 });
  lone.act((replica) => replica.cancelRequest(lone.lastToken));
  const tokens = [3, 2].map((id) => {
    expect(fetch(lone, 18, { id, offset: 3, highWatermark: 3 })).toBeNull();
    return lone.lastToken;
  });
  return tokens as [string, string];
}

test("a waiting fetch gets an empty response after its maximum wait time", () => {
  const lone = leading();
  fetch(lone, 18, { id: 2, offset: 3, highWatermark: 3 });
  expect(fetch(lone, 18, { id: 2, offset: 3, highWatermark: 3, maxWaitMs: 300 })).toBeNull();
  lone.advance(299);
  expect(lone.responseTo(lone.lastToken)).toBeNull();
  lone.advance(1);
  expect(brief(lone.responseTo(lone.lastToken))).toEqual({
    errorCode: 0,
    highWatermark: 3,
    batches: [],
  });
  expect(
    brief(fetch(lone, 18, { id: 2, offset: 3, highWatermark: 3, maxWaitMs: 0 }))!.errorCode,
  ).toBe(0);
});

test("a replica with a voter's id and another directory id is an observer (KAFKA-17426)", () => {
  const lone = leading();
  expect(brief(fetch(lone, 17, { id: 2, offset: 3, directoryId: DIRECTORY[3]! }))).toBeNull();
  expect(brief(fetch(lone, 16, { id: 2, offset: 3 }))).toBeNull();
  expect(lone.replica.highWatermark).toBe(-1);
  fetch(lone, 17, { id: 2, offset: 3 });
  expect(lone.replica.highWatermark).toBe(3);
});

test("a voter that has lost its log fetches from the beginning, and the high watermark stays (KAFKA-12181)", () => {
  const lone = leading();
  fetch(lone, 18, { id: 2, offset: 3, highWatermark: 3 });
  expect(brief(fetch(lone, 18, { id: 2, offset: 0, highWatermark: -1 }))).toEqual({
    errorCode: 0,
    highWatermark: 3,
    batches: [[0, 2]],
  });
  expect(lone.replica.highWatermark).toBe(3);
});

test("a fetch from a diverging log gets the diverging epoch", () => {
  const lone = leading();
  const diverging = (offset: number, lastEpoch: number) => {
    const { epoch, endOffset } = partitionOf(
      fetch(lone, 18, { id: 2, offset, lastEpoch }),
    ).divergingEpoch;
    return { epoch, endOffset: Number(endOffset) };
  };
  expect(diverging(9, 1)).toEqual({ epoch: 1, endOffset: 3 });
  expect(diverging(2, 0)).toEqual({ epoch: 0, endOffset: 0 });
  expect(lone.replica.highWatermark).toBe(-1);
});

test("the first fetch of a broker with an empty log gets the leader's endpoints, once per epoch", () => {
  const lone = leading();
  fetch(lone, 18, { id: 2, offset: 3, highWatermark: 3 });
  const first = fetch(lone, 17, { id: BROKER })!;
  expect(partitionOf(first)).toMatchObject({
    errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    currentLeader: { leaderId: 1, leaderEpoch: 1 },
  });
  expect(first.nodeEndpoints).toEqual(LEADER_ENDPOINTS);
  expect(brief(fetch(lone, 17, { id: BROKER }))!.batches).toEqual([[0, 2]]);
  expect(partitionOf(fetch(lone, 17, { id: BROKER + 1 })).errorCode).toBe(
    ErrorCode.NOT_LEADER_OR_FOLLOWER,
  );
});

test("a fetch of a broker with an old epoch gets the current leader at once", () => {
  const lone = leading();
  const response = fetch(lone, 17, { id: BROKER, epoch: 0 });
  expect(partitionOf(response)).toMatchObject({
    errorCode: ErrorCode.FENCED_LEADER_EPOCH,
    currentLeader: { leaderId: 1, leaderEpoch: 1 },
  });
  expect(response!.nodeEndpoints).toEqual(LEADER_ENDPOINTS);
});

test("responses to brokers without a leader are delayed until a leader is known", () => {
  const lone = new LoneReplica(1, 3);
  expect(fetch(lone, 17, { id: BROKER, epoch: 0 })).toBeNull();
  lone.advance(49);
  expect(lone.responseTo(lone.lastToken)).toBeNull();
  lone.advance(1);
  expect(partitionOf(lone.responseTo(lone.lastToken))).toMatchObject({
    errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    currentLeader: { leaderId: -1, leaderEpoch: 0 },
  });
  expect(fetch(lone, 17, { id: BROKER, epoch: 5 })).toBeNull();
  expect(partitionOf(fetch(lone, 18, { id: 2, epoch: 5 })).errorCode).toBe(
    ErrorCode.UNKNOWN_LEADER_EPOCH,
  );
  lone.request("beginQuorumEpoch", 1, beginEpoch(3, 5));
  expect(lone.responseTo("request 2")).toMatchObject({
    nodeEndpoints: [{ nodeId: 3, host: "127.0.0.1", port: 29093 }],
  });
});

test("a broker whose first fetch has waited for an election still gets the leader's endpoints", () => {
  const timing = { ...DEFAULT_TIMING, unknownLeaderWaitMs: 10_000 };
  const lone = new LoneReplica(1, 3, undefined, undefined, { timing });
  expect(fetch(lone, 17, { id: BROKER, epoch: 1 })).toBeNull();
  lone.lead();
  expect(lone.responseTo(lone.lastToken)).toMatchObject({
    responses: [{ partitions: [{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }] }],
    nodeEndpoints: LEADER_ENDPOINTS,
  });
});

test("waiting fetches get a response when the leader resigns, and are dropped when their connection closes", () => {
  const lone = leading();
  fetch(lone, 18, { id: 2, offset: 3, highWatermark: 3 });
  const waiting = [2, 3].map((id) => {
    expect(fetch(lone, 18, { id, offset: 3, highWatermark: 3 })).toBeNull();
    return lone.lastToken;
  });
  lone.act((replica) => replica.cancelRequest(waiting[0]));
  lone.request("beginQuorumEpoch", 1, beginEpoch(2, 4));
  expect(lone.responseTo(waiting[0]!)).toBeNull();
  expect(partitionOf(lone.responseTo(waiting[1]!))).toMatchObject({
    errorCode: ErrorCode.FENCED_LEADER_EPOCH,
    currentLeader: { leaderId: 2, leaderEpoch: 4 },
  });
  lone.advance(1000);
  expect(lone.responseTo(waiting[0]!)).toBeNull();
});

test("a resigned leader responds NOT_LEADER_OR_FOLLOWER to voters at once", () => {
  const lone = leading();
  fetch(lone, 18, { id: 2, offset: 3, highWatermark: 3 });
  fetch(lone, 18, { id: 2, offset: 3, highWatermark: 3 });
  const token = lone.lastToken;
  lone.takeCalls();
  lone.act((replica) => replica.resign(lone.nowMs));
  expect(partitionOf(lone.responseTo(token))).toMatchObject({
    errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    currentLeader: { leaderId: -1, leaderEpoch: 1 },
  });
  const ends = lone.takeCalls();
  expect(ends.map(({ api, to }) => [api, to])).toEqual([
    ["endQuorumEpoch", 2],
    ["endQuorumEpoch", 3],
  ]);
  expect(ends[0]!.body).toMatchObject({
    topics: [
      {
        partitions: [
          {
            leaderId: 1,
            leaderEpoch: 1,
            preferredCandidates: [{ candidateId: 2 }, { candidateId: 3 }],
          },
        ],
      },
    ],
  });
});

test("only invalid fields of a fetch result in INVALID_REQUEST, which stops a broker", async () => {
  const int32 = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 });
  await fc.assert(
    fc.property(
      fc.oneof(int32, fc.constant(1)),
      fc.oneof(fc.integer({ min: -3, max: 12 }), int32),
      fc.oneof(fc.integer({ min: -2, max: 3 }), int32),
      int32,
      fc.integer({ min: -1, max: 600 }),
      fc.constantFrom(15, 17, 18),
      (epoch, offset, lastEpoch, id, maxWaitMs, version) => {
        const lone = leading();
        fetch(lone, version, {
          id,
          epoch,
          offset,
          lastEpoch,
          maxWaitMs,
          directoryId: DIRECTORY[2]!,
        });
        lone.advance(600);
        const { errorCode } = partitionOf(lone.responseTo(lone.lastToken));
        const isInvalid = maxWaitMs < 0 || offset < 0 || lastEpoch < 0 || lastEpoch > epoch;
        expect(errorCode === ErrorCode.INVALID_REQUEST).toBe(isInvalid);
      },
    ),
    { numRuns: 200 },
  );
});

test("FetchSnapshot responds SNAPSHOT_NOT_FOUND with a snapshot id that brokers ignore", () => {
  const lone = leading();
  const ask = (currentLeaderEpoch: number, name = "__cluster_metadata") =>
    lone.request("fetchSnapshot", 1, {
      clusterId: "a-cluster",
      topics: [{ name, partitions: [{ partition: 0, currentLeaderEpoch }] }],
    })!;
  const response = ask(1);
  expect(response.topics[0]!.partitions[0]).toMatchObject({
    errorCode: ErrorCode.SNAPSHOT_NOT_FOUND,
    snapshotId: { endOffset: -1n, epoch: -1 },
    currentLeader: { leaderId: 1, leaderEpoch: 1 },
  });
  expect(response.nodeEndpoints).toEqual([{ nodeId: 1, host: "127.0.0.1", port: 29091 }]);
  expect(ask(0).topics[0]!.partitions[0]!.errorCode).toBe(ErrorCode.FENCED_LEADER_EPOCH);
  expect(ask(2).topics[0]!.partitions[0]!.errorCode).toBe(ErrorCode.UNKNOWN_LEADER_EPOCH);
  expect(ask(1, "x").topics[0]!.partitions[0]!.errorCode).toBe(
    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  );
});

test("a host without room for responses shortens those to brokers, but not those to voters or to a broker with an empty log", () => {
  const lone = leading();
  for (let i = 0; i < 400; i++) lone.append(1);
  const batchCount = (id: number, offset: number) =>
    brief(fetch(lone, 17, { id, offset, maxWaitMs: 0 }))?.batches.length;
  fetch(lone, 17, { id: 2, offset: lone.log.endOffset });
  expect(batchCount(BROKER, 3)).toBe(400);
  lone.observerChunkBytes = 0;
  expect(batchCount(BROKER, 3)).toBe(Math.floor(16_384 / lone.log.read(3, 1, 4).length));
  expect(batchCount(3, 3)).toBe(400);
  // The first response to a broker with an empty log only names the leader.
  expect([batchCount(BROKER, 0), batchCount(BROKER, 0)]).toEqual([0, 401]);
});

test("when brokers have read all that one event may, only other brokers wait for the next event", () => {
  const lone = leading();
  const record = { key: null, value: new Uint8Array(MAX_BYTES_PER_EVENT) };
  lone.act((replica) => replica.append([record], lone.nowMs));
  fetch(lone, 17, { id: 2, offset: 4, maxWaitMs: 0 });
  const { request: schema } = APIS.fetch;
  for (const id of [BROKER, BROKER + 1, 3]) {
    const request = encode(schema, 17, fetchRequest({ id, epoch: 1, offset: 3, maxWaitMs: 0 }));
    lone.replica.onRequest("fetch", 17, decode(schema, 17, request), id, lone.nowMs);
  }
  const answeredIds = () =>
    lone.replica.takeEffects().flatMap((effect) => ("token" in effect ? [effect.token] : []));
  expect([answeredIds(), answeredIds()]).toEqual([[BROKER, 3], [BROKER + 1]]);
});

test("the header of every batch contains the leader's epoch", () => {
  const lone = leading();
  lone.append(9);
  expect(readBatch(lone.log.read(3, 1, 4))).toMatchObject({
    baseOffset: 3,
    leaderEpoch: 1,
    control: false,
  });
});
