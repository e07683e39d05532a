import { expect, test } from "vitest";
import { complete, withoutPauses } from "../../../../src/base/steps.ts";
import { METADATA_TOPIC_ID } from "../../../../src/base/uuid.ts";
import type { MetadataRecord } from "../../../../src/protocol/metadata-record.ts";
import { readBatches } from "../../../../src/protocol/record-batch.ts";
import { applyBatch } from "../../../../src/state/metadata-writer.ts";
import { loadingSnapshot } from "../../../../src/state/snapshots/load-snapshot.ts";
import { snapshotBatches } from "../../../../src/state/snapshots/snapshot-batches.ts";
import {
  DIGEST_VERSION,
  isSnapshotOf,
  stateDigest,
} from "../../../../src/state/snapshots/state-digest.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { RowEdits } from "../../../../src/state/table/row-edits.ts";
import { brokerRow } from "../../../../src/state/table/rows/broker-row.ts";
import { RowKeys } from "../../../../src/state/table/rows/row-key.ts";
import type { VersionedStore } from "../../../../src/state/table/versioned-store.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { OWN_RECORDS_OF_EACH_TYPE } from "../../../support/own-records.ts";
import { applyRecordedLog, recordedBatches } from "../recorded-log.ts";

const BATCHES = recordedBatches("metadata.log.jsonl");
const END_OFFSETS = BATCHES.filter(({ records }) =>
  records.some(({ type }) => type !== "noOp"),
).map(({ lastOffset }) => lastOffset + 1);
/** After the recorded log, with an access token and a stored response. */
const LAST_OFFSET = 9999;

const recorded = new MemoryVersionedStore();
applyRecordedLog(recorded);
applyBatch(recorded, {
  lastOffset: LAST_OFFSET,
  records: OWN_RECORDS_OF_EACH_TYPE.filter(({ type }) => /^(access|remembered)/.test(type)),
});

const digestOf = (store: VersionedStore, offset: number) => complete(stateDigest(store, offset));

function snapshotOf(store: VersionedStore, endOffset: number, epoch = 1) {
  const options = { endOffset, epoch, lastTimestampMs: 5, nowMs: 6, quorumRecords: [] };
  const batches = [...withoutPauses(snapshotBatches(store, { ...options, epochAt: () => epoch }))];
  return batches.flatMap((bytes) => [...readBatches(bytes)]);
}

function loaded(endOffset: number, epoch = 1): VersionedStore {
  const store = new MemoryVersionedStore();
  complete(loadingSnapshot(store, snapshotOf(recorded, endOffset, epoch), endOffset));
  return store;
}

test("a state from a snapshot has the digest of the replayed one, after every batch of a recorded log", () => {
  for (const endOffset of END_OFFSETS) {
    expect(digestOf(loaded(endOffset), endOffset - 1)).toBe(digestOf(recorded, endOffset - 1));
  }
});

test("the estimated epoch of a stored response does not change the digest", () => {
  expect(digestOf(loaded(LAST_OFFSET + 1, 7), LAST_OFFSET)).toBe(digestOf(recorded, LAST_OFFSET));
});

test("the offset at which a broker config was written does not change the digest", () => {
  const data = { resourceType: 4, resourceName: "1", name: "log.retention.ms", value: "1" };
  const [first, second] = [500, 501].map((lastOffset) => {
    const store = loaded(457);
    applyBatch(store, {
      lastOffset,
      records: [{ type: "config", version: 0, data } as MetadataRecord],
    });
    return digestOf(store, 501);
  });
  expect(first).toBe(second);
  expect(first).not.toBe(digestOf(recorded, 456));
});

test("the failed directories of a broker, which the snapshots of Apache lack, do not change the digest", () => {
  const store = loaded(457);
  const edits = new RowEdits(store, 500);
  const { brokerId } = new MetadataReader(store, 456).brokers()[0]!;
  const key = RowKeys.broker(brokerId);
  const failedLogDirs = [METADATA_TOPIC_ID];
  edits.set(key, brokerRow, { ...edits.get(key, brokerRow)!, failedLogDirs });
  edits.flush();
  expect(digestOf(store, 500)).toBe(digestOf(recorded, 456));
});

test("the digest changes when any row is missing", () => {
  const unnoticed = new Set<string>();
  const kinds = new Set<string>();
  // The recorded log removes these again.
  const offsets = ["accessControlEntry", "userScramCredential"].flatMap(
    (wanted) =>
      BATCHES.find(({ records }) => records.some(({ type }) => type === wanted))?.lastOffset ?? [],
  );
  for (const offset of [...offsets, LAST_OFFSET]) {
    const store = loaded(offset + 1);
    const intact = digestOf(store, offset);
    for (const { key, value } of store.scan({ start: "", end: "~" }, offset, 1e6)) {
      kinds.add(key.split("/")[0] ?? "");
      store.putAll(offset, [{ key, value: null }]);
      if (digestOf(store, offset) === intact) unnoticed.add(key);
      store.putAll(offset, [{ key, value }]);
    }
  }
  expect([...unnoticed]).toEqual([]);
  expect([...kinds].sort().join(" ")).toBe(
    "access-token access-tokens acl acl-on answer answer-due answers answers-of broker broker-page client-quota config controller feature marked-counts marked-page page producer-ids scram-credential topic-form topic-name",
  );
});

test("a snapshot is recognized as that of its state only", () => {
  const snapshot = snapshotOf(recorded, LAST_OFFSET + 1);
  expect(complete(isSnapshotOf(snapshot, recorded, LAST_OFFSET))).toBe(true);
  expect(complete(isSnapshotOf(snapshot, recorded, LAST_OFFSET - 1))).toBe(false);
});

test("a state without the bootstrap records has a digest", () => {
  expect(digestOf(new MemoryVersionedStore(), 2)).toMatch(/^0{8}[0-9a-f]{8}$/);
});

test("the digests of a recorded log change only together with DIGEST_VERSION", () => {
  const digests = [456, LAST_OFFSET].map((offset) => digestOf(recorded, offset));
  expect({ version: DIGEST_VERSION, digests }).toEqual({
    version: 4,
    digests: ["466c7f77cf1ba228", "57f8e84d8e800a0f"],
  });
});
