/** The replay of the log that Kafka 4.3.1 wrote, compared with Kafka's own snapshots. */

import { describe, expect, it } from "vitest";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { applyBatch } from "../../../src/state/metadata-writer.ts";
import { MetadataReader } from "../../../src/state/table/metadata-reader.ts";
import { brokerRow } from "../../../src/state/table/rows/broker-row.ts";
import { pagesIn, withEntries } from "../../../src/state/table/rows/page-list.ts";
import { pageRow } from "../../../src/state/table/rows/page-row.ts";
import { SqlVersionedStore } from "../../../src/state/table/sql-versioned-store.ts";
import type { VersionedStore } from "../../../src/state/table/versioned-store.ts";
import { MemoryVersionedStore, pruneAll } from "../../support/memory-versioned-store.ts";
import { applyRecordedLog, recordedBatches } from "./recorded-log.ts";
import { dumpView } from "./view-dump.ts";

const EVERYTHING = { start: " ", end: "~" };

/**
 * All live rows as bytes. Snapshots do not contain the offsets of registrations and chunks, so
 * these are set to 0.
 */
function rowsAt(store: VersionedStore, offset: number): Map<string, string> {
  const rows = store.scan(EVERYTHING, offset, 100_000).map(({ key, value }) => {
    return [key, Buffer.from(withoutOffset(key, value)).toString("hex")] as const;
  });
  return new Map(rows);
}

function withoutOffset(key: string, value: Uint8Array): Uint8Array {
  if (key.startsWith("broker/")) {
    return brokerRow.encode({ ...brokerRow.decode(value), registrationOffset: 0 });
  }
  if (key.includes("-page/")) return withEntries(null, pagesIn(value), 0);
  return key.startsWith("page/") ? pageRow.decode(value).merged().bytes.slice().fill(0, -6) : value;
}

function snapshotRows(name: string): Map<string, string> {
  const store = new MemoryVersionedStore();
  for (const { records } of recordedBatches(name)) applyBatch(store, { lastOffset: 0, records });
  return rowsAt(store, 0);
}

const STORES: readonly [string, () => VersionedStore][] = [
  ["memory", () => new MemoryVersionedStore()],
  ["sqlite", () => new SqlVersionedStore(new NodeSql())],
];

describe.each(STORES)("replay of the recorded log into %s", (_name, open) => {
  it("replay of the recorded log results in the rows of each snapshot at its offset", () => {
    const store = open();
    applyRecordedLog(store);
    expect(rowsAt(store, 32)).toEqual(snapshotRows("33.checkpoint.jsonl"));
    expect(rowsAt(store, 456)).toEqual(snapshotRows("457.checkpoint.jsonl"));
  });

  it("replay of the recorded log after a truncation results in the same state", () => {
    const [once, again] = [open(), open()];
    applyRecordedLog(once);
    applyRecordedLog(again);
    again.truncate(457);
    expect(rowsAt(again, 10_000)).toEqual(rowsAt(once, 456));
    for (const batch of recordedBatches("metadata.log.jsonl")) {
      if (batch.baseOffset >= 457) applyBatch(again, batch);
    }
    expect(rowsAt(again, 10_000)).toEqual(rowsAt(once, 10_000));
  });

  it("pruned history still returns the state at its start offset", () => {
    const [whole, pruned] = [open(), open()];
    applyRecordedLog(whole);
    applyRecordedLog(pruned);
    pruneAll(pruned, 456);
    for (const offset of [456, 472, 519, 541, 1220]) {
      expect(rowsAt(pruned, offset)).toEqual(rowsAt(whole, offset));
    }
  });
});

it("a batch becomes visible as a whole", () => {
  const store = new MemoryVersionedStore();
  applyRecordedLog(store);
  const before = new MetadataReader(store, 49);
  expect(before.topicByName("foo")).toBeNull();
  const after = new MetadataReader(store, 50);
  expect(after.topicByName("foo")).toEqual({
    topicId: "JacfVL0fQ7eUf0NhvcoUeA",
    name: "foo",
    partitionCount: 3,
  });
});

it("the index of a broker contains exactly its partitions", () => {
  const store = new MemoryVersionedStore();
  applyRecordedLog(store);
  for (const offset of [50, 132, 141, 339, 457, 1220]) {
    const view = new MetadataReader(store, offset);
    const all = view.topics("", 100).flatMap(({ topicId }) => [...view.partitions(topicId)]);
    for (const brokerId of [11, 12, 13]) {
      const name = (at: (typeof all)[number]) => `${at.topicId}-${at.partitionIndex}`;
      expect([...view.partitionsOfBroker(brokerId)].map(name).sort()).toEqual(
        all
          .filter(({ partition }) => partition.replicas.includes(brokerId))
          .map(name)
          .sort(),
      );
    }
  }
});

it("replay of the recorded log results in its brokers, features, configs and producer ids", () => {
  const store = new MemoryVersionedStore();
  applyRecordedLog(store);
  const dump = dumpView(new MetadataReader(store, 10_000));
  expect(dump.features).toEqual([
    ["group.version", 1],
    ["metadata.version", 25],
    ["transaction.version", 2],
  ]);
  expect(dump.brokers).toMatchObject([
    { brokerId: 11, epoch: 414, rack: "r1", fenced: false, inControlledShutdown: true },
    { brokerId: 12, epoch: 18, rack: "r2", fenced: false, inControlledShutdown: true },
    { brokerId: 13, epoch: 546, rack: "r3", fenced: false, inControlledShutdown: true },
  ]);
  expect(dump.topics).toMatchObject([
    { name: "__consumer_offsets", partitionCount: 50 },
    { name: "__transaction_state", partitionCount: 50 },
    { name: "bar", partitionCount: 8 },
    { name: "foo", partitionCount: 3, configs: new Map([["min.insync.replicas", "2"]]) },
  ]);
  expect(dump.brokerConfigs.slice(0, 2)).toEqual([
    { name: "", configs: new Map([["message.max.bytes", "1000000"]]) },
    { name: "11", configs: new Map([["log.cleaner.threads", "2"]]) },
  ]);
  expect(dump.nextProducerId).toBe(2000n);
});
