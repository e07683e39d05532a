/**
 * Damages rows of a database. It reads the schema, so it also covers tables and columns that are
 * added later.
 */

import type { Prng } from "../../../src/base/prng.ts";
import type { Sql, SqlValue } from "../../../src/base/sql.ts";
import { pick } from "../pick.ts";

/**
 * One in this many flips hits the type of a text or blob: the two differ in one bit of SQLite's
 * record header.
 */
const TYPE_FLIP_EVERY = 16;
/** The sizes in which SQLite stores an integer that JavaScript can represent. */
const INTEGER_BYTES = [1, 2, 3, 4, 6];
const NEWEST_ROWS = 4;

export function rowCount(sql: Sql, table: string): number {
  return Number(sql.all(`SELECT count(*) AS count FROM ${table}`)[0]?.count);
}

/**
 * Flips one bit in the `wanted` or a random column of a random row. Returns where; null if another
 * row has the resulting key.
 */
export function flipBit(sql: Sql, table: string, prng: Prng, wanted?: string): string | null {
  const columns = sql.all(`PRAGMA table_info(${table})`);
  const { name, pk } = columns.find((each) => each.name === wanted) ?? pick(prng, columns);
  const column = String(name);
  const isRowId = pk === 1 && columns.every((other) => Number(other.pk) < 2);
  const { where, place } = drawRows(sql, table, prng, 1);
  const [{ type, value = null } = {}] = sql.all(
    `SELECT typeof(${column}) AS type, iif(typeof(${column}) = 'text', CAST(${column} AS BLOB), ${column}) AS value
     FROM ${table} WHERE ${where}`,
  );
  const flipsType = value instanceof Uint8Array && prng.below(TYPE_FLIP_EVERY) === 0;
  const isText = (type === "text") !== flipsType;
  const changed = sql.all(
    `UPDATE OR IGNORE ${table} SET ${column} = ${isText ? "CAST(? AS TEXT)" : "?"} WHERE ${where} RETURNING 1`,
    flipsType ? value : flipped(value, isRowId, prng),
  );
  return changed.length === 0 ? null : `${place}, column ${column}${flipsType ? " (type)" : ""}`;
}

/**
 * Deletes up to `rows` adjacent rows, as the loss of a page does. Returns where; null if it has
 * deleted none. The last row of the log stays: without it the log has a lost tail, which only other
 * voters can reveal.
 */
export function deleteRows(sql: Sql, table: string, prng: Prng, rows: number): string | null {
  const { where, place } = drawRows(sql, table, prng, rows);
  const notLast = table === "raft_batch" ? "AND rowid < (SELECT max(rowid) FROM raft_batch)" : "";
  const deleted = sql.all(`DELETE FROM ${table} WHERE ${where} ${notLast} RETURNING 1`);
  return deleted.length === 0 ? null : `${place}, ${deleted.length} rows`;
}

/**
 * A condition that selects adjacent rows. A quarter of the draws start among the last rows, which
 * determine the end of a log.
 */
function drawRows(sql: Sql, table: string, prng: Prng, rows: number) {
  const keys = sql.all(`SELECT name FROM pragma_table_info('${table}') WHERE pk > 0 ORDER BY pk`);
  const key = keys.map(({ name }) => name).join() || "rowid";
  const count = rowCount(sql, table);
  const fromEnd = prng.below(prng.below(4) === 0 ? Math.min(count, NEWEST_ROWS) : count);
  const select = `SELECT ${key} FROM ${table} ORDER BY ${key} LIMIT ${rows} OFFSET ${count - 1 - fromEnd}`;
  const first = Object.values(sql.all(select)[0] ?? {}).join();
  return {
    where: `(${key}) IN (${select})`,
    place: `at ${first} (row ${count - fromEnd} of ${count})`,
  };
}

function flipped(value: SqlValue, isRowId: boolean, prng: Prng): SqlValue {
  // The type codes of NULL and of the integer 0 differ in one bit.
  if (value === null || typeof value === "string") return 0;
  if (typeof value === "number") {
    // A row id has seven bits in each byte, and no sign.
    if (isRowId) return value ^ (1 << prng.below(7 * Math.ceil(value.toString(2).length / 7)));
    const bits = 8 * (INTEGER_BYTES.find((size) => Math.abs(value) < 2 ** (8 * size - 1)) ?? 6);
    return Number(
      BigInt.asIntN(bits, BigInt(Math.trunc(value)) ^ (1n << BigInt(prng.below(bits)))),
    );
  }
  if (value.length === 0) return 0;
  const position = prng.below(value.length);
  const mask = 1 << prng.below(8);
  return value.map((byte, i) => (i === position ? byte ^ mask : byte));
}
