/** When a replica gets a snapshot instead of records (KIP-630), and when a broker gets neither. */

import { expect, test } from "vitest";
import { concatBytes } from "../../../../src/base/concat-bytes.ts";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { METADATA_TOPIC, randomUuid } from "../../../../src/base/uuid.ts";
import {
  encodeControlRecord,
  type NewControlRecord,
} from "../../../../src/protocol/control-record.ts";
import { encodeBatch } from "../../../../src/protocol/record-batch.ts";
import { voterSetRecords } from "../../../../src/raft/leading.ts";
import { ObserverGuard } from "../../../../src/raft/progress/observer-guard.ts";
import { Snapshots } from "../../../../src/raft/storage/snapshots.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import { MemorySnapshotStore } from "../../../support/memory-snapshot-store.ts";
import { votersOf } from "../lone-replica.ts";
import { candidate, follower, newLeader, type Scenario, type Setup } from "./scenario.ts";

const BROKER = 100;
const NO_DIVERGENCE = { epoch: -1, endOffset: -1n };

function controlBatch(baseOffset: number, ...control: NewControlRecord[]) {
  const records = control.map(encodeControlRecord);
  return encodeBatch({ baseOffset, leaderEpoch: 2, timestampMs: 0, control: true, records });
}

function snapshotWith(...control: NewControlRecord[]) {
  return concatBytes([
    controlBatch(0, { type: "snapshotHeader", data: {} }, ...control),
    controlBatch(1 + control.length, { type: "snapshotFooter", data: {} }),
  ]);
}

const SNAPSHOT_BYTES = snapshotWith();

function snapshotAt(endOffset: number): Snapshots {
  const snapshots = new Snapshots(new MemorySnapshotStore());
  const writer = snapshots.begin({ endOffset, epoch: 2 }, "fetched", 0);
  writer.append(SNAPSHOT_BYTES);
  writer.finish();
  return snapshots;
}

/** What a fetch gets: "snapshot 4", "records from 3", or "nothing". */
function outcome(response: ReturnType<Scenario["fetch"]>): string {
  expect(response).toMatchObject({ errorCode: 0, divergingEpoch: NO_DIVERGENCE });
  const { snapshotId, offsets } = response!;
  if (snapshotId.epoch === 2) return `snapshot ${snapshotId.endOffset}`;
  return offsets.length > 0 ? `records from ${offsets[0]}` : "nothing";
}

test.each([
  [2, 2, "snapshot 4"],
  [3, 1, "snapshot 4"],
  [3, 2, "records from 3"],
  [3, 3, "snapshot 4"],
  [4, 1, "snapshot 4"],
  [4, 2, "records from 4"],
])(
  "if the leader's log starts at 3 in epoch 2, a log that ends at %i in epoch %i gets %s",
  (offset, lastEpoch, expected) => {
    const log = new MemoryLog();
    const leading = newLeader({ log, epochs: [1, 1, 2, 2, 2], snapshots: snapshotAt(4) });
    log.advanceStart(3);
    expect(outcome(leading.fetch(2, offset, { lastEpoch }))).toBe(expected);
  },
);

test("an empty log gets the snapshot even if the leader still has all records", () => {
  expect(outcome(newLeader({ snapshots: snapshotAt(4) }).fetch(2, 0))).toBe("snapshot 4");
});

/** A follower that its leader has sent to the snapshot at offset 9. */
function downloading(bytes = SNAPSHOT_BYTES, setup: Setup = {}) {
  const voter = follower(setup);
  const snapshotId = { endOffset: 9n, epoch: 2 };
  voter.answerFetch({ snapshotId });
  const answer = (from: number, to?: number, fields = {}, name = METADATA_TOPIC) => {
    const part = {
      snapshotId,
      currentLeader: { leaderId: 3, leaderEpoch: voter.replica.epoch },
      size: BigInt(bytes.length),
      position: BigInt(from),
      unalignedRecords: bytes.slice(from, to),
      ...fields,
    };
    const response = { topics: [{ name, partitions: [part] }] };
    voter.sent();
    voter.respond<"fetchSnapshot">(voter.lastCall("fetchSnapshot"), response);
  };
  return { voter, answer };
}

