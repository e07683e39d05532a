/** Stores the format document, which is written once and read at every start. Corresponds to Kafka's meta.properties. */

import { assert } from "../base/assert.ts";
import { DamageError } from "../base/damage-error.ts";
import { reportingDamage, type Sql, type SqlValue } from "../base/sql.ts";
import {
  checksumOf,
  onlyRow,
  openTable,
  parseObject,
  type Table,
} from "../raft/storage/verified-table.ts";
import type { FormatDocument } from "./api/format-document.ts";

export interface FormatStore {
  /** Null until the controller is formatted. Reads the storage on every call. Throws DamageError. */
  load(): FormatDocument | null;
  /** Must be called once only, except to add the origin that a controller has learned (`QuorumOrigin`). */
  save(document: FormatDocument): void;
}

/**
 * The version of the tables that cannot be rebuilt: format, election, log and snapshots. A change of them that is not compatible
 * in both directions needs a new version. For the state table see `STATE_LAYOUT`.
 */
const ROW_VERSION = 5;
/** Builds without checksums. Their storage is taken over, and marked so that they refuse it afterwards. */
const UPGRADED_VERSIONS: readonly unknown[] = [3, 4];
const UNSUPPORTED_VERSIONS: readonly unknown[] = [1, 2];

const TABLE: Table = {
  name: "format",
  part: "format",
  columns: ["id INTEGER PRIMARY KEY", "version INTEGER NOT NULL", "document TEXT NOT NULL"],
  addedColumns: ["checksum INTEGER"],
};

/** Drops the format document without reading it. A store that is created afterwards is empty. */
export function discardFormat(sql: Sql): void {
  sql.exec("DROP TABLE IF EXISTS format");
}

export class SqlFormatStore implements FormatStore {
  readonly #sql: Sql;
  #isFormatted = false;

  /** Must be created before the other stores, which would take the tables of another build for damaged ones. */
  constructor(sql: Sql) {
    this.#sql = reportingDamage(sql, "format");
    if (openTable(this.#sql, TABLE)) this.#upgrade();
    this.load();
  }

  load(): FormatDocument | null {
    const row = onlyRow(this.#sql, TABLE);
    if (row === null && !this.#isFormatted) return null;
    if (row === null) throw new DamageError("format", "the document is missing");
    const { version, document, checksum } = row;
    if (checksum !== checksumOf([version, document]))
      throw new DamageError("format", "the document fails its checksum");
    assert(version === ROW_VERSION, otherBuild(version));
    this.#isFormatted = true;
    return parseObject(document, TABLE) as FormatDocument;
  }

  save(document: FormatDocument): void {
    const hasOrigin = document.node !== undefined && document.restore !== undefined;
    assert(
      hasOrigin || this.load() === null,
      "Cannot format: this controller is already formatted",
    );
    this.#write(JSON.stringify(document));
  }

  /** Adds the checksum to the row of an earlier build. A row with an unknown version gets none, so `load` reports it. */
  #upgrade(): void {
    const { version, document } = onlyRow(this.#sql, TABLE) ?? {};
    assert(!UNSUPPORTED_VERSIONS.includes(version), otherBuild(version));
    if (!UPGRADED_VERSIONS.includes(version)) return;
    parseObject(document, TABLE);
    this.#write(String(document));
  }

  #write(document: string): void {
    this.#sql.exec(
      "INSERT OR REPLACE INTO format (id, version, document, checksum) VALUES (0, ?, ?, ?)",
      ROW_VERSION,
      document,
      checksumOf([ROW_VERSION, document]),
    );
    this.#isFormatted = true;
  }
}

function otherBuild(version: SqlValue | undefined): string {
  return `Cannot read the storage of another build: its layout has version ${version}, this build needs ${ROW_VERSION}. Start the build that wrote it`;
}
