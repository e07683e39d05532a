/** Reading many rows together returns the same as reading each of them. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import { pruneAll } from "../../../support/memory-versioned-store.ts";

test("300 rows with any bytes are read together, also empty, large and deleted ones", () => {
  const store = new SqlVersionedStore(new NodeSql());
  const offset = 2 ** 46;
  const rows = Array.from({ length: 300 }, (_, i) => {
    const length = [0, 1, 256, 8192, 8193, null][i % 6] ?? null;
    const value = length === null ? null : Uint8Array.from({ length }, (_byte, at) => i + at);
    return { key: `row/${i}`, offset, value };
  });
  store.putAll(offset, rows);
  const keys = rows.map(({ key }) => key);
  expect(store.getAll(keys, offset)).toEqual(rows.map((row) => (row.value === null ? null : row)));
  expect(store.getAll(keys, offset - 1)).toEqual(keys.map(() => null));
  const live = rows.filter(({ value }) => value !== null).sort((a, b) => (a.key < b.key ? -1 : 1));
  expect(store.scan({ start: "", end: "~" }, offset, 300)).toEqual(live);
});

test("rows with long keys are read and deleted without a result of more than 2 MB", () => {
  let largest = 0;
  class MeasuringSql extends NodeSql {
    override all(...query: Parameters<NodeSql["all"]>) {
      const rows = super.all(...query);
      const packed = rows[0]?.packed;
      if (packed instanceof Uint8Array) largest = Math.max(largest, packed.length);
      return rows;
    }
  }
  const store = new SqlVersionedStore(new MeasuringSql());
  const keys = Array.from({ length: 200 }, (_, i) => `${i + 100}${"x".repeat(i % 3 && 30_000)}`);
  const rowsAt = (offset: number) => keys.map((key) => ({ key, offset, value: Uint8Array.of(1) }));
  for (const offset of [1, 2, 3]) store.putAll(offset, rowsAt(offset));
  expect(store.getAll(keys, 1)).toEqual(rowsAt(1));
  pruneAll(store, 2);
  store.truncate(3);
  expect(store.getAll(keys, 1)).toEqual(keys.map(() => null));
  expect(store.scan({ start: "", end: "~" }, 9, 200)).toEqual(rowsAt(2));
  expect(largest).toBeLessThan(2_000_000);
});

test.each(["a\0", "a\u007f", "aé", "a\ud800", "a😀"])("%j can limit a range", (bound) => {
  const store = new SqlVersionedStore(new NodeSql());
  const [a, b] = ["a", "b"].map((key) => ({ key, offset: 1, value: Uint8Array.of(1) }));
  store.putAll(1, [a!, b!]);
  expect(store.scan({ start: "", end: bound }, 1, 9)).toEqual([a]);
  expect(store.scan({ start: bound, end: "é" }, 1, 9)).toEqual([b]);
  expect([store.seek(bound, 1), store.getAll([bound], 0)]).toEqual(["b", [null]]);
});
