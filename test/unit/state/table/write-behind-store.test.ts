/**
 * A store with a buffer reads like one without, and after a crash the buffer can be rebuilt from
 * the log.
 */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import type { SqlValue } from "../../../../src/base/sql.ts";
import { pagesIn, withEntries } from "../../../../src/state/table/rows/page-list.ts";
import { PAGES_END, PageIndexes, RowKeys } from "../../../../src/state/table/rows/row-key.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import type { NewRow, VersionedStore } from "../../../../src/state/table/versioned-store.ts";
import {
  type BufferLimits,
  WriteBehindStore,
} from "../../../../src/state/table/write-behind-store.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { writeAll } from "./write-all.ts";

const TOPICS = Array.from({ length: 5 }, (_, i) => `AAAAAAB${i}AAAAAAAAAAAAAA`);
const LIST = RowKeys.pageList(PageIndexes.ofBroker(1), PAGES_END);
const KEYS = ["a", "a/0", "a/1", "a/10", "a0", "b/%2F", "b/x"];
const EVERY_KEY = [...KEYS, LIST];
const key = fc.constantFrom(...KEYS);
const rows = fc.uniqueArray(fc.record({ key, value: fc.option(fc.uint8Array({ maxLength: 3 })) }), {
  selector: (row) => row.key,
  maxLength: 4,
});
const step = fc.oneof(
  { weight: 6, arbitrary: fc.record({ what: fc.constant("put" as const), rows }) },
  {
    weight: 6,
    arbitrary: fc.record({
      what: fc.constant("list" as const),
      topicIds: fc.subarray(TOPICS, { minLength: 1, maxLength: 2 }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ what: fc.constant("get" as const), key: fc.constantFrom(...EVERY_KEY) }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      what: fc.constant("get-all" as const),
      keys: fc.subarray(EVERY_KEY),
      back: fc.nat({ max: 2 }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ what: fc.constant("scan" as const), key, limit: fc.constantFrom(1, 9) }),
  },
  { weight: 2, arbitrary: fc.record({ what: fc.constant("commit" as const) }) },
  { weight: 4, arbitrary: fc.record({ what: fc.constant("write" as const) }) },
  { weight: 1, arbitrary: fc.record({ what: fc.constant("crash" as const) }) },
  {
    weight: 1,
    arbitrary: fc.record({ what: fc.constant("truncate" as const), back: fc.nat({ max: 4 }) }),
  },
);
const limits = fc.record({
  rows: fc.integer({ min: 1, max: 12 }),
  bytes: fc.integer({ min: 4, max: 60 }),
  records: fc.integer({ min: 1, max: 6 }),
});

/** The log: the rows of the batch at each offset. */
type Log = (readonly NewRow[])[];

/** A new store on the same table after a restart, with the rest of the log replayed. */
function reopened(sql: NodeSql, log: Log, held: BufferLimits): WriteBehindStore {
  const store = new WriteBehindStore(new SqlVersionedStore(sql), held);
  for (let offset = store.replayFrom; offset < log.length; offset++) {
    store.putAll(offset, log[offset] ?? []);
  }
  return store;
}

function withTopic(list: Uint8Array | null, topicId: string, offset: number): Uint8Array {
  return withEntries(list, [{ topicId, page: 0 }], offset);
}

/** A list to which missing topics are appended, and which is written again without present ones. */
function listed(store: VersionedStore, offset: number, topicIds: readonly string[]): NewRow {
  let value = store.get(LIST, offset)?.value ?? null;
  let grows = value !== null;
  for (const topicId of topicIds) {
    const pages = value === null ? [] : pagesIn(value);
    const others = pages.filter((at) => at.topicId !== topicId);
    if (others.length < pages.length) {
      value = others.length === 0 ? null : withEntries(null, others, offset);
      grows = false;
    } else value = withTopic(value, topicId, offset);
  }
  return { key: LIST, value, grows };
}

test("WriteBehindStore returns the same rows as an unbuffered store at every offset, with any crashes", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), limits, (steps, held) => {
      const sql = new NodeSql();
      const log: Log = [];
      let store = reopened(sql, log, held);
      const model = new MemoryVersionedStore();
      for (const taken of steps) {
        const newest = log.length - 1;
        if (taken.what === "put") {
          store.putAll(log.length, taken.rows);
          model.putAll(log.length, taken.rows);
          log.push(taken.rows);
        } else if (taken.what === "list") {
          const list = [listed(model, log.length, taken.topicIds)];
          store.putAll(log.length, list);
          model.putAll(log.length, list);
          log.push(list);
        } else if (taken.what === "get") {
          expect(store.get(taken.key, newest)).toEqual(model.get(taken.key, newest));
        } else if (taken.what === "get-all") {
          const { keys, back } = taken;
          const at = newest - back;
          expect(store.getAll(keys, at)).toEqual(model.getAll(keys, at));
        } else if (taken.what === "scan") {
          for (const end of ["b0", "c", `${taken.key}~`]) {
            const range = { start: taken.key, end };
            expect(store.scan(range, newest, taken.limit)).toEqual(
              model.scan(range, newest, taken.limit),
            );
          }
        } else if (taken.what === "commit") {
          store.onCommit(log.length);
        } else if (taken.what === "write") {
          store.writeDue();
        } else if (taken.what === "crash") {
          store = reopened(sql, log, held);
        } else {
          log.length = Math.max(0, log.length - taken.back);
          store.truncate(log.length);
          model.truncate(log.length);
        }
      }
      for (let at = 0; at <= log.length; at++) {
        for (const one of EVERY_KEY) expect(store.get(one, at)).toEqual(model.get(one, at));
      }
      const all = { start: "a", end: "c" };
      for (let at = 0; at <= log.length; at++) {
        expect(store.scan(all, at, 99)).toEqual(model.scan(all, at, 99));
      }
      sql.close();
    }),
    { numRuns: 600 },
  );
});

