/**
 * The table that contains the batches of the log. A read verifies the columns of a row, and that it
 * is the requested row.
 */

import { DamageError } from "../../base/damage-error.ts";
import { RowOverflow } from "../../base/row-overflow.ts";
import type { Row, Sql } from "../../base/sql.ts";
import { openTable, type Table } from "../../base/verified-table.ts";
import { decodeRow, type LogRow, rowChecksum, rowDamage } from "./log-rows.ts";

const TABLE: Table = {
  name: "raft_batch",
  part: "log",
  columns: [
    "base_offset INTEGER PRIMARY KEY",
    "last_offset INTEGER NOT NULL",
    "epoch INTEGER NOT NULL",
    "control INTEGER NOT NULL",
    "bytes BLOB NOT NULL",
    "end_position INTEGER",
    "committed_end_offset INTEGER",
    "checksum INTEGER",
  ],
};

/** Rows per query: enough for a large fetch, few enough to limit the memory. */
const PAGE_ROWS = 64;
const PAGE_BYTES = 1_000_000;

export class BatchTable {
  readonly #sql: Sql;
  readonly #overflow: RowOverflow;
  /** The total size of the rows that `at` and `range` have read. */
  loadedBytes = 0;

  constructor(sql: Sql) {
    this.#sql = sql;
    this.#overflow = new RowOverflow(sql, "raft_batch_overflow");
    openTable(sql, TABLE);
    sql.exec(
      "CREATE INDEX IF NOT EXISTS raft_batch_control ON raft_batch (base_offset) WHERE control = 1",
    );
  }

