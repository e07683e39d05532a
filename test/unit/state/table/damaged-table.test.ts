/** After any damage, the state table returns the right result or throws DamageError. */

import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { DamageError } from "../../../../src/base/damage-error.ts";
import { MAX_ROW_BYTES } from "../../../../src/base/row-overflow.ts";
import { rowOf } from "../../../../src/state/table/merged-rows.ts";
import { discardState, IN_ROW_BYTES } from "../../../../src/state/table/sql-state-end.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import { makeTestFolder } from "../../../harness/kafka/test-folder.ts";
import { isLongRun } from "../../../layers.ts";
import { pruneAll } from "../../../support/memory-versioned-store.ts";
import { runTrial, TREES } from "./damaged-table.ts";

const folder = makeTestFolder("damaged-table");
afterAll(() => folder.remove());

const RUNS = { numRuns: isLongRun() ? 200 : 6 };
const value = Uint8Array.of(1);

describe.each(TREES)("in the b-tree %s", (tree) => {
  const forAnySeed = (run: (seed: number) => boolean | undefined) =>
    fc.assert(fc.property(fc.noBias(fc.nat()), run), { ...RUNS, endOnFailure: true });

  test.each(["key or offset", "any byte of a row"] as const)(
    "a flipped bit in %s causes no wrong result, also after further writes",
    (damage) => forAnySeed((seed) => void runTrial(folder.path, damage, seed, tree)),
  );

  test("a flipped bit in the header of a page is found by a scrub, or causes no wrong result", async () => {
    await forAnySeed((seed) => void runTrial(folder.path, "page header", seed, tree));
  });

  test("missing rows are found by a scrub, and cause no wrong result after further writes", async () => {
    await forAnySeed((seed) => runTrial(folder.path, "missing rows", seed, tree));
  });
});

test.each([121, 715, 1176])(
  "a scrub finds the pointer to an old copy of a row with seed %i",
  (seed) => {
    expect(runTrial(folder.path, "page header", seed)).toBe(true);
  },
);

test("cells that a damaged count adds to a page escape a scrub, but cause no wrong result", () => {
  expect(runTrial(folder.path, "page header", 948541232)).toBe(false);
});

function storeWith(...offsets: number[]) {
  const sql = new NodeSql();
  const store = new SqlVersionedStore(sql);
  for (const offset of offsets) store.putAll(offset, [{ key: "topic-name/orders", value }]);
  return { sql, store };
}

function scrubbedParts(store: SqlVersionedStore): number {
  let parts = 0;
  for (let start: string | null = ""; start !== null; parts++) start = store.scrub(start);
  return parts;
}

const MISSING = new DamageError(
  "state",
  "a row is missing or misplaced at a row of kind topic-name",
);

test("a topic whose key is damaged does not count as absent, and cannot be written again", () => {
  const { sql, store } = storeWith(1);
  sql.exec("UPDATE state SET key = 'topic-name/orderw' WHERE key = 'topic-name/orders'");
  expect(() => store.seek("topic-name/orders", 1)).toThrow(MISSING);
  expect(() => store.putAll(2, [{ key: "topic-name/orders", value }])).toThrow(MISSING);
  discardState(sql);
  expect(scrubbedParts(new SqlVersionedStore(sql))).toBe(2);
});

test("an older version does not replace a missing one, and is not pruned for it", () => {
  const { sql, store } = storeWith(1, 2);
  sql.exec("DELETE FROM state WHERE offset = 2");
  expect(store.get("topic-name/orders", 1)?.offset).toBe(1);
  expect(() => store.get("topic-name/orders", 2)).toThrow(MISSING);
  expect(() => pruneAll(store, 2)).toThrow(MISSING);
});

test.each(["NULL", "x''", "x'03'", "x'0101'"])("a value that has become %s is damage", (stored) => {
  const { sql, store } = storeWith(1);
  sql.exec(`UPDATE state SET value = ${stored} WHERE offset = 1`);
  // A new link keeps the checksum of the value.
  store.putAll(2, [{ key: "topic-name/payments", value }]);
  expect(() => store.get("topic-name/orders", 2)).toThrow(DamageError);
  expect(() => scrubbedParts(store)).toThrow(DamageError);
});