test("a follower acknowledges a snapshot only after its last part", () => {
  const { voter, answer } = downloading();
  answer(0, 30);
  expect(voter.sent()).toEqual(["fetchSnapshot to 3"]);
  answer(30);
  expect([voter.sent(), voter.replica.highWatermark]).toEqual([["fetch from 3 at 9"], 9]);
});

test("after a snapshot, the log ends in the snapshot's epoch, not in the leader's", () => {
  const { voter, answer } = downloading(SNAPSHOT_BYTES, { stored: { leaderEpoch: 4 } });
  answer(0);
  expect([voter.log.endOffset, voter.log.lastEpoch]).toEqual([9, 2]);
});

test("a follower keeps its log and its old snapshot until the new snapshot is complete", () => {
  const snapshots = snapshotAt(4);
  const { voter, answer } = downloading(SNAPSHOT_BYTES, { snapshots });
  answer(0, 30);
  expect([voter.log.endOffset, snapshots.live]).toMatchObject([5, [{ endOffset: 4 }]]);
  answer(30);
  expect([voter.log.endOffset, snapshots.live]).toMatchObject([9, [{ endOffset: 9 }]]);
});

test.each([
  ["lacks its footer", controlBatch(0, { type: "snapshotHeader", data: {} })],
  ["has a flipped bit", SNAPSHOT_BYTES.map((byte, i) => (i === 30 ? byte ^ 1 : byte))],
])("a snapshot that %s does not replace the log", (_, bytes) => {
  const { voter, answer } = downloading(bytes);
  answer(0);
  expect([voter.msUntil("fetch from 3 at 5"), voter.log.endOffset]).toEqual([20, 5]);
});

test.each([3n, 4n])("a snapshot at %s does not replace 4 committed records", (endOffset) => {
  const voter = follower();
  voter.answerFetch({ highWatermark: 4n });
  expect(() => voter.answerFetch({ snapshotId: { endOffset, epoch: 2 } })).toThrow(
    "lacks committed offsets below 4",
  );
});

test("a snapshot from an epoch after the leader's is not downloaded", () => {
  const voter = follower();
  voter.answerFetch({ snapshotId: { endOffset: 9n, epoch: 3 } });
  expect([voter.sent(), voter.msUntil("fetch from 3 at 5")]).toEqual([[], 20]);
});

test("a follower takes the voters of the snapshot that it installs", () => {
  const fiveVoters = voterSetRecords(votersOf(5), { min: 0, max: 1 });
  const { voter, answer } = downloading(snapshotWith(...fiveVoters));
  answer(0);
  expect([voter.log.endOffset, voter.replica.voters().length]).toEqual([9, 5]);
});

test.each([
  ["another topic", {}, "another", "fetchSnapshot to 3"],
  ["another partition", { index: 1 }, METADATA_TOPIC, "fetchSnapshot to 3"],
  ["an older epoch", { currentLeader: { leaderEpoch: 1 } }, METADATA_TOPIC, "fetchSnapshot to 3"],
  ["another ID", { snapshotId: { endOffset: 8n, epoch: 2 } }, METADATA_TOPIC, "fetch from 3 at 5"],
  ["another position", { position: 1n }, METADATA_TOPIC, "fetch from 3 at 5"],
  ["an error", { errorCode: ErrorCode.SNAPSHOT_NOT_FOUND }, METADATA_TOPIC, "fetch from 3 at 5"],
])("a snapshot in a response with %s does not replace the log", (_, fields, name, retry) => {
  const { voter, answer } = downloading();
  answer(0, undefined, fields, name);
  expect([voter.msUntil(retry), voter.log.endOffset]).toEqual([20, 5]);
});

test("a download does not continue with another leader, whose snapshot may have other bytes", () => {
  const { voter, answer } = downloading();
  answer(0, 30);
  voter.sent();
  voter.announce(2, 3);
  expect(voter.sent()).toEqual(["fetch from 2 at 5"]);
});

test("a download continues when the follower finds the same leader again", () => {
  const { voter, answer } = downloading();
  answer(0, 30);
  voter.fail(voter.lastCall("fetchSnapshot"));
  voter.announce(3, 2);
  answer(30);
  expect(voter.sent()).toEqual(["fetch from 3 at 9"]);
});

