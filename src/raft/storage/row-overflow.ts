/**
 * The bytes of a row of the log beyond `MAX_ROW_BYTES`. Only an Apache leader writes such batches, so the table does not exist
 * before the first one. The checksums of the row and of its batch cover these bytes too.
 */

import { concatBytes } from "../../base/concat-bytes.ts";
import type { Row, Sql } from "../../base/sql.ts";
import { MAX_ROW_BYTES } from "./raft-log.ts";
import { openTable, type Table } from "./verified-table.ts";

const TABLE: Table = {
  name: "raft_overflow",
  part: "log",
  columns: ["base_offset INTEGER NOT NULL", "position INTEGER NOT NULL", "bytes BLOB NOT NULL"],
  constraint: "PRIMARY KEY (base_offset, position)",
};

export class RowOverflow {
  readonly #sql: Sql;
  /** Undefined until it is needed. */
  #hasTable: boolean | undefined;

  constructor(sql: Sql) {
    this.#sql = sql;
  }

  /** Stores what does not fit in the row, and returns what does. */
  put(baseOffset: number, bytes: Uint8Array): Uint8Array {
    if (bytes.length <= MAX_ROW_BYTES) return bytes;
    openTable(this.#sql, TABLE);
    this.#hasTable = true;
    for (let position = MAX_ROW_BYTES; position < bytes.length; position += MAX_ROW_BYTES) {
      const part = bytes.subarray(position, position + MAX_ROW_BYTES);
      const statement = "INSERT OR REPLACE INTO raft_overflow VALUES (?, ?, ?)";
      this.#sql.exec(statement, baseOffset, position, part);
    }
    return bytes.subarray(0, MAX_ROW_BYTES);
  }

  /** The columns of a row with all its bytes. */
  completed(row: Row): Row {
    const { bytes, base_offset: baseOffset = null } = row;
    if (!(bytes instanceof Uint8Array) || bytes.length !== MAX_ROW_BYTES || !this.#exists())
      return row;
    const parts = this.#sql
      .all("SELECT bytes FROM raft_overflow WHERE base_offset = ? ORDER BY position", baseOffset)
      .flatMap((part) => (part.bytes instanceof Uint8Array ? [part.bytes] : []));
    return { ...row, bytes: concatBytes([bytes, ...parts]) };
  }

  /** Deletes the parts of the rows with a base offset from `first` to `last`, inclusive. */
  delete(first: number, last: number): void {
    if (!this.#exists()) return;
    this.#sql.exec("DELETE FROM raft_overflow WHERE base_offset BETWEEN ? AND ?", first, last);
  }

  #exists(): boolean {
    this.#hasTable ??= this.#sql.all(`PRAGMA table_info(${TABLE.name})`).length > 0;
    return this.#hasTable;
  }
}
