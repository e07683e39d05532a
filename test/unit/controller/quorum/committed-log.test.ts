/** Reads of the committed log, whose newest batches are read and decoded once for all clients. */

import { beforeEach, describe, expect, test } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { randomUuid } from "../../../../src/base/uuid.ts";
import { WorkBudget, WorkCost } from "../../../../src/base/work-budget.ts";
import type { LogRecordJson } from "../../../../src/controller/call-data/log-record.ts";
import { ApplyingLog } from "../../../../src/controller/engine/metadata/applying-log.ts";
import {
  type DecodedBatch,
  DecodedBatchCache,
} from "../../../../src/controller/requests/reads/queries/decoded-batch-cache.ts";
import { CommittedLog } from "../../../../src/controller/requests/reads/queries/read-log.ts";
import { encodeRecord, type NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatch } from "../../../../src/protocol/record-batch.ts";
import type { StoredLog } from "../../../../src/raft/storage/raft-log.ts";
import { record } from "../../../sim/invariant/histories.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import { MemoryVersionedStore, pruneAll } from "../../../support/memory-versioned-store.ts";

const MAX_RECORDS = 1000;

let prng: Prng;
let reads: number;
let store: MemoryVersionedStore;
let log: ApplyingLog;

/** A log that counts its reads. */
function countingLog(): StoredLog {
  const inner = new MemoryLog();
  return new Proxy<StoredLog>(inner, {
    get(target, name) {
      if (name === "read") reads += 1;
      const value = Reflect.get(target, name, target) as unknown;
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}

beforeEach(() => {
  prng = Prng.fromNumber(7);
  reads = 0;
  store = new MemoryVersionedStore();
  log = new ApplyingLog(countingLog(), store);
});

/** Appends a batch that creates topics of these names. */
function append(names: readonly string[], epoch = 1): void {
  const topics = names.map((name) => record("topic", { name, topicId: randomUuid(prng) }));
  appendRecords(topics, epoch);
}

function appendRecords(changes: readonly NewRecord[], epoch = 1): void {
  const records = changes.map((change) => ({ key: null, value: encodeRecord(change) }));
  const header = { baseOffset: log.endOffset, leaderEpoch: epoch, timestampMs: 0, control: false };
  const batch = readBatch(encodeBatch({ ...header, records }));
  if (batch !== null) log.append(batch);
}

function recordsOf({ baseOffset, lastOffset, recordAt }: DecodedBatch): LogRecordJson[] {
  return Array.from({ length: lastOffset - baseOffset + 1 }, (_, i) => recordAt(baseOffset + i));
}

function namesOf(batches: readonly DecodedBatch[]): unknown[] {
  return batches.flatMap((batch) =>
    recordsOf(batch).map(({ data }) => (data as { name: string }).name),
  );
}

/** The first decoded record. */
function firstOf(batches: readonly DecodedBatch[] = []): LogRecordJson {
  const [record] = batches.flatMap(recordsOf);
  if (record === undefined) throw new Error("no record");
  return record;
}

describe("the cache of decoded batches", () => {
  test("the newest batches are read and decoded once for many followers of the log", () => {
    const tail = new DecodedBatchCache(log);
    append(["a", "b"]);
    const first = tail.read(0, log.endOffset);
    expect(namesOf(first)).toEqual(["a", "b"]);
    append(["c"]);
    reads = 0;
    const followers = Array.from({ length: 100 }, () => tail.read(2, log.endOffset));
    const [one] = followers;
    expect(one?.map(({ baseOffset }) => baseOffset)).toEqual([2]);
    for (const other of followers) expect(firstOf(other)).toBe(firstOf(one));
    // A follower that is one commit behind is served from the cache too.
    expect(firstOf(tail.read(0, log.endOffset))).toBe(firstOf(first));
    expect(reads).toBe(1);
  });

  test("reading old records does not evict the newest decoded batches", () => {
    const tail = new DecodedBatchCache(log);
    const names = Array.from({ length: 50 }, (_, i) => `${"x".repeat(30_000)}${i}`);
    for (let i = 0; i < names.length; i += 10) append(names.slice(i, i + 10));
    append(["last"]);
    const last = tail.read(50, 51);
    // The limit for one read.
    expect(namesOf(tail.read(0, 51))).toEqual(names.slice(0, 30));
    reads = 0;
    expect(tail.read(50, 51)[0]).toBe(last[0]);
    expect(reads).toBe(0);
  });

  test("the cache of decoded batches is bounded", () => {
    const tail = new DecodedBatchCache(log);
    const long = "x".repeat(200);
    append(["first"]);
    tail.read(0, log.endOffset);
    for (let i = 0; i < 1500; i++) {
      const end = log.endOffset;
      append([`${long}${i}`]);
      tail.read(end, log.endOffset);
    }
    reads = 0;
    tail.read(log.endOffset - 500, log.endOffset);
    expect(reads).toBe(0);
    expect(namesOf(tail.read(0, 1))).toEqual(["first"]);
    expect(reads).toBe(1);
  });

  test("the cache of decoded batches equals the log at any offset, also after truncations", () => {
    const tail = new DecodedBatchCache(log);
    const names: string[] = [];
    const starts: number[] = [];
    for (let step = 0; step < 2000; step++) {
      if (prng.below(20) === 0 && starts.length > 0) {
        const kept = starts[prng.below(starts.length)] ?? 0;
        log.truncate(kept);
        names.length = kept;
        starts.splice(starts.indexOf(kept));
      } else if (prng.below(2) === 0) {
        const batch = Array.from({ length: 1 + prng.below(3) }, (_, i) => `t${step}-${i}`);
        starts.push(log.endOffset);
        append(batch, 1 + step);
        names.push(...batch);
      }
      const ends = [...starts, log.endOffset];
      const end = ends[Math.max(0, ends.length - 1 - prng.below(3))] ?? 0;
      const from = Math.max(0, end - prng.below(12));
      const found = tail.read(from, end);
      const base = found[0]?.baseOffset ?? from;
      expect(base).toBe(from < end ? starts.findLast((start) => start <= from) : from);
      expect(namesOf(found)).toEqual(names.slice(base, end));
    }
  });
});

describe("reads of the committed log in one event", () => {
  const at = () => ({ highWatermark: log.endOffset, epoch: 1 });
  const range = { form: "records", fromOffset: 0, maxRecords: MAX_RECORDS } as const;

  test("log reads with different filters in one event share one read of the log", () => {
    const committed = new CommittedLog(log);
    append(["a", "b"]);
    append(["c"]);
    reads = 0;
    const results = ["a", "b", "c", "d"].map((topic) => {
      const filter = { types: null, topic, brokerId: null };
      return committed.read({ ...range, filter }, at());
    });
    expect(results.map(({ records }) => records.map(({ offset }) => offset))).toEqual([
      [0],
      [1],
      [2],
      [],
    ]);
    expect(results.map(({ nextOffset }) => nextOffset)).toEqual([3, 3, 3, 3]);
    expect(reads).toBe(1);
  });

  test("identical log reads in one event get the same result object", () => {
    const committed = new CommittedLog(log);
    append(["a"]);
    append(["b"]);
    const filter = { types: null, topic: "a", brokerId: null };
    const first = committed.read({ ...range, filter }, at());
    expect(committed.read({ ...range, filter: { ...filter } }, at())).toBe(first);
    const others = [
      committed.read(range, at()),
      committed.read({ ...range, filter: { ...filter, topic: "b" } }, at()),
      committed.read({ ...range, filter, fromOffset: 1 }, at()),
      committed.read({ ...range, filter, maxRecords: 1 }, at()),
      committed.read({ ...range, filter }, { ...at(), highWatermark: 1 }),
      committed.read({ ...range, filter }, { ...at(), epoch: 2 }),
    ];
    expect(new Set([first, ...others]).size).toBe(7);
    expect(others.map(({ records }) => records.map(({ offset }) => offset))).toEqual([
      [0, 1],
      [1],
      [],
      [0],
      [0],
      [0],
    ]);
    committed.endEvent();
    expect(committed.read({ ...range, filter }, at())).not.toBe(first);
  });

  test("a log read returns at most maxRecords and the next offset", () => {
    const committed = new CommittedLog(log);
    append(["a", "b"]);
    append(["c", "d"]);
    const page = (fromOffset: number, maxRecords: number) => {
      const { records, nextOffset } = committed.read({ ...range, fromOffset, maxRecords }, at());
      return [records.map(({ offset }) => offset), nextOffset];
    };
    expect(page(0, 1)).toEqual([[0], 1]);
    expect(page(1, 2)).toEqual([[1, 2], 3]);
    expect(page(3, 2)).toEqual([[3], 4]);
    expect(page(4, 2)).toEqual([[], 4]);
    expect(page(0, 2)).toEqual([[0, 1], 2]);
  });

  test("a log read inspects at most 2,000 records, whether they match the filter or not", () => {
    const committed = new CommittedLog(log);
    append(Array.from({ length: 5000 }, (_, i) => `t${i}`));
    const all = committed.read({ ...range, fromOffset: 0, maxRecords: 10_000 }, at());
    expect([all.records.length, all.nextOffset]).toEqual([2000, 2000]);
    const filter = { types: ["PARTITION_RECORD"], topic: null, brokerId: null };
    const none = committed.read({ ...range, fromOffset: 2000, maxRecords: 1, filter }, at());
    expect([none.records.length, none.nextOffset]).toEqual([0, 4000]);
    const rest = committed.read({ ...range, fromOffset: 4000, maxRecords: 10_000 }, at());
    expect([rest.records.length, rest.nextOffset]).toEqual([1000, 5000]);
  });
});

test.each([
  ["forwards", { fromOffset: 0 }, [0, 1, 2], 3],
  ["backwards", { fromOffset: 30, backwards: true }, [29, 28, 27], 27],
])("a page of records with long texts ends early, %s", (_, range, offsets, nextOffset) => {
  const value = "1".padEnd(32_000, "\x01");
  const config = { resourceType: 2, resourceName: "a", name: "retention.ms", value };
  appendRecords(Array(30).fill(record("config", config)));
  const reply = new CommittedLog(log).read(
    { form: "records", maxRecords: MAX_RECORDS, ...range },
    { highWatermark: 30, epoch: 1 },
  );
  expect([reply.records.map(({ offset }) => offset), reply.nextOffset]).toEqual([
    offsets,
    nextOffset,
  ]);
});

test("each copy of a shared reply costs work by its size", () => {
  append(Array.from({ length: 400 }, (_, i) => `topic-${i}`));
  const budget = new WorkBudget();
  const committed = new CommittedLog(log, budget);
  const range = { form: "records", fromOffset: 0, maxRecords: MAX_RECORDS } as const;
  const at = { highWatermark: log.endOffset, epoch: 1 };
  const first = committed.read(range, at);
  const { spent } = budget;
  expect(committed.read(range, at)).toBe(first);
  expect(budget.spent - spent).toBe(100 * WorkCost.STEP);
});

describe("a filter hides no record because the state of its time is pruned", () => {
  const policy = (pattern: string) =>
    record("topicPolicy", { name: "p", patternType: "LITERAL", pattern, action: "warn" });
  const config = (resourceType: number, resourceName: string, name: string) =>
    record("config", { resourceType, resourceName, name, value: "1" });
  const token = { tokenId: "AbCdEfGhIjK_", principal: "Broker:1" };
  const ORDERS = { topic: "orders", brokerId: null };

  test.each([
    ["a policy that no longer selects the topic", ORDERS, [policy("orders"), policy("other")]],
    [
      "the deletion of a policy whose name is used again",
      ORDERS,
      [policy("orders"), record("removeTopicPolicy", { name: "p" }), policy("other")],
    ],
    [
      "a default that the topic has overridden since",
      ORDERS,
      [
        record("topic", { name: "orders", topicId: randomUuid(Prng.fromNumber(1)) }),
        config(4, "", "log.retention.ms"),
        config(2, "orders", "retention.ms"),
      ],
    ],
    [
      "the revocation of a broker's token",
      { topic: null, brokerId: 1 },
      [record("accessToken", token), record("removeAccessToken", token)],
    ],
  ])("%s", (_, filter, changes) => {
    for (const change of changes) appendRecords([change]);
    const range = { form: "records", fromOffset: 0, maxRecords: 2 } as const;
    const offsets = () =>
      new CommittedLog(log)
        .read(
          { ...range, filter: { ...filter, types: null } },
          { highWatermark: log.endOffset, epoch: 1 },
        )
        .records.map(({ offset }) => offset);
    expect(offsets()).toEqual([0, 1]);
    pruneAll(store, log.endOffset - 1);
    expect(offsets()).toEqual([0, 1]);
  });
});
