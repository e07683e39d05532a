/** A restored cluster must not reuse a number that the lost quorum may have handed out. */

import { expect, test } from "vitest";
import {
  highestEpochIn,
  renumberedBatches,
  renumberedEpoch,
} from "../../../../src/controller/migration/restore/renumbering.ts";
import {
  MAX_SOURCE_EPOCH,
  takeoverEpoch,
} from "../../../../src/controller/migration/restore/takeover.ts";
import { OFFSETS_PER_EPOCH, sourceEndBefore } from "../../../../src/protocol/log-gap.ts";
import {
  decodeRecord,
  encodeRecord,
  type NewRecord,
} from "../../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatch, readRecords } from "../../../../src/protocol/record-batch.ts";
import { uuid } from "../../state/cluster-state.ts";
import { record } from "../../state/records.ts";
import { batchOf } from "../storage/small-database.ts";

/** The time at which the clock gives this epoch. */
const timeOf = (epoch: number) => Date.UTC(2026, 0, 1) + 1000 * epoch;

const PLACEMENT = { topicId: uuid(1), partitionId: 0, replicas: [1, 2], isr: [2], leader: 2 };
const partition = (leaderEpoch: number, partitionEpoch: number) =>
  record("partition", { ...PLACEMENT, leaderEpoch, partitionEpoch });
const producerIds = (nextProducerId: bigint) =>
  record("producerIds", { brokerId: 1, brokerEpoch: 1n, nextProducerId });

function snapshotOf(items: readonly NewRecord[], id = { endOffset: 9, epoch: 2 }) {
  const records = items.map((item) => ({ key: null, value: encodeRecord(item) }));
  const batches = [
    batchOf(0, id.epoch, "snapshotHeader"),
    encodeBatch({ baseOffset: 1, leaderEpoch: id.epoch, timestampMs: 0, control: false, records }),
    batchOf(1 + items.length, id.epoch, "snapshotFooter"),
  ];
  return { id, timestampMs: 0, batches: () => batches.map((bytes) => readBatch(bytes)!) };
}

test.each([
  ["the clock", 7, 0, 5000],
  ["the snapshot's epochs plus its age, if they are ahead of the clock", 9000, 0, 9400],
  ["an epoch that a broker has seen", 7, 9000, 9100],
])("the epoch of a restore follows %s", (_, highestEpoch, seenEpoch, expected) => {
  const source = { timestampMs: timeOf(4700), highestEpoch };
  expect(renumberedEpoch(source, seenEpoch, timeOf(5000))).toBe(expected);
});

test("a clock that is behind the snapshot does not lower the epoch of a restore", () => {
  const source = { timestampMs: timeOf(6000), highestEpoch: 9000 };
  expect(renumberedEpoch(source, 0, timeOf(5000))).toBe(9100);
});

test("a takeover follows the clock up to the limit, and always skips a thousand epochs", () => {
  expect(takeoverEpoch(7, timeOf(5000))).toBe(5000);
  expect(takeoverEpoch(9000, timeOf(5000))).toBe(10_000);
  expect(takeoverEpoch(7, timeOf(2 * MAX_SOURCE_EPOCH))).toBe(MAX_SOURCE_EPOCH);
});

test.each([
  ["the quorum's epoch", snapshotOf([partition(1, 1)], { endOffset: 9, epoch: 50 })],
  ["an offset", snapshotOf([partition(1, 1)], { endOffset: 49 * OFFSETS_PER_EPOCH + 1, epoch: 2 })],
  ["a leader epoch", snapshotOf([partition(50, 3), partition(1, 1)])],
  ["a partition epoch", snapshotOf([partition(3, 50), producerIds(1000n)])],
  ["a producer ID", snapshotOf([producerIds(50_000_000n)])],
])("the highest epoch in a snapshot can come from %s", (_, snapshot) => {
  expect(highestEpochIn(snapshot)).toBe(50);
});

test("renumbering raises the epochs and producer IDs, and keeps the leaders and ISRs", () => {
  const topic = record("topic", { name: "t", topicId: uuid(1) });
  const records = [...renumberedBatches(snapshotOf([topic, partition(3, 4), producerIds(9n)]), 50)]
    .map((bytes) => readBatch(bytes)!)
    .flatMap((batch) => (batch.control ? [] : readRecords(batch)));
  expect(records.map(({ value }) => decodeRecord(value).data)).toMatchObject([
    topic.data,
    { ...PLACEMENT, leaderEpoch: 50, partitionEpoch: 50 },
    { nextProducerId: 50_000_000n },
    { sourceEndOffset: 9n, sourceEpoch: 2, endOffset: BigInt(50 * OFFSETS_PER_EPOCH) },
  ]);
});

test.each([
  ["before the source's last epoch", 5, 1, null],
  ["in the first source's last epoch", 99, 2, { endOffset: 10, epoch: 2 }],
  ["at the first restored snapshot", 100, 3, null],
  ["in the second source's last epoch", 150, 4, { endOffset: 120, epoch: 4 }],
  ["in a late epoch, at an offset before both gaps", 50, 4, { endOffset: 120, epoch: 4 }],
  ["at the second restored snapshot", 200, 5, null],
])("which source a log is compared with if it ends %s", (_, endOffset, epoch, sourceEnd) => {
  const gaps = [
    { sourceEndOffset: 10, sourceEpoch: 2, endOffset: 100 },
    { sourceEndOffset: 120, sourceEpoch: 4, endOffset: 200 },
  ];
  expect(sourceEndBefore(gaps, { endOffset, epoch })).toEqual(sourceEnd);
});
