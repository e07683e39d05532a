/** Which fetches count for a commit, and what the leader sends in response. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { METADATA_TOPIC_ID } from "../../../../src/base/uuid.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import { DIRECTORY, type FetchFields, fetchRequest, votersOf } from "../lone-replica.ts";
import { follower, leader, newLeader, Scenario } from "./scenario.ts";

const BROKER = 100;

/** The high watermark that a broker is told. */
function committed(scenario: Scenario): number {
  return Number(scenario.fetch(BROKER, 1, { lastEpoch: 1, maxWaitMs: 0 })?.highWatermark);
}

test("a record is committed when three of five voters have it", () => {
  const leading = leader({ voters: 5 });
  for (let appended = 0; appended < 2; appended++) leading.append();
  const steps = [
    [2, 10],
    [3, 9],
    [4, 10],
  ] as const;
  const commits = steps.map(([id, offset]) => {
    leading.fetch(id, offset);
    return committed(leading);
  });
  expect(commits).toEqual([8, 9, 10]);
});

test("records of an earlier epoch are committed only together with one of the leader's own", () => {
  const elected = newLeader();
  for (const id of [2, 3]) elected.fetch(id, 5, { lastEpoch: 2 });
  expect([committed(elected), elected.replica.highWatermark]).toEqual([-1, -1]);
  elected.fetch(2, 8);
  expect(committed(elected)).toBe(8);
});

test("a sole voter commits each record as it appends it", () => {
  const sole = new Scenario({ voters: 1 });
  sole.append();
  expect(committed(sole)).toBe(9);
});

test.each<[string, number, number, Partial<FetchFields>]>([
  ["a broker", BROKER, 9, {}],
  ["a replica without an ID", -1, 9, {}],
  ["a voter's ID on another disk", 2, 9, { directoryId: DIRECTORY[4]! }],
  ["a voter in a later epoch", 2, 9, { epoch: 4, lastEpoch: 3 }],
  ["a voter with other records at those offsets", 2, 9, { lastEpoch: 2 }],
  ["a voter whose log is longer than the leader's", 2, 10, {}],
])("the fetch of %s commits nothing", (_, id, offset, fields) => {
  const leading = leader();
  leading.append();
  leading.fetch(id, offset, fields);
  leading.fetch(3, 8);
  expect(committed(leading)).toBe(8);
});

test.each([
  ["an older epoch", 2, ErrorCode.FENCED_LEADER_EPOCH],
  ["a newer epoch", 4, ErrorCode.UNKNOWN_LEADER_EPOCH],
])("a voter that fetches in %s gets no records, but the leader", (_, epoch, errorCode) => {
  expect(leader().fetch(2, 3, { epoch, lastEpoch: 1 })).toMatchObject({
    errorCode,
    offsets: [],
    highWatermark: -1n,
    currentLeader: { leaderId: 1, leaderEpoch: 3 },
  });
});

test("a follower serves no records, and names its leader at once", () => {
  expect(follower().fetch(BROKER, 3, { lastEpoch: 1 })).toMatchObject({
    errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    offsets: [],
    currentLeader: { leaderId: 3, leaderEpoch: 2 },
  });
});

test.each([
  ["a negative offset", -1, {}],
  ["a negative last epoch", 8, { lastEpoch: -1 }],
  ["a last epoch after its current one", 8, { lastEpoch: 4 }],
  ["a negative wait", 8, { maxWaitMs: -1 }],
])("a fetch with %s is invalid", (_, offset, fields) => {
  expect(leader().fetch(2, offset, fields)?.errorCode).toBe(ErrorCode.INVALID_REQUEST);
});

test.each([
  ["another topic", DIRECTORY[1]!, 0],
  ["another partition", METADATA_TOPIC_ID, 1],
])("a fetch of %s is invalid", (_, topicId, partition) => {
  const topics = [{ topicId, partitions: [{ partition }] }];
  expect(leader().request("fetch", 18, { topics })?.errorCode).toBe(ErrorCode.INVALID_REQUEST);
});

test.each([
  [13, { replicaId: 2, replicaState: {} }],
  [15, {}],
])("a voter of a static quorum acknowledges records with Fetch version %i", (version, sender) => {
  const bootstrapVoters = follower().voters.map((one) => ({ ...one, directoryId: DIRECTORY[0]! }));
  const elected = newLeader({ bootstrapVoters });
  const request = fetchRequest({ id: 2, epoch: 3, offset: 6, directoryId: DIRECTORY[0]! });
  elected.request("fetch", version, { ...request, ...sender, clusterId: null });
  expect(committed(elected)).toBe(6);
});

