/**
 * The versioned table in SQLite. All reads seek: `get` needs one seek, `scan` two for each returned row, independent of
 * the history. There is no index by offset: it would double the rows written, and truncations of stored rows are rare.
 */

import { bytesToHex } from "@noble/hashes/utils.js";
import { assert, present } from "../../base/assert.ts";
import { BulkInsert } from "../../base/bulk-insert.ts";
import type { Sql, Row as SqlRow } from "../../base/sql.ts";
import { UINT48_BYTES } from "../../base/uint48.ts";
import type { RowVersion } from "./row-buffer.ts";
import {
  GROWING_ROWS,
  type GrowingRows,
  growingRowsOf,
  lastOffsetOf,
  offsetBytes,
} from "./rows/growing-rows.ts";
import { STATE_LAYOUT } from "./rows/layout.ts";
import { KEYS_END, type KeyRange, type RowKey } from "./rows/row-key.ts";
import { INDEX_ENTRY_BYTES } from "./rows/small-rows.ts";
import { readVersions } from "./sql-bulk-read.ts";
import { deleteNewest, pruneWindow } from "./sql-deletion.ts";
import { SqlStateEnd } from "./sql-state-end.ts";
import type { NewRow, Row, VersionedStore } from "./versioned-store.ts";
import { type BulkStore, VERSIONS_PER_WINDOW } from "./write-behind-store.ts";

const GET =
  "SELECT offset, value FROM state WHERE key = ? AND offset <= ? ORDER BY offset DESC LIMIT 1";

const WINDOW_END = `SELECT key FROM state WHERE key > ? AND key < ? ORDER BY key LIMIT 1 OFFSET ${VERSIONS_PER_WINDOW}`;

const KEY_AFTER = "SELECT key FROM state WHERE key > ? ORDER BY key LIMIT 1";

/** A statement costs more than a seek. The second part runs only if the first one finds no live row. */
const SEEK = `SELECT offset, value FROM (${GET}) WHERE value IS NOT NULL
UNION ALL SELECT NULL, (${KEY_AFTER}) LIMIT 1`;

/** The keys of a range, with one seek from each to the next. */
const KEYS = `WITH RECURSIVE keys(key) AS (
  SELECT (SELECT key FROM state WHERE key >= ? AND key < ? ORDER BY key LIMIT 1)
  UNION ALL
  SELECT (SELECT key FROM state WHERE key > keys.key AND key < ? ORDER BY key LIMIT 1)
  FROM keys WHERE keys.key IS NOT NULL
)`;

const LAST_WRITE = `${KEYS}
SELECT max((SELECT offset FROM state WHERE key = keys.key AND offset <= ? ORDER BY offset DESC LIMIT 1)) AS offset FROM keys`;

/** Seeks the version of each key. With a bare parameter as its limit, SQLite would compile the statement again for each call. */
const SCAN = `${KEYS}
SELECT keys.key AS key, state.offset AS offset, state.value AS value
FROM keys CROSS JOIN state ON state.key = keys.key AND state.offset = (
  SELECT offset FROM state WHERE key = keys.key AND offset <= ? ORDER BY offset DESC LIMIT 1
)
WHERE state.value IS NOT NULL
LIMIT ? + 0`;

/**
 * With OR REPLACE, SQLite copies each changed page so that it can undo the statement. That is not needed: an error discards
 * the whole transaction.
 */
const UPSERT = {
  into: "INSERT OR FAIL INTO state (key, offset, value)",
  onConflict: "ON CONFLICT DO UPDATE SET value = excluded.value",
};

const VERSIONS = new BulkInsert<RowVersion>({
  ...UPSERT,
  row: "(?, ?, ?)",
  sizes: [32, 8, 4, 2, 1],
  valuesOf: ({ key, offset, value }) => [key, offset, value],
});

/** Growing rows with entries that were added at or after an offset. */
const GROWN_FROM = `SELECT key, offset, value FROM state
  WHERE key >= ? AND key < ? AND +key >= ? AND +key < ? AND length(key) = ? AND substr(value, -${UINT48_BYTES}) >= ? LIMIT ?`;
const GROWN_PER_QUERY = 512;

/** Index entries, whose value is constant. */
const ENTRIES = new BulkInsert<RowVersion>({
  ...UPSERT,
  row: `(?, ?, x'${bytesToHex(INDEX_ENTRY_BYTES)}')`,
  sizes: [48, 12, 3, 1],
  valuesOf: ({ key, offset }) => [key, offset],
});

export class SqlVersionedStore implements BulkStore, VersionedStore {
  readonly #sql: Sql;
  readonly #end: SqlStateEnd;

  constructor(sql: Sql, layout = STATE_LAYOUT) {
    this.#sql = sql;
    this.#end = new SqlStateEnd(sql, layout);
  }

  get wasOutdated(): boolean {
    return this.#end.wasOutdated;
  }

  get oldestOffset(): number {
    return this.#end.get("oldestOffset");
  }

  get endOffset(): number {
    return this.#end.get("endOffset");
  }

  get hasRowsBeyondEnd(): boolean {
    return this.#end.get("hasRowsBeyondEnd") === 1;
  }

  get(key: RowKey, atOffset: number): Row | null {
    const [row] = this.#sql.all(GET, key, atOffset);
    return row === undefined || row.value === null ? null : rowAt(rowOf(key, row), atOffset);
  }

