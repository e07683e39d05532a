/** What a leader remembers about the replicas that fetch from it, as DescribeQuorum shows. */

import { expect, test } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { randomUuid } from "../../../../src/base/uuid.ts";
import { inMetadataTopic } from "../../../../src/raft/metadata-partition.ts";
import { DEFAULT_TIMING } from "../../../../src/raft/timeouts/timing.ts";
import { DIRECTORY, votersOf } from "../lone-replica.ts";
import { leader, newLeader, type Scenario } from "./scenario.ts";

const BROKER = 100;

function described(leading: Scenario) {
  const response = leading.request("describeQuorum", 2, { topics: inMetadataTopic({}) });
  return response!.topics[0]!.partitions[0]!;
}

function observerIds(leading: Scenario): number[] {
  return described(leading).observers.map(({ replicaId }) => replicaId);
}

test("a voter that has only confirmed a read has acknowledged no records", () => {
  const elected = newLeader();
  elected.act((replica) => replica.requestReadBarrier(elected.nowMs));
  elected.confirm(elected.takeConfirmLeaderCalls()[0]!);
  expect(described(elected).currentVoters[1]).toMatchObject({
    logEndOffset: -1n,
    lastFetchTimestamp: -1n,
    lastCaughtUpTimestamp: -1n,
  });
});

test("an acknowledgement no longer counts once its voter has lost those records", () => {
  const leading = leader({ voters: 5 });
  leading.append();
  leading.fetch(2, 9);
  leading.fetch(2, 0);
  leading.fetch(3, 9);
  expect(described(leading).highWatermark).toBe(8n);
  leading.fetch(4, 9);
  expect(described(leading).highWatermark).toBe(9n);
});

test("a replica was last caught up when the leader's log ended where its own log ends now", () => {
  const elected = newLeader();
  const startMs = elected.nowMs;
  // Every 10 ms the leader appends a record, so its log ends at 9, 10, 11 and so on.
  const caughtUpMs = [8, 8, 10, 10, 13].map((offset) => {
    elected.advance(10);
    elected.append();
    elected.fetch(2, offset, { maxWaitMs: 0 });
    const timeMs = Number(described(elected).currentVoters[1]!.lastCaughtUpTimestamp);
    return timeMs === -1 ? "never" : timeMs - startMs;
  });
  expect(caughtUpMs).toEqual(["never", "never", 20, 20, 50]);
});

test("the leader forgets silent observers, but keeps the acknowledgement of a voter with the same ID", () => {
  const leading = leader({ voters: 5, timing: { ...DEFAULT_TIMING, observerExpiryMs: 100 } });
  leading.append();
  leading.fetch(2, 9);
  leading.fetch(2, 8, { directoryId: DIRECTORY[4]! });
  leading.fetch(BROKER, 8);
  leading.advance(100);
  expect(observerIds(leading)).toEqual([2, BROKER]);
  leading.advance(1);
  expect([observerIds(leading), leading.replica.progressOf(BROKER)]).toEqual([[], []]);
  leading.fetch(3, 9);
  expect(described(leading).highWatermark).toBe(9n);
});

test("the leader lists at most 64 observers with the same ID, and still serves the others", () => {
  const leading = leader();
  const prng = Prng.fromNumber(1);
  for (let disks = 0; disks < 65; disks++)
    leading.fetch(BROKER, 4, { lastEpoch: 2, directoryId: randomUuid(prng) });
  expect(leading.fetched()?.offsets).toEqual([4, 5]);
  expect(observerIds(leading)).toHaveLength(64);
});

test("the upgrade of a static quorum keeps each voter's progress, and leaves no observer behind", () => {
  const bootstrapVoters = votersOf(3).map((voter) => ({ ...voter, directoryId: DIRECTORY[0]! }));
  const elected = newLeader({ bootstrapVoters });
  elected.fetch(2, 6);
  elected.act((replica) => replica.upgradeVoters(votersOf(3), elected.nowMs));
  const { currentVoters, observers } = described(elected);
  expect(currentVoters.map(({ logEndOffset }) => logEndOffset)).toEqual([8n, 6n, -1n]);
  expect(observers).toEqual([]);
});

test("only observers that still fetch hold back the cleaning of the log", () => {
  const leading = leader();
  leading.fetch(BROKER, 1, { lastEpoch: 1 });
  leading.advance(1);
  leading.fetch(BROKER + 1, 3, { lastEpoch: 1 });
  leading.fetch(2, 2, { lastEpoch: 1 });
  expect(leading.replica.lowestObserverOffset(leading.nowMs)).toBe(3);
});