test("a scrub finds a value in the first row, which is a tombstone", () => {
  const { sql, store } = storeWith(1);
  sql.exec("UPDATE state SET value = 0 WHERE key = ''");
  expect(() => scrubbedParts(store)).toThrow(DamageError);
});

test("a write fails when SQLite does not change the link of the previous version", () => {
  const { sql, store } = storeWith(1);
  sql.exec("CREATE TRIGGER missed BEFORE UPDATE ON state BEGIN SELECT RAISE(IGNORE); END");
  expect(() => store.putAll(2, [{ key: "topic-name/orders", value }])).toThrow(
    new DamageError("state", "a write has changed 1 of 2 rows"),
  );
});

test("a scrub finds a deleted version that has returned", () => {
  const { sql, store } = storeWith(1, 2);
  sql.exec("CREATE TABLE old AS SELECT * FROM state WHERE offset = 1");
  pruneAll(store, 2);
  sql.exec("INSERT INTO state SELECT * FROM old");
  expect(() => scrubbedParts(store)).toThrow(
    new DamageError("state", "an unlinked row follows the first row"),
  );
});

test("a scrub divides the versions of one row into parts, and reaches those beyond the end", () => {
  const { sql, store } = storeWith(...Array.from({ length: 600 }, (_, offset) => offset));
  store.lowerEnd(10);
  expect(scrubbedParts(store)).toBe(6);
  sql.exec("UPDATE state SET value = x'03' WHERE offset = 599");
  expect(() => scrubbedParts(store)).toThrow(
    "the value of a row of kind topic-name at offset 599 fails its checksum",
  );
});

test("a part of a scrub reads few large values", () => {
  const { sql, store } = storeWith();
  for (let i = 0; i < 5; i++) store.putAll(i, [{ key: "a", value: new Uint8Array(200_000) }]);
  expect(scrubbedParts(store)).toBe(4);
  sql.exec("UPDATE state SET value = ? WHERE offset = 4", new Uint8Array(200_000).fill(1, -1));
  expect(() => scrubbedParts(store)).toThrow(
    "the value of a row of kind a at offset 4 fails its checksum",
  );
});

test("a value that exceeds a row is stored in parts, which are verified and deleted with it", () => {
  const { sql, store } = storeWith();
  const large = new Uint8Array(IN_ROW_BYTES + MAX_ROW_BYTES + 1).fill(1, -1);
  const parts = () => sql.all("SELECT offset FROM state_overflow").map(({ offset }) => offset);
  for (const offset of [1, 2]) store.putAll(offset, [{ key: "a", value: large }]);
  const [row] = store.scan({ start: "a", end: "b" }, 2, 1);
  expect([row?.value.length, row?.value.at(-1), parts()]).toEqual([large.length, 1, [1, 1, 2, 2]]);
  store.truncate(2);
  expect(parts()).toEqual([1, 1]);
  sql.exec("UPDATE state_overflow SET bytes = x'02' WHERE length(bytes) = 1");
  expect(() => store.get("a", 1)).toThrow(DamageError);
});

test("the table keeps 8 KiB of a value, and returns the whole value beside others", () => {
  const { sql, store } = storeWith();
  const lengths = [8191, 8192, 8193, 320_000, 1];
  const keys = lengths.map((_, i) => `a${i}`);
  store.putAll(
    1,
    lengths.map((length, i) => ({ key: `a${i}`, value: new Uint8Array(length).fill(i) })),
  );
  expect(sql.all("SELECT max(length(value)) AS bytes FROM state")).toEqual([{ bytes: 8192 }]);
  for (const rows of [store.getAll(keys, 1), store.scan({ start: "a", end: "b" }, 1, 10)])
    expect(rows.map((row) => row?.value.length)).toEqual(lengths);
});

test("a scrub finds a row that the chain of rows passes over", () => {
  const { sql, store } = storeWith(1, 3);
  const [row] = storeWith(2).sql.all("SELECT * FROM state WHERE key = 'topic-name/orders'");
  const values = Object.values(row!);
  sql.exec(`INSERT INTO state VALUES (${values.map(() => "?")})`, ...values);
  expect(() => scrubbedParts(store)).toThrow("an unlinked row follows");
});

test("the new end of a row is not mistaken for the whole row if its stored part is missing", () => {
  expect(() => rowOf({ key: "a", offset: 2, value, grows: true }, null)).toThrow(
    new DamageError("state", "a row that has grown is missing"),
  );
});