test("an observer that loses its leader during a download looks for the leader with a fetch", () => {
  const observer = follower({ id: 4 });
  observer.answerFetch({ snapshotId: { endOffset: 9n, epoch: 2 } });
  observer.fail(observer.lastCall("fetchSnapshot"));
  expect(observer.msUntil("fetch from")).toBe(20);
});

test("a snapshot of epoch 0 is downloaded like any other", () => {
  const voter = follower({ epochs: [] });
  voter.answerFetch({ snapshotId: { endOffset: 9n, epoch: 0 } });
  expect(voter.sent()).toEqual(["fetchSnapshot to 3"]);
});

/** The last replica assignment ends at offset 4. */
function guardOf(logBytes = 1000): ObserverGuard {
  return new ObserverGuard({
    allowsTruncation: false,
    assignmentEndOffset: () => 4,
    logGaps: () => [],
    logBytes: () => logBytes,
  });
}

function guardedLeader(setup: Setup = {}): Scenario {
  const leading = newLeader({ guard: guardOf(), ...setup });
  leading.fetch(2, 8);
  return leading;
}

test("a broker with records that the quorum lacks is not told to truncate, unlike other replicas", () => {
  const leading = guardedLeader();
  expect(outcome(leading.fetch(BROKER, 5, { lastEpoch: 2 }))).toBe("records from 5");
  for (const id of [3, -1]) expect(leading.fetch(id, 20)?.divergingEpoch.endOffset).toBe(8n);
  leading.fetch(BROKER, 20);
  leading.advance(499);
  expect(leading.fetched()).toBeNull();
  leading.advance(1);
  expect(outcome(leading.fetched())).toBe("nothing");
});

test.each([
  ["a log that fits in one response", null, 512 * 1024, "records from 0"],
  ["a longer log", null, 512 * 1024 + 1, "nothing"],
  ["a snapshot from before the last assignment", 3, 1000, "nothing"],
  ["a snapshot with the last assignment", 4, 1000, "snapshot 4"],
])(
  "a broker without metadata gets it only with all replica assignments: the leader has %s",
  (_, snapshotOffset, logBytes, expected) => {
    const snapshots = snapshotOffset === null ? {} : { snapshots: snapshotAt(snapshotOffset) };
    const leading = guardedLeader({ guard: guardOf(logBytes), ...snapshots });
    expect(leading.fetch(BROKER, 0)?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(outcome(leading.fetch(BROKER, 0, { maxWaitMs: 0 }))).toBe(expected);
  },
);

test("a new broker gets the log even if the leader has no room to track it", () => {
  const leading = guardedLeader();
  const prng = Prng.fromNumber(1);
  for (let disks = 0; disks < 64; disks++)
    leading.fetch(BROKER, 8, { directoryId: randomUuid(prng) });
  expect(outcome(leading.fetch(BROKER, 0))).toBe("records from 0");
});

test.each([
  ["a leader reports a broker", newLeader, BROKER, 9, [BROKER]],
  ["a leader does not report a voter", newLeader, 2, 9, []],
  ["a follower reports nothing", follower, BROKER, 9, []],
])("after a fetch from a higher epoch, %s as ahead", (_, create, id, epoch, reportedIds) => {
  const guard = guardOf();
  const replica = create({ guard });
  replica.fetch(id, 5, { epoch, lastEpoch: 2 });
  replica.advance(50);
  expect(replica.fetched()?.errorCode).toBe(ErrorCode.UNKNOWN_LEADER_EPOCH);
  expect(guard.brokersAhead(replica.nowMs).map(({ brokerId }) => brokerId)).toEqual(reportedIds);
});

test("a broker that was waiting for the result of an election is not reported as ahead", () => {
  const guard = guardOf();
  const elected = candidate({ guard });
  elected.fetch(BROKER, 5, { epoch: 2 });
  elected.answerVote(2, { voteGranted: true });
  expect(elected.fetched()?.currentLeader).toEqual({ leaderId: 1, leaderEpoch: 3 });
  expect(guard.brokersAhead(elected.nowMs)).toEqual([]);
});
