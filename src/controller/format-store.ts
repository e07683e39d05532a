/** Stores the format document, which is written once and read at every start. Corresponds to Kafka's meta.properties. */

import { assert } from "../base/assert.ts";
import type { Sql } from "../base/sql.ts";
import type { FormatDocument } from "./api/api.ts";

export interface FormatStore {
  /** Null until the controller is formatted. */
  load(): FormatDocument | null;
  /** Must be called once only. */
  save(document: FormatDocument): void;
}

/** The version of the whole storage layout. Increase it with every incompatible change of any table. */
const ROW_VERSION = 4;

export class SqlFormatStore implements FormatStore {
  readonly #sql: Sql;

  constructor(sql: Sql) {
    this.#sql = sql;
    sql.exec(
      "CREATE TABLE IF NOT EXISTS format (id INTEGER PRIMARY KEY, version INTEGER NOT NULL, document TEXT NOT NULL)",
    );
  }

  load(): FormatDocument | null {
    const [row] = this.#sql.all("SELECT version, document FROM format WHERE id = 0");
    if (row === undefined) return null;
    const { version, document } = row;
    assert(
      version === ROW_VERSION,
      `Cannot read the storage of another build: its layout has version ${version}, this build needs ${ROW_VERSION}. Create a new cluster`,
    );
    return JSON.parse(String(document)) as FormatDocument;
  }

  save(document: FormatDocument): void {
    assert(this.load() === null, "Cannot format: this controller is already formatted");
    this.#sql.exec(
      "INSERT INTO format (id, version, document) VALUES (0, ?, ?)",
      ROW_VERSION,
      JSON.stringify(document),
    );
  }
}
