/**
 * Stores what the cleaner knows about the size and the age of the state's history, so that its
 * limits hold across restarts. Losing these marks is harmless: the history then stays longer.
 */

import { reportingDamage, type Sql } from "../../base/sql.ts";
import { checksumOf } from "../../base/verified-table.ts";

/** The row bytes that had been written when an offset was committed. */
export interface SizeMark {
  readonly offset: number;
  readonly writtenBytes: number;
}

/** The end of a snapshot, and the time of its last record. */
export interface TimeMark {
  readonly endOffset: number;
  readonly lastTimestampMs: number;
  /** When the snapshot was written. Earlier builds did not store this. */
  readonly createdMs?: number;
}

interface Marks {
  /** The row bytes written up to the end of the stored state. A start replays the later ones. */
  readonly writtenBytes: number;
  /** See `HistorySize.exceededOffset`. */
  readonly exceededOffset: number;
  readonly sizes: readonly SizeMark[];
  /** Of snapshots that were deleted before they had expired, oldest first. */
  readonly times: readonly TimeMark[];
  /** Where the limit on size last moved the start of the log. */
  readonly cutOffset?: number;
}

const NO_MARKS: Marks = { writtenBytes: 0, exceededOffset: -1, sizes: [], times: [] };

/** Drops the marks without reading them. They describe one state, so they go with it. */
export function discardHistoryMarks(sql: Sql): void {
  sql.exec("DROP TABLE IF EXISTS history_marks");
}

export class HistoryMarks {
  readonly #sql: Sql | null;
  #marks: Marks | null = null;

  /** Without a database, the marks last until the next start. */
  constructor(sql: Sql | null) {
    this.#sql = sql && reportingDamage(sql, "state");
  }

  /** Can throw a DamageError. */
  get current(): Marks {
    this.#marks ??= this.#load();
    return this.#marks;
  }

  update(change: Partial<Marks>): void {
    this.#marks = { ...this.current, ...change };
    const text = JSON.stringify(this.#marks);
    // We create the table this late, because a full database must be able to open without it.
    this.#sql?.exec(
      "CREATE TABLE IF NOT EXISTS history_marks (id INTEGER PRIMARY KEY, marks TEXT NOT NULL, checksum INTEGER NOT NULL)",
    );
    this.#sql?.exec(
      "INSERT OR REPLACE INTO history_marks VALUES (0, ?, ?)",
      text,
      checksumOf([text]),
    );
  }

  #load(): Marks {
    const sql = this.#sql;
    if (sql === null || sql.all("PRAGMA table_info(history_marks)").length === 0) return NO_MARKS;
    const [row] = sql.all("SELECT * FROM history_marks");
    const text = String(row?.marks);
    return row?.checksum === checksumOf([text]) ? (JSON.parse(text) as Marks) : NO_MARKS;
  }
}
