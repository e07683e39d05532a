/** Small topics share rows, and read the same as topics with rows of their own. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { orderedUuid, type Uuid } from "../../../../src/base/uuid.ts";
import {
  decodeRecord,
  encodeRecord,
  type NewRecord,
} from "../../../../src/protocol/metadata-record.ts";
import { applyBatch } from "../../../../src/state/metadata-writer.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { RowKeys } from "../../../../src/state/table/rows/row-key.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import type { VersionedStore } from "../../../../src/state/table/versioned-store.ts";
import { WriteBehindStore } from "../../../../src/state/table/write-behind-store.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { addTopic, clusterState, dirOf } from "../cluster-state.ts";
import { record, type StateUnderTest } from "../records.ts";
import { writeAll } from "./write-all.ts";

const idAt = (offset: number): Uuid => orderedUuid(offset, Prng.fromNumber(offset));
/** The same id with the version of a random UUID, whose pages are never shared. */
const unshared = (topicId: Uuid): Uuid => `${topicId.slice(0, 8)}Q${topicId.slice(9)}`;
/** Four topics share a row, and two another one. */
const TOPICS = [0, 2, 4, 12, 26, 28].map(idAt);
const NEVER_DUE = { rows: 1e6, bytes: 1e9, records: 1e6 };

function pageKeys(state: StateUnderTest): string[] {
  return state.keys().filter((key) => key.startsWith("page/"));
}

function partition(topicId: Uuid, partitionId: number, replicas: readonly number[]): NewRecord {
  const lists = { replicas, isr: replicas, directories: replicas.map(dirOf) };
  const epochs = { leader: replicas[0], leaderEpoch: 0, partitionEpoch: 0 };
  return record("partition", { topicId, partitionId, ...lists, ...epochs }, 2);
}

test("a shared row has the topics of at most 14 offsets, and sorts before their other pages", () => {
  const ids = Array.from({ length: 640 }, (_, offset) => idAt(offset));
  const rows = Map.groupBy(ids, (topicId) => RowKeys.sharedPages(topicId, 0) ?? "");
  expect(rows.size).toBe(50);
  expect(Math.max(...[...rows.values()].map(({ length }) => length))).toBe(14);
  for (const [key, topicIds] of rows) {
    expect(topicIds.filter((topicId) => RowKeys.page(topicId, 0) < key)).toEqual([]);
  }
});

test("a page gets its own row above 64 replicas, and returns to the shared one below", () => {
  const [topicId = "", neighbour = ""] = TOPICS;
  const state = clusterState([]);
  addTopic(state, { name: "a", topicId }, ...Array(32).fill({ replicas: [1, 2] }));
  addTopic(state, { name: "b", topicId: neighbour }, { replicas: [1] });
  expect(pageKeys(state)).toEqual(["page/AAAAAAAA"]);
  state.apply(partition(topicId, 0, [1, 2, 3]));
  expect(pageKeys(state)).toEqual(["page/AAAAAAAA", `page/${topicId}/0000000000`]);
  state.apply(partition(topicId, 0, [1, 2]));
  expect(pageKeys(state)).toEqual(["page/AAAAAAAA"]);
  state.apply(record("removeTopic", { topicId }), record("removeTopic", { topicId: neighbour }));
  expect(pageKeys(state)).toEqual([]);
});

test("the table has one version of a row to which seven batches have added topics", () => {
  const sql = new NodeSql();
  const store = new WriteBehindStore(new SqlVersionedStore(sql), NEVER_DUE);
  for (let offset = 0; offset < 14; offset += 2) {
    const topicId = idAt(offset);
    const topic = record("topic", { topicId, name: `t${offset}` });
    apply(store, offset + 1, [topic, partition(topicId, 0, [1, 2, 3])]);
  }
  store.requestWrite(14);
  writeAll(store);
  expect(sql.all("SELECT key, offset FROM state_page WHERE key LIKE 'page/%'")).toEqual([
    { key: "page/AAAAAAAA", offset: 1 },
  ]);
  const found = (at: number) => new MetadataReader(store, at).topicById(idAt(4))?.name;
  expect([found(4), found(5)]).toEqual([undefined, "t4"]);
});