test("WriteBehindStore stores a growing list as one row, and returns its value at each offset", () => {
  const sql = new NodeSql();
  const table = new SqlVersionedStore(sql);
  const store = new WriteBehindStore(table, { rows: 100, bytes: 10_000, records: 1 });
  const model = new MemoryVersionedStore();
  const offsets = () =>
    sql
      .all("SELECT offset FROM state_page WHERE key > '' ORDER BY offset")
      .map((row) => row.offset);
  const put = (offset: number, ...topicIds: string[]) => {
    const row = listed(model, offset, topicIds);
    store.putAll(offset, [row]);
    model.putAll(offset, [row]);
  };
  const write = () => writeAll(store);
  const compare = () => {
    for (let at = 0; at < 10; at++) expect(table.get(LIST, at)).toEqual(model.get(LIST, at));
  };
  const [a = "", b = "", c = "", d = "", e = ""] = TOPICS;
  put(0, a);
  put(2, b, c);
  write();
  put(4, d);
  write();
  expect(offsets()).toEqual([0]);
  put(6, a);
  put(8, e);
  put(9, a);
  write();
  expect(offsets()).toEqual([0, 6]);
  compare();
  for (const end of [9, 3]) {
    store.truncate(end);
    model.truncate(end);
    writeAll(store);
    compare();
  }
  expect(table.get(LIST, 9)?.offset).toBe(2);
});

test("WriteBehindStore treats a list that is written twice at one offset as growing only if both writes append", () => {
  const [a = "", b = "", c = ""] = TOPICS;
  const first = withTopic(null, a, 0);
  for (const [once, twice] of [
    [true, false],
    [false, true],
  ]) {
    const sql = new NodeSql();
    const limits = { rows: 99, bytes: 9999, records: 1 };
    const store = new WriteBehindStore(new SqlVersionedStore(sql), limits);
    store.putAll(0, [{ key: LIST, value: first }]);
    const second = withTopic(once ? first : null, b, 3);
    store.putAll(3, [{ key: LIST, value: second, grows: once === true }]);
    store.putAll(3, [
      { key: LIST, value: withTopic(twice ? second : null, c, 3), grows: twice === true },
    ]);
    writeAll(store);
    expect(store.replayFrom).toBe(4);
    expect(store.get(LIST, 2)).toEqual({ key: LIST, offset: 0, value: first });
  }
});

test("WriteBehindStore writes committed rows only, and only when the buffer has reached a limit", () => {
  const sql = new NodeSql();
  const store = new WriteBehindStore(new SqlVersionedStore(sql), {
    rows: 3,
    bytes: 99,
    records: 9,
  });
  const stored = () =>
    sql.all("SELECT key FROM state WHERE key > '' ORDER BY key").map((row) => row.key);
  const value = Uint8Array.of(1);
  store.putAll(0, [{ key: "b", value }]);
  store.putAll(1, [{ key: "a", value }]);
  store.onCommit(2);
  store.writeDue();
  expect([stored(), store.isWriteDue]).toEqual([[], false]);
  store.putAll(2, [{ key: "c", value }]);
  while (store.isWriteDue) store.writeDue();
  expect([stored(), store.replayFrom]).toEqual([["a", "b"], 2]);
});

