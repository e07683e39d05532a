// NodeSql replaces the SQL interface of a Durable Object in tests, and must behave like it.

import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { copyOpenDatabase, NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { testFolder } from "../../support/command.ts";

test("NodeSql returns values as they were bound", () => {
  const sql = new NodeSql();
  sql.exec("CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT, bytes BLOB, size INTEGER)");
  const bytes = new Uint8Array([1, 2, 3, 4]).subarray(1, 3);
  sql.exec("INSERT INTO t VALUES (?, ?, ?, ?)", 7, "seven", bytes, null);
  const rows = sql.all("SELECT * FROM t WHERE id = ? LIMIT ?", 7, 1);
  expect(rows).toHaveLength(1);
  expect({ ...rows[0] }).toEqual({
    id: 7,
    name: "seven",
    bytes: new Uint8Array([2, 3]),
    size: null,
  });
});

test("NodeSql rolls back a transaction that throws", () => {
  const sql = new NodeSql();
  sql.exec("CREATE TABLE t (id INTEGER PRIMARY KEY); CREATE TABLE u (id INTEGER PRIMARY KEY)");
  const step = () => {
    sql.exec("INSERT INTO t VALUES (?)", 1);
    throw new Error("halfway");
  };
  expect(() => sql.transactionSync(step)).toThrow("halfway");
  expect(sql.all("SELECT * FROM t")).toEqual([]);
});

test("NodeSql enforces the limits of Durable Objects", () => {
  const sql = new NodeSql();
  sql.exec("CREATE TABLE t (bytes BLOB)");
  const insert = (size: number) => sql.exec("INSERT INTO t VALUES (?)", new Uint8Array(size));
  insert(2_000_000);
  expect(() => insert(2_000_001)).toThrow("Cannot bind value");
});

test("a transaction that fills the database fails with that error", () => {
  const sql = new NodeSql();
  sql.exec("CREATE TABLE t (value BLOB); PRAGMA max_page_count = 3");
  const fill = () => sql.exec("INSERT INTO t VALUES (?)", new Uint8Array(100_000));
  expect(() => sql.transactionSync(fill)).toThrow("database or disk is full");
});

test.each([
  "ALTER TABLE t ADD COLUMN b DEFAULT 2",
  "DROP TABLE t; CREATE TABLE t (a, b); INSERT INTO t VALUES (1, 2)",
])("a statement that was used before returns the new column after %s", (change) => {
  const sql = new NodeSql();
  sql.exec("CREATE TABLE t (a); INSERT INTO t VALUES (1)");
  sql.all("SELECT * FROM t");
  sql.exec(change);
  expect(sql.all("SELECT * FROM t")).toEqual([{ a: 1, b: 2 }]);
});

test("a copy has the commits in the log of a crashed owner, and leaves its files unchanged", () => {
  const folder = testFolder();
  const [live, crashed] = [join(folder, "live"), join(folder, "crashed")];
  const owner = new NodeSql(live);
  owner.exec("PRAGMA journal_mode = WAL; CREATE TABLE t (a); INSERT INTO t VALUES (1)");
  const suffixes = ["", "-wal"];
  for (const suffix of suffixes) copyFileSync(live + suffix, crashed + suffix);
  owner.close();
  const files = () => suffixes.map((suffix) => readFileSync(crashed + suffix, "hex"));
  const before = files();

  copyOpenDatabase(crashed, join(folder, "copy"));

  expect(files()).toEqual(before);
  const copy = new NodeSql(join(folder, "copy"));
  expect(copy.all("SELECT * FROM t")).toEqual([{ a: 1 }]);
  copy.close();
});
