import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { withoutPauses } from "../../../../src/base/steps.ts";
import {
  decodeRecord,
  encodeRecord,
  type NewRecord,
} from "../../../../src/protocol/metadata-record.ts";
import { readBatches, readRecords } from "../../../../src/protocol/record-batch.ts";
import { MetadataVersion, recordVersion } from "../../../../src/state/features/metadata-version.ts";
import { applyBatch } from "../../../../src/state/metadata-writer.ts";
import { snapshotBatches } from "../../../../src/state/snapshots/snapshot-batches.ts";
import { STATE_LAYOUT } from "../../../../src/state/table/rows/layout.ts";
import type { VersionedStore } from "../../../../src/state/table/versioned-store.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { snapshotImage, stateImage } from "../../../support/state-image.ts";
import { applyRecordedLog, recordedBatches } from "../recorded-log.ts";

const recorded = new MemoryVersionedStore();
applyRecordedLog(recorded);
const END_OFFSETS = recordedBatches("metadata.log.jsonl")
  .filter(({ records }) => records.some(({ type }) => type !== "noOp"))
  .map(({ lastOffset }) => lastOffset + 1);

function snapshotOf(store: VersionedStore, endOffset: number): Uint8Array {
  const options = {
    endOffset,
    epoch: 1,
    lastTimestampMs: 5,
    nowMs: 6,
    quorumRecords: [],
    epochAt: () => 1,
  };
  return Buffer.concat([...withoutPauses(snapshotBatches(store, options))]);
}

function recordsOf(snapshot: Uint8Array) {
  const batches = [...readBatches(new Uint8Array(snapshot))].filter(({ control }) => !control);
  return batches
    .flatMap(readRecords)
    .map(({ value }) => decodeRecord(value))
    .filter(({ type }) => type !== "noOp");
}

function apply(store: VersionedStore, lastOffset: number, records: readonly NewRecord[]): void {
  applyBatch(store, {
    lastOffset,
    records: records.map((record) => decodeRecord(encodeRecord(record))),
  });
}

function featureLevel(name: string, level: number): NewRecord {
  return { type: "featureLevel", version: 0, data: { name, featureLevel: level } };
}

test("a snapshot has the records and sections of Apache's snapshot at the same offset", () => {
  const theirs = recordedBatches("457.checkpoint.jsonl").flatMap(({ records }) => records);
  const ours = recordsOf(snapshotOf(recorded, 457));
  const sections = (records: typeof theirs) => [...new Set(records.map(({ type }) => type))];
  // Within a section, and within a registration, Apache has the order of its hash tables.
  const sorted = (records: typeof theirs) =>
    records
      .map((record) =>
        JSON.stringify(record, (key, value) => {
          if (key === "features" || key === "entity")
            return value.map((one: object) => JSON.stringify(one)).sort();
          return typeof value === "bigint" ? String(value) : value;
        }),
      )
      .sort();
  expect(ours[0]).toEqual(theirs[0]);
  expect(sections(ours)).toEqual(sections(theirs));
  expect(sorted(ours)).toEqual(sorted(theirs));
});

test("the image of a snapshot equals the state after every batch of a recorded log", () => {
  for (const endOffset of END_OFFSETS) {
    expect(snapshotImage(snapshotOf(recorded, endOffset), endOffset)).toEqual(
      stateImage(recorded, endOffset - 1),
    );
  }
});

const { MIN_SUPPORTED, MAX_SUPPORTED, ELIGIBLE_LEADER_REPLICAS, CORDONED_LOG_DIRS } =
  MetadataVersion;
const LEVELS = Array.from(
  { length: MAX_SUPPORTED - MIN_SUPPORTED + 1 },
  (_, i) => MIN_SUPPORTED + i,
);

test.each(LEVELS)(
  "metadata.version %i: a snapshot has the record versions of the level and the whole state (KAFKA-16583)",
  (level) => {
    const store = new MemoryVersionedStore();
    const records = recordsOf(snapshotOf(recorded, 457)).map((record): NewRecord => {
      if (record.type === "registerBroker") {
        return {
          ...record,
          version: 4,
          data: {
            ...record.data,
            cordonedLogDirs: level < CORDONED_LOG_DIRS ? null : record.data.logDirs,
          },
        };
      }
      if (record.type !== "partition") return record;
      const elr = level < ELIGIBLE_LEADER_REPLICAS ? null : [7];
      return {
        ...record,
        data: { ...record.data, eligibleLeaderReplicas: elr, lastKnownElr: elr },
      };
    });
    apply(store, 999, [...records, featureLevel("metadata.version", level)]);
    const snapshot = snapshotOf(store, 1000);
    expect(
      recordsOf(snapshot).filter(({ type, version }) => version !== recordVersion(type, level)),
    ).toEqual([]);
    expect(snapshotImage(snapshot, 1000)).toEqual(stateImage(store, 999));
  },
);

test("a FeatureLevelRecord for kraft.version is dropped", () => {
  const store = new MemoryVersionedStore();
  apply(store, 5, [featureLevel("kraft.version", 1), featureLevel("metadata.version", 25)]);
  expect(recordsOf(snapshotOf(store, 6))).toEqual([featureLevel("metadata.version", 25)]);
});

test("a large topic is written and loaded in small batches", () => {
  const store = new MemoryVersionedStore();
  const topicId = "AAAAAAAAAAAAAAAAAAAABA";
  const partitions = Array.from({ length: 5000 }, (_, partitionId): NewRecord => {
    return {
      type: "partition",
      version: 0,
      data: {
        topicId,
        partitionId,
        replicas: [1, 2],
        isr: [2],
        leader: 2,
        leaderEpoch: 0,
        partitionEpoch: 0,
      },
    };
  });
  apply(store, 5005, [
    featureLevel("metadata.version", 25),
    { type: "topic", version: 0, data: { topicId, name: "a" } },
    ...partitions,
  ]);
  const snapshot = snapshotOf(store, 5006);
  expect([...readBatches(snapshot)].filter(({ bytes }) => bytes.length > 80_000)).toEqual([]);
  expect(snapshotImage(snapshot, 5006)).toEqual(stateImage(store, 5005));
});

test("the rows of a recorded log change only together with STATE_LAYOUT", () => {
  const hash = createHash("sha256");
  for (const endOffset of END_OFFSETS) {
    for (const { key, value } of recorded.scan({ start: "", end: "~" }, endOffset - 1, 1e6))
      hash.update(key).update(value);
  }
  expect({ layout: STATE_LAYOUT, rows: hash.digest("hex").slice(0, 16) }).toEqual({
    layout: 11,
    rows: "b768dcde75dd9611",
  });
});