  insert(row: LogRow): void {
    // OR REPLACE, because a row with a damaged key may occupy this key. A read of its real offset
    // still finds it missing.
    this.#sql.exec(
      "INSERT OR REPLACE INTO raft_batch VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
      row.baseOffset,
      row.lastOffset,
      row.leaderEpoch,
      row.control ? 1 : 0,
      this.#overflow.put({ key: 0, offset: row.baseOffset }, row.bytes),
      row.endPosition,
      row.committedEndOffset,
      rowChecksum(row),
    );
  }

  /**
   * Null if the table is empty. The query compares no key, so a damaged key cannot misdirect it.
   */
  last(): LogRow | null {
    const [row] = this.#sql.all("SELECT * FROM raft_batch ORDER BY base_offset DESC LIMIT 1");
    return row === undefined ? null : this.#decode(row);
  }

  /**
   * Throws if the log really continues at `endOffset`. A bit of the last key that flips from 1 to 0
   * sorts that row among the earlier ones, and the log would seem to end before it. This looks for
   * the row under each such key.
   */
  verifyEnd(endOffset: number): void {
    const digits = [...endOffset.toString(2)].reverse();
    const keys = digits.flatMap((digit, bit) => (digit === "1" ? [endOffset - 2 ** bit] : []));
    const [hidden] = this.#sql.all(
      `SELECT base_offset FROM raft_batch WHERE base_offset IN (${keys.map(() => "?").join()}) AND last_offset >= ?
       UNION ALL SELECT base_offset FROM raft_batch WHERE base_offset < 0 LIMIT 1`,
      ...keys,
      endOffset,
    );
    if (hidden !== undefined) throw rowDamage(Number(hidden.base_offset), "is out of order");
  }

  /** The row that contains `offset`, which must be in the log. */
  at(offset: number): LogRow {
    const [columns] = this.#sql.all(
      "SELECT * FROM raft_batch WHERE base_offset <= ? ORDER BY base_offset DESC LIMIT 1",
      offset,
    );
    const row = columns === undefined ? null : this.#decode(columns);
    if (row === null || row.baseOffset > offset || row.lastOffset < offset) throw missing(offset);
    this.loadedBytes += row.bytes.length;
    return row;
  }

  /**
   * The rows that contain the offsets `[offset, endOffset)` of the log. `wantedBytes` limits how
   * much one query reads.
   */
  *range(offset: number, endOffset: number, wantedBytes: number): Generator<LogRow> {
    if (offset >= endOffset) return;
    const first = this.at(offset);
    yield first;
    for (let next = first.lastOffset + 1; next < endOffset;) {
      const page = this.#page(next, Math.min(wantedBytes, PAGE_BYTES));
      if (page.length === 0) throw missing(next);
      for (const columns of page) {
        const row = this.#decode(columns);
        if (row.baseOffset !== next) throw missing(next);
        this.loadedBytes += row.bytes.length;
        yield row;
        next = row.lastOffset + 1;
        if (next >= endOffset) return;
      }
    }
  }

  /**
   * Finds the first row in `[offset, endOffset)` whose bytes after `headerBytes` differ from
   * `rest`. Returns its base offset, or `endOffset` if all match. The rows are not verified.
   */
  firstOther(offset: number, endOffset: number, headerBytes: number, rest: Uint8Array): number {
    const [row] = this.#sql.all(
      `SELECT base_offset FROM raft_batch WHERE base_offset >= ? AND base_offset < ?
       AND (length(bytes) != ? OR substr(bytes, ?) != ?) ORDER BY base_offset LIMIT 1`,
      offset,
      endOffset,
      headerBytes + rest.length,
      headerBytes + 1,
      rest,
    );
    return Number(row?.base_offset ?? endOffset);
  }

  deleteFrom(baseOffset: number): void {
    this.#sql.exec("DELETE FROM raft_batch WHERE base_offset >= ?", baseOffset);
    this.#overflow.delete({ key: 0, offset: baseOffset }, Number.MAX_SAFE_INTEGER);
  }

  /**
   * Deletes the first rows, about `maxBytes`, but not the one at `keptOffset` or later ones.
   * Returns their size in bytes. Only the order of their keys is verified, because nothing reads
   * these rows.
   */
  deleteBefore(keptOffset: number, maxBytes: number): number {
    const rows = this.#sizes(Number.MIN_SAFE_INTEGER, maxBytes);
    const count = rows.findIndex((row) => Number(row.base_offset) >= keptOffset);
    const [kept] = count === -1 ? [] : rows.splice(count);
    if (kept !== undefined && kept.base_offset !== keptOffset)
      throw rowDamage(Number(kept.base_offset), "is out of order");
    if (rows.length === 0) return 0;
    const lastKey = Number(rows.at(-1)?.base_offset);
    this.#sql.exec("DELETE FROM raft_batch WHERE base_offset <= ?", lastKey);
    this.#overflow.delete({ key: 0, offset: 0 }, lastKey);
    // A DELETE misses a row whose damaged key is out of order. Without this check, the cleaner
    // would retry that row forever.
    const [left] = this.#sql.all("SELECT base_offset FROM raft_batch ORDER BY base_offset LIMIT 1");
    if (left !== undefined && rows.some((row) => row.base_offset === left.base_offset))
      throw rowDamage(Number(left.base_offset), "is out of order");
    return rows.reduce((sum, { size }) => sum + Number(size), 0);
  }

  #decode(columns: Row): LogRow {
    const { bytes, base_offset: offset } = columns;
    if (!(bytes instanceof Uint8Array)) return decodeRow(columns);
    const whole = this.#overflow.completed({ key: 0, offset: Number(offset) }, bytes);
    return decodeRow(whole === bytes ? columns : { ...columns, bytes: whole });
  }

  /**
   * Reads about `maxBytes` of rows from offset `from`. Queries their sizes first, to limit memory.
   */
  #page(from: number, maxBytes: number): Row[] {
    return this.#sql.all(
      `SELECT * FROM raft_batch WHERE base_offset >= ? AND base_offset <= ? ORDER BY base_offset LIMIT ${PAGE_ROWS}`,
      from,
      Number(this.#sizes(from, maxBytes).at(-1)?.base_offset ?? from),
    );
  }

  /** The offsets and sizes of the next rows that fit in `maxBytes`. The first row always counts. */
  #sizes(from: number, maxBytes: number): Row[] {
    const rows = this.#sql.all(
      `SELECT base_offset, length(bytes) AS size FROM raft_batch
       WHERE base_offset >= ? ORDER BY base_offset LIMIT ${PAGE_ROWS}`,
      from,
    );
    let total = 0;
    return rows.filter(({ size }, i) => {
      total += Number(size);
      return i === 0 || total <= maxBytes;
    });
  }
}

function missing(offset: number): DamageError {
  return new DamageError("log", `no row contains offset ${offset}`);
}