test.each([
  ["goes beyond the end of its epoch", 4, 1, { epoch: 1, endOffset: 3n }],
  ["ends in an epoch that the leader lacks", 2, 2, { epoch: 1, endOffset: 3n }],
])("a log that %s gets the divergence and no records", (_, offset, lastEpoch, divergingEpoch) => {
  const leading = leader({ epochs: [1, 1, 1] });
  expect(leading.fetch(2, offset, { lastEpoch })).toMatchObject({ divergingEpoch, offsets: [] });
});

test("an empty log never diverges", () => {
  const response = newLeader({ epochs: [1, 1, 1] }).fetch(2, 0, { lastEpoch: 2 });
  expect(response?.offsets).toEqual([0, 1, 2, 3]);
});

test.each([
  ["a voter", 2, [4, 5, 8]],
  ["a broker", BROKER, [4, 5]],
  ["a replica without an ID", -1, [4, 5]],
])("only voters get uncommitted records: %s fetches", (_, id, offsets) => {
  const leading = leader();
  leading.append();
  expect(leading.fetch(id, 4, { lastEpoch: 2, maxWaitMs: 0 })?.offsets).toEqual(offsets);
});

test("a response has no more bytes than the fetch allows, but at least one batch", () => {
  const leading = newLeader();
  const request = fetchRequest({ id: 2, epoch: 3, offset: 1, lastEpoch: 1 });
  leading.request("fetch", 18, { ...request, maxBytes: 1 });
  expect(leading.fetched()?.offsets).toEqual([1]);
});

test("a fetch waits at most for the fetch timeout", () => {
  const sole = new Scenario({ voters: 1 });
  sole.fetch(BROKER, 8, { maxWaitMs: 60_000, highWatermark: 8 });
  sole.advance(1999);
  expect(sole.fetched()).toBeNull();
  sole.advance(1);
  expect(sole.fetched()).toMatchObject({ errorCode: 0, offsets: [] });
});

test("a broker gets a high watermark that it lacks at once, and only once if its fetch does not report it", () => {
  const leading = leader();
  expect(leading.fetch(BROKER, 8)?.highWatermark).toBe(8n);
  expect(leading.fetch(BROKER, 8)).toBeNull();
  expect(leading.fetch(BROKER, 8, { highWatermark: 5 })?.highWatermark).toBe(8n);
  expect(leading.fetch(BROKER + 1, 8, { highWatermark: 8 })).toBeNull();
});

test("a leader that hands over answers only its successor with NOT_LEADER_OR_FOLLOWER", () => {
  const resigned = leader();
  resigned.act((replica) => replica.resign(resigned.nowMs, 3));
  const errorCodes = [2, 3, BROKER].map((id) => {
    resigned.fetch(id, 8);
    resigned.advance(50);
    return resigned.fetched()?.errorCode;
  });
  const { BROKER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER } = ErrorCode;
  expect(errorCodes).toEqual([
    BROKER_NOT_AVAILABLE,
    NOT_LEADER_OR_FOLLOWER,
    NOT_LEADER_OR_FOLLOWER,
  ]);
});

test("a voter with the ID 0 counts like any other", () => {
  const [one, two] = votersOf(2);
  const elected = newLeader({ bootstrapVoters: [one!, { ...two!, id: 0 }] });
  elected.fetch(0, 8, { directoryId: DIRECTORY[2]! });
  elected.advance(20);
  expect(elected.fetched()?.highWatermark).toBe(8n);
});

test("a new set of voters reaches no follower before the leader has stored it", () => {
  let storedEndOffset = 8;
  const log = Object.defineProperty(new MemoryLog(), "storedEndOffset", {
    get: () => storedEndOffset,
  });
  const leading = leader({ log });
  const [, , voter] = leading.voters;
  leading.act((replica) => replica.changeVoters({ kind: "remove", voter: voter! }, leading.nowMs));
  leading.append();
  const sendsEarly = [8, 9].map((endOffset) => {
    storedEndOffset = endOffset;
    expect(leading.fetch(2, 8)?.offsets).toEqual([8, 9]);
    return leading.sentBeforeWrite.has(leading.lastToken);
  });
  expect(sendsEarly).toEqual([false, true]);
});

test("a broker from a higher epoch is answered after 50 ms, so that it cannot retry in a busy loop", () => {
  const leading = leader();
  expect(leading.fetch(BROKER, 8, { epoch: 4 })).toBeNull();
  leading.advance(50);
  expect(leading.fetched()?.errorCode).toBe(ErrorCode.UNKNOWN_LEADER_EPOCH);
});

test("a replica without an ID does not hold back the cleaning of the log", () => {
  const leading = leader();
  leading.fetch(-1, 1, { lastEpoch: 1 });
  leading.fetch(BROKER, 3, { lastEpoch: 1 });
  expect(leading.replica.lowestObserverOffset(0)).toBe(3);
});