test("topics get their own rows when another program has given too many of them similar ids", () => {
  const state = clusterState([]);
  const topicIds = Array.from({ length: 130 }, (_, seed) => orderedUuid(0, Prng.fromNumber(seed)));
  for (const topicId of topicIds) {
    addTopic(state, { name: topicId, topicId }, { replicas: [1, 2] });
    state.apply(record("partitionChange", { topicId, partitionId: 0, leader: 2 }, 2));
  }
  expect(pageKeys(state)).toHaveLength(4);
  expect(topicIds.filter((topicId) => state.view().partition(topicId, 0)?.leader !== 2)).toEqual(
    [],
  );
});

const anyStep = fc.record({
  kind: fc.constantFrom("add", "add", "add", "reassign", "elect", "remove"),
  topic: fc.nat(TOPICS.length - 1),
  /** With 31 or 32 partitions, one reassignment decides whether the page is shared. */
  count: fc.constantFrom(1, 1, 1, 2, 31, 130),
  replicas: fc.shuffledSubarray([1, 2, 3, 4], { minLength: 1 }),
});
type Step = typeof anyStep extends fc.Arbitrary<infer T> ? T : never;

/** The records of a step. `sizes` has the number of partitions of each topic, and is updated. */
function recordsOf(step: Step, topicId: Uuid, sizes: number[]): NewRecord[] {
  const { kind, topic, count, replicas } = step;
  const size = sizes[topic] ?? 0;
  if (kind === "add") {
    sizes[topic] = size + count;
    const added = Array.from({ length: count }, (_, i) => partition(topicId, size + i, [1, 2]));
    return size > 0 ? added : [record("topic", { topicId, name: `t${topic}` }), ...added];
  }
  if (size === 0) return [];
  if (kind === "reassign") return [partition(topicId, 0, replicas)];
  if (kind === "elect") {
    return [record("partitionChange", { topicId, partitionId: size - 1, leader: replicas[0] }, 2)];
  }
  sizes[topic] = 0;
  return [record("removeTopic", { topicId })];
}

function apply(store: VersionedStore, lastOffset: number, records: readonly NewRecord[]): void {
  applyBatch(store, { lastOffset, records: records.map((one) => decodeRecord(encodeRecord(one))) });
}

/** Everything that can be read of the topics, without their ids. */
function contentOf(store: VersionedStore, offset: number, topicIds: readonly Uuid[]): string {
  const view = new MetadataReader(store, offset);
  const topics = topicIds.map((topicId) => {
    const topic = view.topicById(topicId);
    if (topic === null) return [...view.partitions(topicId)];
    const partitions = [...view.partitions(topicId)].map((at) => [at.partitionIndex, at.partition]);
    const writtenOffset = view.pageWriteOffset({ topicId, page: 0 });
    return [topic.name, topic.partitionCount, writtenOffset, partitions];
  });
  const ofBroker = [...view.partitionsOfBroker(3)].map(({ topicId, partition: found }) => {
    return [topicIds.indexOf(topicId), found];
  });
  return JSON.stringify([topics, ofBroker]);
}

test("shared pages read like pages with their own rows at every offset, after any writes and truncations", async () => {
  const anyBatch = fc.record({
    steps: fc.array(anyStep, { maxLength: 3 }),
    afterwards: fc.constantFrom("nothing", "nothing", "nothing", "write", "truncate"),
  });
  const ownIds = TOPICS.map(unshared);
  await fc.assert(
    fc.property(fc.array(anyBatch, { maxLength: 12, size: "max" }), (batches) => {
      const shared = new WriteBehindStore(new SqlVersionedStore(new NodeSql()), NEVER_DUE);
      const own = new MemoryVersionedStore();
      /** By offset; each batch has one. */
      const sizes: number[][] = [];
      for (const { steps, afterwards } of batches) {
        const [sharedSizes, ownSizes] = [[...(sizes.at(-1) ?? [])], [...(sizes.at(-1) ?? [])]];
        const offset = sizes.push(ownSizes) - 1;
        const recordsWith = (ids: readonly Uuid[], counts: number[]) =>
          steps.flatMap((step) => recordsOf(step, ids[step.topic] ?? "", counts));
        apply(shared, offset, recordsWith(TOPICS, sharedSizes));
        apply(own, offset, recordsWith(ownIds, ownSizes));
        if (afterwards !== "nothing") {
          shared.requestWrite(sizes.length);
          writeAll(shared);
        }
        if (afterwards !== "truncate") continue;
        sizes.length = Math.max(offset - 1, 0);
        for (const store of [shared, own]) store.truncate(sizes.length);
      }
      for (const offset of sizes.keys()) {
        expect(contentOf(shared, offset, TOPICS)).toBe(contentOf(own, offset, ownIds));
      }
    }),
    { numRuns: 200 },
  );
});
