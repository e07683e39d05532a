/** What a follower appends, truncates and commits, as its next fetch shows. */

import { expect, test } from "vitest";
import { concatBytes } from "../../../../src/base/concat-bytes.ts";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { METADATA_TOPIC_ID } from "../../../../src/base/uuid.ts";
import { encodeBatch } from "../../../../src/protocol/record-batch.ts";
import { MAX_BATCH_BYTES } from "../../../../src/raft/storage/raft-log.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import { votersBatch } from "../../regress/voters-batch.ts";
import {
  DIRECTORY,
  dataBatch,
  type FetchedInit,
  fetchResponse,
  votersOf,
} from "../lone-replica.ts";
import { ApplyingLog, fetchedPosition, follower, leader, records, Scenario } from "./scenario.ts";

const IN_EPOCH_4 = { stored: { leaderEpoch: 4 } };

/** What the newest fetch acknowledges, and what it reports as committed. */
function position(replica: Scenario) {
  const { fetchOffset, lastFetchedEpoch, highWatermark } = fetchedPosition(
    replica.lastCall("fetch"),
  );
  return { end: Number(fetchOffset), epoch: lastFetchedEpoch, committed: Number(highWatermark) };
}

function diverging(epoch: number, endOffset: number): FetchedInit {
  return { divergingEpoch: { epoch, endOffset: BigInt(endOffset) } };
}

function expectIgnored(voter: Scenario): void {
  expect(voter.msUntil("fetch from 3")).toBe(20);
  expect(position(voter)).toEqual({ end: 5, epoch: 2, committed: -1 });
}

test("a follower acknowledges new records at once, and commits only those that it has", () => {
  const voter = follower(IN_EPOCH_4);
  voter.answerFetch({ records: records(5, 2, 3, 4), highWatermark: 6n });
  expect(position(voter)).toEqual({ end: 8, epoch: 4, committed: 6 });
  voter.answerFetch({ records: null, highWatermark: 20n });
  expect(position(voter)).toEqual({ end: 8, epoch: 4, committed: 8 });
  voter.answerFetch({ highWatermark: 7n });
  expect(position(voter).committed).toBe(8);
});

test("a follower skips the batches that it already has", () => {
  const voter = follower();
  voter.answerFetch({ records: records(3, 2, 2, 2) });
  expect(position(voter).end).toBe(6);
});

const UNREADABLE_CONTROL_BATCH = encodeBatch({
  baseOffset: 5,
  leaderEpoch: 4,
  timestampMs: 0,
  control: true,
  records: [{ key: null, value: new Uint8Array(0) }],
});

test.each<[string, FetchedInit]>([
  ["a gap before the first batch", { records: records(6, 4) }],
  ["a gap between batches", { records: concatBytes([records(5, 4), records(7, 4)]) }],
  ["an epoch before that of the log", { records: records(5, 1) }],
  ["a decreasing epoch", { records: records(5, 4, 3) }],
  ["an epoch after that of the leader", { records: records(5, 4, 5) }],
  ["a wrong checksum", { records: records(5, 4, 4).with(-1, 9) }],
  ["an unreadable control record", { records: UNREADABLE_CONTROL_BATCH }],
  ["an error", { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, records: records(5, 4) }],
  ["another partition", { partitionIndex: 1, records: records(5, 4) }],
  ["an older leader", { currentLeader: { leaderId: 3, leaderEpoch: 3 }, records: records(5, 3) }],
  ["a divergence at the end of the log", diverging(2, 5)],
  ["a divergence at a negative offset", diverging(2, -1)],
])("a response with %s changes nothing, and the fetch is retried", (_, fields) => {
  const voter = follower(IN_EPOCH_4);
  voter.answerFetch({ highWatermark: 5n, ...fields });
  expectIgnored(voter);
});

test("a divergence inside a batch changes nothing, and the fetch is retried", () => {
  const voter = follower(IN_EPOCH_4);
  voter.answerFetch({ records: dataBatch(5, 4, 3) });
  expect(voter.sent()).toEqual(["fetch from 3 at 8"]);
  voter.answerFetch(diverging(4, 6));
  expect(voter.msUntil("fetch from 3")).toBe(20);
  expect(position(voter)).toEqual({ end: 8, epoch: 4, committed: -1 });
});

test("a batch that is too large for the log changes nothing, and the fetch is retried", () => {
  const voter = follower(IN_EPOCH_4);
  const header = { baseOffset: 5, leaderEpoch: 4, timestampMs: 5, control: false };
  const record = { key: null, value: new Uint8Array(MAX_BATCH_BYTES) };
  voter.answerFetch({ records: encodeBatch({ ...header, records: [record] }) });
  expectIgnored(voter);
});

