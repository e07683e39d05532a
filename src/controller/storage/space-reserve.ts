/**
 * A few pages without content, which a full database can give up first. SQLite may split a page
 * while it deletes a row of the state, so without a free page the history could not be deleted.
 * Dropping a table needs none.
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
