/** What a store finds when it opens its tables: nothing, another layout, or damage. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { DamageError } from "../../../../src/base/damage-error.ts";
import { discardState } from "../../../../src/state/table/sql-state-end.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";

const value = Uint8Array.of(1);

function filled(): NodeSql {
  const sql = new NodeSql();
  const store = new SqlVersionedStore(sql);
  store.putAll(7, [{ key: "a", value }]);
  store.setOldestOffset(5);
  return sql;
}

function opened(sql: NodeSql) {
  const store = new SqlVersionedStore(sql);
  const { wasOutdated, endOffset, oldestOffset, hasRowsBeyondEnd } = store;
  return { wasOutdated, endOffset, oldestOffset, hasRowsBeyondEnd, row: store.get("a", 9) };
}

const EMPTY = { endOffset: 0, oldestOffset: 0, hasRowsBeyondEnd: false, row: null };

test.each([
  ["UPDATE state_end SET end_offset = 9 WHERE id = 0", "row 0 of state_end fails its checksum"],
  ["UPDATE state_end SET end_offset = 1 WHERE id = 1", "row 1 of state_end fails its checksum"],
  ["UPDATE state_end SET checksum = NULL WHERE id = 3", "row 3 of state_end fails its checksum"],
  ["UPDATE state_end SET end_offset = 99 WHERE id = 3", "row 3 of state_end fails its checksum"],
  ["UPDATE state_end SET id = 12 WHERE id = 4", "row 4 of state_end fails its checksum"],
  ["DELETE FROM state_end WHERE id = 3", "state_end has 4 rows, not 5"],
  ["DELETE FROM state_end", "state_end has 0 rows, not 5"],
])("a start and a scrub report damage after %s", (statement, detail) => {
  const sql = filled();
  const running = new SqlVersionedStore(sql);
  sql.exec(statement);
  expect(() => running.scrub("")).toThrow(new DamageError("state", detail));
  expect(() => opened(sql)).toThrow(new DamageError("state", detail));
});

test("a scrub reports a row that is intact, but has lost its last write", () => {
  const sql = filled();
  const running = new SqlVersionedStore(sql);
  const earlier = sql.all("SELECT * FROM state_end");
  running.setOldestOffset(6);
  for (const row of earlier)
    sql.exec("INSERT OR REPLACE INTO state_end VALUES (?, ?, ?)", ...Object.values(row));
  expect(() => running.scrub("")).toThrow("a row of state_end has lost a write");
});

test.each(["state", "state_page", "state_end"])(
  "a state without the table %s can be discarded",
  (table) => {
    const sql = filled();
    sql.exec(`DROP TABLE ${table}`);
    expect(() => opened(sql)).toThrow(new DamageError("state", "a table is missing"));
    discardState(sql);
    expect(opened(sql)).toEqual({ ...EMPTY, wasOutdated: true });
    expect(opened(sql)).toEqual({ ...EMPTY, wasOutdated: false });
  },
);
