/**
 * Reserves a few empty pages that a full database can release. SQLite may need a free page even to
 * delete a row, so without them we could not delete the history. The reserve is a table of its own,
 * because dropping a table needs no free page.
 */

import type { Sql } from "../../base/sql.ts";

const RESERVED_BYTES = 65_536;
/** A smaller database gets no reserve, which would be a large part of its billed storage. */
const MIN_USED_BYTES = 2 ** 20;

export class SpaceReserve {
  readonly #sql: Sql;
  #isKept = false;

  constructor(sql: Sql) {
    this.#sql = sql;
  }

  /** Creates the reserve if a database of this size needs one and has none. */
  keep(usedBytes: number): void {
    if (this.#isKept || usedBytes < MIN_USED_BYTES) return;
    this.#sql.exec(
      `CREATE TABLE IF NOT EXISTS reserve AS SELECT zeroblob(${RESERVED_BYTES}) AS bytes`,
    );
    this.#isKept = true;
  }

  release(): void {
    this.#sql.exec("DROP TABLE IF EXISTS reserve");
    this.#isKept = false;
  }
}