const USABLE = fetchResponse({ id: 3, epoch: 2 }, { records: records(5, 2), highWatermark: 5n });

test.each([
  ["an error for the request", { ...USABLE, errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID }],
  ["another topic", { responses: [{ ...USABLE.responses![0], topicId: DIRECTORY[1]! }] }],
  ["no partition", { responses: [{ topicId: METADATA_TOPIC_ID, partitions: [] }] }],
])("records in a response with %s are ignored", (_, response) => {
  const voter = follower();
  voter.respond<"fetch">(voter.lastCall("fetch"), response);
  expectIgnored(voter);
});

test("a response that names a newer leader is not applied, and the follower asks that leader", () => {
  const voter = follower();
  const currentLeader = { leaderId: 2, leaderEpoch: 3 };
  voter.answerFetch({ currentLeader, records: records(5, 2), highWatermark: 5n });
  expect(voter.sent()).toEqual(["fetch from 2 at 5"]);
  expect(voter.replica.highWatermark).toBe(-1);
});

test("a late response of the previous leader is ignored", () => {
  const voter = follower();
  const late = voter.lastCall("fetch");
  voter.announce(2, 3);
  voter.respond<"fetch">(late, USABLE);
  voter.advance(100);
  expect(voter.sent()).toEqual(["fetch from 2 at 5"]);
});

test.each([
  ["the leader's end of their last common epoch", diverging(1, 2), { end: 2, epoch: 1 }],
  ["its own end of that epoch, if that is earlier", diverging(1, 9), { end: 3, epoch: 1 }],
  ["its previous epoch, if it lacks the leader's", diverging(2, 1), { end: 3, epoch: 1 }],
  ["the beginning, if they have nothing in common", diverging(0, 0), { end: 0, epoch: 0 }],
])("a diverging follower truncates to %s, and commits nothing yet", (_, fields, expected) => {
  const voter = follower({ ...IN_EPOCH_4, epochs: [1, 1, 1, 3, 3] });
  voter.answerFetch({ ...fields, highWatermark: 9n });
  expect(position(voter)).toEqual({ ...expected, committed: -1 });
});

test("a follower truncates down to its high watermark, and stops instead of going below it", () => {
  const voter = follower();
  voter.answerFetch({ highWatermark: 3n });
  voter.answerFetch(diverging(1, 3));
  expect(position(voter).end).toBe(3);
  expect(() => voter.answerFetch(diverging(1, 1))).toThrow(
    expect.objectContaining({
      message: expect.stringContaining("leader 3 lacks the committed offsets 1 to 2"),
      part: "committed-records",
      lostOffsets: { firstOffset: 1, endOffset: 3 },
    }),
  );
  expect(voter.log.endOffset).toBe(3);
});

test("after a restart, a follower still stops instead of truncating committed records", () => {
  const log = new MemoryLog();
  const voter = follower({ log });
  log.onCommit(3);
  voter.restart();
  expect(() => voter.answerFetch(diverging(1, 1))).toThrow("lacks the committed offsets 1 to 2");
  expect(voter.log.endOffset).toBe(5);
});

test.each([
  ["its leader, in whose epoch its log ends", 2, { epoch: 2, isLeader: true }, 5],
  ["its leader, if its log ends in an earlier epoch", 3, { epoch: 3, isLeader: true }, -1],
  ["an earlier leader", 3, { epoch: 2, isLeader: true }, -1],
  ["another follower", 2, { epoch: 2, isLeader: false }, -1],
])(
  "a follower commits only a prefix of its leader's log: a report of %s",
  (_, leaderEpoch, report, committed) => {
    const voter = follower({ stored: { leaderEpoch } });
    voter.report(3, { ...report, highWatermark: 9 });
    voter.answerFetch();
    expect(position(voter).committed).toBe(committed);
  },
);

test("a leader's report without a high watermark commits nothing", () => {
  const voter = follower();
  voter.report(3, { isLeader: true });
  voter.answerFetch();
  expect(position(voter).committed).toBe(-1);
});

test.each([
  ["an anonymous replica starts from its stored high watermark", true, 3, 3],
  ["an anonymous replica without committed records has no high watermark", true, 0, -1],
  ["a voter waits for the leader's high watermark", false, 3, -1],
])("after a restart, %s", (_, isReadReplica, stored, committed) => {
  const log = new MemoryLog();
  const replica = follower({ isReadReplica, log });
  log.onCommit(stored);
  replica.restart();
  expect(position(replica).committed).toBe(committed);
});

