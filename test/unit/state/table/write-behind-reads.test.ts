/** What the write-behind store reads from the table, and what it has in memory. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import type { SqlValue } from "../../../../src/base/sql.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import { WriteBehindStore } from "../../../../src/state/table/write-behind-store.ts";
import { writeAll } from "./write-all.ts";

test("WriteBehindStore merges buffered rows into a scan without writing them", () => {
  const sql = new NodeSql();
  const limits = { rows: 99, bytes: 9999, records: 1 };
  const store = new WriteBehindStore(new SqlVersionedStore(sql), limits);
  const value = Uint8Array.of(1);
  const names = Array.from({ length: 40 }, (_, i) => `a/${i + 10}`);
  store.putAll(
    0,
    names.map((key) => ({ key, value })),
  );
  writeAll(store);
  // Hides all rows of the table but the last.
  const deleted = names.slice(0, -1).map((key) => ({ key, value: null }));
  store.putAll(1, [...deleted, { key: "a/0", value }, { key: "b/0", value }]);
  const scan = (limit: number) => store.scan({ start: "a/", end: "a0" }, 1, limit);
  expect(scan(9).map(({ key }) => key)).toEqual(["a/0", "a/49"]);
  expect(scan(1).map(({ key }) => key)).toEqual(["a/0"]);
  expect(store.replayFrom).toBe(1);
});

test("WriteBehindStore steps over a range of deleted rows once", () => {
  const starts: unknown[] = [];
  class ListingSql extends NodeSql {
    override all(statement: string, ...params: SqlValue[]) {
      if (statement.includes("RECURSIVE")) starts.push(params[0]);
      return super.all(statement, ...params);
    }
  }
  const limits = { rows: 99, bytes: 9999, records: 1 };
  const store = new WriteBehindStore(new SqlVersionedStore(new ListingSql()), limits);
  const value = Uint8Array.of(1);
  const names = ["a/1", "a/2", "a/3", "a/5", "a/6", "b/1", "b/2"];
  store.putAll(
    0,
    [...names, "a/4", "c/1"].map((key) => ({ key, value })),
  );
  store.putAll(
    1,
    names.map((key) => ({ key, value: null })),
  );
  writeAll(store);
  const scan = (start: string, end: string) => {
    starts.length = 0;
    const keys = store.scan({ start, end }, 9, 9).map(({ key }) => key);
    return [keys, [...starts]];
  };
  expect(scan("a/", "a0")).toEqual([["a/4"], ["a/"]]);
  expect(scan("a/", "a0")).toEqual([["a/4"], ["a/4"]]);
  expect(scan("a/5", "a0")).toEqual([[], []]);
  expect(scan("b/", "b0")).toEqual([[], ["b/"]]);
  expect(scan("b/", "b0")).toEqual([[], []]);
  store.putAll(2, [{ key: "b/2", value }]);
  expect(scan("b/", "b0")).toEqual([["b/2"], []]);
  writeAll(store);
  expect(scan("b/", "b0")).toEqual([["b/2"], ["b/"]]);
});

test("SqlVersionedStore seeks the live row of a key, or else the next key", () => {
  const table = new SqlVersionedStore(new NodeSql());
  const value = Uint8Array.of(1);
  table.putAll(1, [
    { key: "b", value },
    { key: "d", value },
  ]);
  table.putAll(2, [{ key: "b", value: null }]);
  expect(table.seek("b", 1)).toEqual({ key: "b", offset: 1, value });
  expect([table.seek("b", 0), table.seek("b", 2)]).toEqual(["d", "d"]);
  expect([table.seek("a", 2), table.seek("e", 2)]).toEqual(["b", null]);
});

test("WriteBehindStore reads a row, and a range without rows, once from the table until it writes there", () => {
  let statements = 0;
  class CountingSql extends NodeSql {
    override all(statement: string, ...params: SqlValue[]) {
      statements += 1;
      return super.all(statement, ...params);
    }
  }
  const limits = { rows: 99, bytes: 9999, records: 1 };
  const store = new WriteBehindStore(new SqlVersionedStore(new CountingSql()), limits);
  const value = Uint8Array.of(1);
  store.putAll(0, [
    { key: "a", value },
    { key: "p", value },
  ]);
  writeAll(store);
  const cost = (read: () => void): number => {
    const before = statements;
    read();
    return statements - before;
  };
  const configs = (name: string) => store.scan({ start: `${name}/`, end: `${name}0` }, 1, 9);
  expect(cost(() => store.getAll(["a", "p"], 1))).toBe(1);
  expect(cost(() => store.get("a", 1))).toBe(0);
  // The scan, and the next key of each table.
  expect(cost(() => configs("d"))).toBe(3);
  expect(cost(() => configs("m"))).toBe(0);
  expect(cost(() => store.get("q", 1))).toBe(1);
  expect(cost(() => store.get("r", 1))).toBe(0);
  store.putAll(1, [
    { key: "a", value: null },
    { key: "m/1", value },
  ]);
  for (let i = 0; i < 2; i++) {
    expect(configs("m")).toEqual([{ key: "m/1", offset: 1, value }]);
    expect(store.getAll(["a", "p"], 1)).toEqual([null, { key: "p", offset: 0, value }]);
    writeAll(store);
  }
});