test("WriteBehindStore ignores the rows of an unfinished write after a crash, and deletes them before it writes again", () => {
  const sql = new NodeSql();
  const limits = { rows: 4, bytes: 9999, records: 99 };
  const open = () => new WriteBehindStore(new SqlVersionedStore(sql), limits);
  const stored = () =>
    sql.all("SELECT key FROM state WHERE key > '' ORDER BY key").map((row) => row.key);
  const value = Uint8Array.of(1);
  const rows = ["a", "b", "c", "d"].map((key) => ({ key, value }));
  const store = open();
  store.putAll(0, rows);
  store.onCommit(1);
  store.writeDue();
  expect([stored(), store.replayFrom, store.isWriteDue]).toEqual([["a", "b"], 0, true]);
  const restarted = open();
  expect([restarted.get("a", 0), restarted.scan({ start: "a", end: "z" }, 0, 9)]).toEqual([
    null,
    [],
  ]);
  restarted.putAll(0, rows);
  restarted.onCommit(1);
  restarted.writeDue();
  expect(stored()).toEqual([]);
  while (restarted.isWriteDue) restarted.writeDue();
  expect([stored(), restarted.replayFrom]).toEqual([["a", "b", "c", "d"], 1]);
});

test("WriteBehindStore bounds the replay while it deletes an unfinished write, and the memory of uncommitted rows", () => {
  const limits = { rows: 4, bytes: 9999, records: 99 };
  const open = (sql: NodeSql) => new WriteBehindStore(new SqlVersionedStore(sql), limits);
  const rows = ["a", "b", "c", "d"].map((key) => ({ key, value: Uint8Array.of(1) }));
  const sql = new NodeSql();
  const store = open(sql);
  store.putAll(0, rows);
  store.limitMemory(store.memoryBytes / 2);
  expect(store.isFull).toBe(true);
  store.writeDue();
  const restarted = open(sql);
  restarted.putAll(1000, []);
  expect(restarted.isFull).toBe(true);
});

test("WriteBehindStore truncates uncommitted records without reading the table", () => {
  const statements: string[] = [];
  class ListingSql extends NodeSql {
    override exec(statement: string, ...params: SqlValue[]): void {
      statements.push(statement);
      super.exec(statement, ...params);
    }
  }
  const limits = { rows: 2, bytes: 9999, records: 1 };
  const store = new WriteBehindStore(new SqlVersionedStore(new ListingSql()), limits);
  const value = Uint8Array.of(1);
  for (const offset of [0, 1, 2]) store.putAll(offset, [{ key: "a", value }]);
  store.onCommit(1);
  while (store.isWriteDue) store.writeDue();
  statements.length = 0;
  store.truncate(1);
  expect(statements).toEqual([]);
  expect(store.get("a", 9)?.offset).toBe(0);
});

test("WriteBehindStore writes uncommitted rows when they need too much memory", () => {
  const sql = new NodeSql();
  const store = new WriteBehindStore(new SqlVersionedStore(sql), {
    rows: 9,
    bytes: 100,
    records: 9,
  });
  const value = new Uint8Array(99);
  let largest = 0;
  for (let offset = 0; offset < 100; offset++) {
    store.putAll(offset, [{ key: "a", value }]);
    while (store.isWriteDue) store.writeDue();
    largest = Math.max(largest, offset + 1 - store.replayFrom);
  }
  expect(largest).toBe(2);
});

test("WriteBehindStore advances the stored end offset for batches without rows", () => {
  const sql = new NodeSql();
  const store = new WriteBehindStore(new SqlVersionedStore(sql), {
    rows: 9,
    bytes: 99,
    records: 16,
  });
  for (const offset of [4, 8, 15]) store.putAll(offset, []);
  writeAll(store);
  expect(new SqlVersionedStore(sql).endOffset).toBe(16);
});

test("WriteBehindStore stores the end offset of the log after a truncation, not the truncated one", () => {
  const sql = new NodeSql();
  const store = new WriteBehindStore(new SqlVersionedStore(sql), {
    rows: 9,
    bytes: 99,
    records: 1,
  });
  const value = Uint8Array.of(1);
  for (const offset of [0, 1, 2]) store.putAll(offset, [{ key: "a", value }]);
  store.truncate(1);
  writeAll(store);
  expect(store.scan({ start: "a", end: "b" }, 9, 9)).toEqual([{ key: "a", offset: 0, value }]);
  expect(store.replayFrom).toBe(1);
});

test("WriteBehindStore limits the records to replay after a restart, however few rows they change", () => {
  const sql = new NodeSql();
  const store = new WriteBehindStore(new SqlVersionedStore(sql));
  const value = new Uint8Array(8000);
  let endOffset = 0;
  let longest = 0;
  // The partitions of large topics: many records that change few rows.
  for (const records of [100, 2001, 900, 130, 2001, 512, 513]) {
    endOffset += 64 * records;
    store.onCommit(endOffset);
    store.putAll(endOffset - 1, [{ key: "a", value }]);
    while (store.isFull) store.writeDue();
    longest = Math.max(longest, endOffset - new SqlVersionedStore(sql).endOffset);
  }
  expect(longest).toBe(64 * 1030);
});