test("a follower uses new voters from their append until their truncation", () => {
  const voter = follower();
  voter.answerFetch({ records: votersBatch(votersOf(4), 5, 2).bytes });
  expect(voter.replica.voters()).toHaveLength(4);
  voter.answerFetch(diverging(2, 5));
  expect(voter.replica.voters()).toHaveLength(3);
});

/** A follower that cannot apply a batch at this offset. */
function rejecting(badOffset: number) {
  const log = Object.assign(new ApplyingLog(), { badOffset });
  return { log, voter: follower({ log }) };
}

test("a follower never acknowledges a batch that it cannot apply, and tries to replace the leader", () => {
  const { voter } = rejecting(6);
  voter.answerFetch({ records: records(5, 2, 2, 2) });
  expect(voter.sent()).toEqual(["pre-vote to 2 in epoch 2", "pre-vote to 3 in epoch 2"]);
  const votes = [6n, 7n].map((lastOffset) => voter.grantsPreVote({ replicaId: 0, lastOffset }));
  expect(votes).toEqual([true, false]);
  expect(voter.grantsVote({ replicaEpoch: 4, lastOffsetEpoch: 3, lastOffset: 7n })).toBe(true);
});

test("a follower that has rejected a batch supports other candidates, and retries after a second", () => {
  const { log, voter } = rejecting(5);
  voter.answerFetch({ records: records(5, 2) });
  voter.answerVote(3, { leaderId: 3 });
  expect(voter.confirmedLeaderId()).toBe(-1);
  voter.announce(3, 2);
  expect(voter.grantsPreVote()).toBe(true);
  voter.advance(400);
  voter.announce(3, 2);
  voter.advance(400);
  voter.announce(3, 2);
  expect(voter.msUntil("fetch from 3 at 5")).toBe(200);
  log.badOffset = -1;
  voter.answerFetch({ records: records(5, 2) });
  expect(voter.grantsPreVote({ lastOffset: 6n })).toBe(false);
  expect(voter.grantsVote({ lastOffset: 6n })).toBe(true);
});

test("a rejected batch does not count against the next leader", () => {
  const { voter } = rejecting(5);
  voter.answerFetch({ records: records(5, 2) });
  voter.announce(2, 3);
  expect(voter.msUntil("fetch from 2 at 5")).toBe(0);
  voter.answerFetch();
  expect(voter.grantsPreVote({ replicaId: 3 })).toBe(false);
});

test("a follower keeps a committed batch that it cannot apply", () => {
  const { voter } = rejecting(5);
  voter.answerFetch({ records: records(5, 2), highWatermark: 6n });
  expect(position(voter).end).toBe(6);
});

test.each<[string, () => Scenario]>([
  [
    "in a fetch",
    () => {
      const { voter } = rejecting(-1);
      voter.answerFetch({ records: records(5, 2) });
      return voter;
    },
  ],
  [
    "as the leader",
    () => {
      const former = leader({ log: new ApplyingLog() });
      former.append();
      former.announce(3, 4);
      return former;
    },
  ],
])("a follower keeps a batch that it cannot apply if it has acknowledged it %s", (_, create) => {
  const voter = create();
  const { endOffset, lastEpoch } = voter.log;
  const failure = { baseOffset: endOffset - 1, epoch: lastEpoch, error: new Error("damaged") };
  Object.assign(voter.log, { applyFailure: failure });
  voter.answerFetch();
  expect([voter.log.endOffset, position(voter).end]).toEqual([endOffset, endOffset]);
});

test("a follower keeps a batch that it cannot apply at its start, because it may have acknowledged it", () => {
  const log = Object.assign(new ApplyingLog(), { badOffset: 4 });
  expect(new Scenario({ log, stored: { leaderId: 3 } }).sent()).toEqual(["fetch from 3 at 5"]);
});

test("a follower can reject a batch that replaces truncated ones", () => {
  const { log, voter } = rejecting(-1);
  voter.answerFetch(diverging(1, 3));
  log.badOffset = 3;
  voter.answerFetch({ records: records(3, 2) });
  expect(voter.log.endOffset).toBe(3);
});

test("a voter without a leader keeps a batch that turns out not to apply, until it follows one", () => {
  const { log, voter } = rejecting(-1);
  voter.announceResignation(3, 2, [2, 1]);
  // The batch arrives just as the voter gives up its leader, so no fetch acknowledges it.
  voter.nowMs += 500;
  voter.answerFetch({ records: records(5, 2) });
  voter.askVote({ lastOffset: 6n });
  log.applyFailure = { baseOffset: 5, epoch: 2, error: new Error("unknown record") };
  voter.act((replica) => replica.onDeadline(voter.nowMs));
  expect(voter.log.endOffset).toBe(6);
  voter.announce(2, 3);
  expect(voter.log.endOffset).toBe(5);
});
