/**
 * Stores values that are too large for one SQLite row. The first bytes stay in the row, and the
 * rest go into an overflow table. Such values are rare, so that table is created on demand. It
 * needs no checksums, because the value's own checksum covers all its bytes.
 */

import { concatBytes } from "./concat-bytes.ts";
import type { Sql } from "./sql.ts";

/** A Durable Object's row holds 2 MB, including its other columns. */
export const MAX_ROW_BYTES = 1_900_000;

/** Identifies the row of a value. */
export interface RowId {
  readonly key: string | number;
  readonly offset: number;
}

export class RowOverflow {
  readonly #sql: Sql;
  readonly #table: string;
  readonly #inRowBytes: number;
  /** Whether the overflow table exists. Undefined until we have looked. */
  #hasTable: boolean | undefined;

  /** The first `inRowBytes` of a value stay in its row. */
  constructor(sql: Sql, table: string, inRowBytes = MAX_ROW_BYTES) {
    this.#sql = sql;
    this.#table = table;
    this.#inRowBytes = inRowBytes;
  }

  /** Stores what does not fit in the row, and returns what does. */
  put({ key, offset }: RowId, bytes: Uint8Array): Uint8Array {
    if (bytes.length <= this.#inRowBytes) return bytes;
    this.#sql.exec(`CREATE TABLE IF NOT EXISTS ${this.#table} (
      key NOT NULL, offset INTEGER NOT NULL, position INTEGER NOT NULL, bytes BLOB NOT NULL, PRIMARY KEY (key, offset, position))`);
    this.#hasTable = true;
    this.delete({ key, offset });
    for (let position = this.#inRowBytes; position < bytes.length; position += MAX_ROW_BYTES) {
      const part = bytes.subarray(position, position + MAX_ROW_BYTES);
      this.#sql.exec(`INSERT INTO ${this.#table} VALUES (?, ?, ?, ?)`, key, offset, position, part);
    }
    return bytes.subarray(0, this.#inRowBytes);
  }

  /** Takes the bytes from a value's row, and returns the whole value. */
  completed({ key, offset }: RowId, bytes: Uint8Array): Uint8Array {
    if (bytes.length !== this.#inRowBytes || !this.#exists()) return bytes;
    const parts = this.#sql
      .all(
        `SELECT bytes FROM ${this.#table} WHERE key = ? AND offset = ? ORDER BY position`,
        key,
        offset,
      )
      .flatMap((part) => (part.bytes instanceof Uint8Array ? [part.bytes] : []));
    return concatBytes([bytes, ...parts]);
  }

  /** Deletes the parts of a row, and of the following rows of its key up to `lastOffset`. */
  delete({ key, offset }: RowId, lastOffset = offset): void {
    if (!this.#exists()) return;
    this.#sql.exec(
      `DELETE FROM ${this.#table} WHERE key = ? AND offset BETWEEN ? AND ?`,
      key,
      offset,
      lastOffset,
    );
  }

  #exists(): boolean {
    this.#hasTable ??= this.#sql.all(`PRAGMA table_info(${this.#table})`).length > 0;
    return this.#hasTable;
  }
}