  getAll(keys: readonly RowKey[], atOffset: number): (Row | null)[] {
    const rows = readVersions(this.#sql, keys, atOffset);
    return keys.map((key, i) => {
      const row = rows[i] ?? null;
      return row === "large" ? this.get(key, atOffset) : row && rowAt(row, atOffset);
    });
  }

  scan(range: { start: RowKey; end: RowKey }, atOffset: number, limit: number): Row[] {
    if (range.start >= range.end || limit <= 0) return [];
    const { start, end } = range;
    const rows = this.#sql.all(SCAN, start, end, end, atOffset, limit);
    return rows.map((row) => rowAt(rowOf(String(row.key), row), atOffset));
  }

  lastWriteOffset({ start, end }: KeyRange, atOffset: number): number {
    return Number(this.#sql.all(LAST_WRITE, start, end, end, atOffset)[0]?.offset ?? -1);
  }

  windowEnd({ start, end }: KeyRange): RowKey {
    const [row] = this.#sql.all(WINDOW_END, start, end);
    return row === undefined ? end : String(row.key);
  }

  keyAfter(key: RowKey): RowKey | null {
    const [row] = this.#sql.all(KEY_AFTER, key);
    return row === undefined ? null : String(row.key);
  }

  seek(key: RowKey, atOffset: number): Row | RowKey | null {
    const row = present(this.#sql.all(SEEK, key, atOffset, key)[0], "Cannot seek: no result");
    if (row.offset !== null) return rowAt(rowOf(key, row), atOffset);
    return row.value === null ? null : String(row.value);
  }

  putAll(offset: number, rows: readonly NewRow[]): void {
    const versions = rows.map(({ key, value }) => ({ key, offset, value }));
    this.putVersions(versions, Math.max(this.endOffset, offset + 1));
  }

  /** Of a row that only grows, the last version is written. `rowAt` derives its value at earlier offsets. */
  putVersions(rows: readonly RowVersion[], endOffset: number): void {
    const versions: RowVersion[] = [];
    const entries: RowVersion[] = [];
    for (const row of rows) {
      const last = versions.at(-1);
      if (row.value === INDEX_ENTRY_BYTES) entries.push(row);
      else if (row.grows === true && last?.key === row.key) {
        versions[versions.length - 1] = { key: last.key, offset: last.offset, value: row.value };
      } else versions.push(row);
    }
    VERSIONS.run(this.#sql, versions);
    ENTRIES.run(this.#sql, entries);
    if (endOffset > this.endOffset) this.#setEnd(endOffset, false);
    else if (!this.hasRowsBeyondEnd) this.#setEnd(endOffset, true);
  }

  lowerEnd(endOffset: number): void {
    this.#setEnd(endOffset, true);
  }

  deleteBeyondEnd(start: RowKey): RowKey | null {
    if (deleteNewest(this.#sql, start, this.endOffset)) return start;
    const end = this.windowEnd({ start, end: KEYS_END });
    const endOffset = this.endOffset;
    this.#sql.exec(
      "DELETE FROM state WHERE key >= ? AND key < ? AND offset >= ?",
      start,
      end,
      endOffset,
    );
    for (const rows of GROWING_ROWS) this.#shorten(rows, { start, end }, endOffset);
    if (end !== KEYS_END) return end;
    this.#setEnd(endOffset, false);
    return null;
  }

  truncate(endOffset: number): void {
    if (endOffset >= this.endOffset) return;
    this.lowerEnd(endOffset);
    for (let start: RowKey | null = ""; start !== null; ) start = this.deleteBeyondEnd(start);
  }

  setOldestOffset(offset: number): void {
    this.#end.set("oldestOffset", offset);
    this.#end.set("isPruned", 0);
  }

  prune(start: RowKey): RowKey | null {
    if (this.#end.get("isPruned") === 1) return null;
    const next = pruneWindow(this.#sql, start, this.oldestOffset);
    if (next === null) this.#end.set("isPruned", 1);
    return next;
  }

  scrub(start: RowKey): RowKey | null {
    if (start === "") this.#end.verify();
    return null;
  }

  /** Removes the entries that were added at or after `endOffset` from the growing rows in a range. */
  #shorten(
    { range, keyLength, valueAt }: GrowingRows,
    { start, end }: KeyRange,
    endOffset: number,
  ): void {
    if (end <= range.start || start >= range.end) return;
    const condition = [start, end, range.start, range.end, keyLength];
    for (;;) {
      const from = offsetBytes(endOffset);
      const rows = this.#sql.all(GROWN_FROM, ...condition, from, GROWN_PER_QUERY);
      if (rows.length === 0) return;
      const shorter = rows.map((row) => rowOf(String(row.key), row));
      VERSIONS.run(
        this.#sql,
        shorter.map(({ key, offset, value }) => ({
          key,
          offset,
          value: valueAt(value, endOffset - 1),
        })),
      );
    }
  }

  #setEnd(endOffset: number, hasRowsBeyondEnd: boolean): void {
    this.#end.set("endOffset", endOffset);
    this.#end.set("hasRowsBeyondEnd", Number(hasRowsBeyondEnd));
  }
}

/** The value of a row at an offset, where one stored version stands for several. */
function rowAt(row: Row, atOffset: number): Row {
  const value = growingRowsOf(row.key)?.valueAt(row.value, atOffset);
  if (value === undefined) return row;
  return { key: row.key, offset: Math.max(row.offset, lastOffsetOf(value)), value };
}

function rowOf(key: RowKey, row: SqlRow): Row {
  const { value } = row;
  assert(value instanceof Uint8Array, `Cannot read row ${key}: its value is not bytes`);
  return { key, offset: Number(row.offset), value };
}
