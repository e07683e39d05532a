/** Reading many rows together returns the same as reading each of them. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../../cli/data/node-sql.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";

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
});
