/** Stores how far a long scrub has come, so that it continues there after a restart. */

import type { Sql } from "../../../base/sql.ts";
import { checksumOf } from "../../../base/verified-table.ts";

/** The next part of the storage to verify. */
export type ScrubPosition =
  | { readonly part: "state"; readonly key: string }
  /** `endOffset` is fixed when we begin reading the log, which can grow faster than we read it. */
  | { readonly part: "log"; readonly offset: number; readonly endOffset: number }
  | { readonly part: "snapshots"; readonly position: number };

export interface ScrubPositionStore {
  /**
   * Returns null if no position is stored or it is damaged. The scrub then starts from the
   * beginning.
   */
  load(): ScrubPosition | null;
  save(position: ScrubPosition | null): void;
}

export class SqlScrubPositionStore implements ScrubPositionStore {
  readonly #sql: Sql;

  constructor(sql: Sql) {
    this.#sql = sql;
    sql.exec(
      "CREATE TABLE IF NOT EXISTS scrub (id INTEGER PRIMARY KEY, position TEXT NOT NULL, checksum INTEGER NOT NULL)",
    );
  }

  load(): ScrubPosition | null {
    const [row] = this.#sql.all("SELECT * FROM scrub");
    const text = String(row?.position);
    return row?.checksum === checksumOf([text]) ? (JSON.parse(text) as ScrubPosition) : null;
  }

  save(position: ScrubPosition | null): void {
    const text = JSON.stringify(position);
    this.#sql.exec("INSERT OR REPLACE INTO scrub VALUES (0, ?, ?)", text, checksumOf([text]));
  }
}
