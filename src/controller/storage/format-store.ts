/**
 * Stores the format document, which is written once and read at every start. Corresponds to Kafka's
 * meta.properties.
 */

import { assert } from "../../base/assert.ts";
import { DamageError } from "../../base/damage-error.ts";
import { NEWER_BUILD_PHRASE } from "../../base/malformed-error.ts";
import { reportingDamage, type Sql } from "../../base/sql.ts";
import {
  checksumOf,
  onlyRow,
  openTable,
  parseObject,
  type Table,
} from "../../base/verified-table.ts";
import type { FormatDocument } from "../call-data/format-document.ts";

export interface FormatStore {
  /**
   * Null until the controller is formatted. Reads the storage on every call. Throws DamageError.
   */
  load(): FormatDocument | null;
  /**
   * Must be called once only, except to add the origin that a controller has learned
   * (`QuorumOrigin`).
   */
  save(document: FormatDocument): void;
}

/**
 * The version of the tables that cannot be rebuilt: format, election, log and snapshots. A change
 * of them that is not compatible in both directions needs a new version. For the state table see
 * `STATE_LAYOUT`.
 */
export const STORAGE_VERSION = 6;

/**
 * A build with another storage version wrote the database. The message tells the operator how to
 * continue.
 */
export class UnsupportedStorageError extends Error {}

const TABLE: Table = {
  name: "format",
  part: "format",
  columns: [
    "id INTEGER PRIMARY KEY",
    "version INTEGER NOT NULL",
    "document TEXT NOT NULL",
    "checksum INTEGER",
  ],
};

/** Drops the format document without reading it. A store that is created afterwards is empty. */
export function discardFormat(sql: Sql): void {
  sql.exec("DROP TABLE IF EXISTS format");
}

export class SqlFormatStore implements FormatStore {
  readonly #sql: Sql;
  #isFormatted = false;

  /**
   * Must be created before the other stores, which would take the tables of another build for
   * damaged ones.
   */
  constructor(sql: Sql) {
    this.#sql = reportingDamage(sql, "format");
    refuseOtherVersion(this.#sql);
    openTable(this.#sql, TABLE);
    this.load();
  }

  load(): FormatDocument | null {
    const row = onlyRow(this.#sql, TABLE);
    if (row === null && !this.#isFormatted) return null;
    if (row === null) throw new DamageError("format", "the document is missing");
    const { version, document, checksum } = row;
    if (checksum !== checksumOf([version, document]))
      throw new DamageError("format", "the document fails its checksum");
    this.#isFormatted = true;
    return parseObject(document, TABLE) as FormatDocument;
  }

  save(document: FormatDocument): void {
    const hasOrigin = document.node !== undefined && document.restore !== undefined;
    assert(
      hasOrigin || this.load() === null,
      "Cannot format: this controller is already formatted",
    );
    const text = JSON.stringify(document);
    this.#sql.exec(
      "INSERT OR REPLACE INTO format (id, version, document, checksum) VALUES (0, ?, ?, ?)",
      STORAGE_VERSION,
      text,
      checksumOf([STORAGE_VERSION, text]),
    );
    this.#isFormatted = true;
  }
}

/**
 * Throws if a build with another storage version wrote the database. A repair must not discard it
 * as damaged.
 */
function refuseOtherVersion(sql: Sql): void {
  if (sql.all("PRAGMA table_info(format)").length === 0) return;
  const { version, document, checksum } = onlyRow(sql, TABLE) ?? {};
  if (version === undefined || version === STORAGE_VERSION) return;
  // A flipped bit could also change the version, but would fail the checksum. The earliest storage
  // versions had no checksum column.
  if (checksum !== undefined && checksum !== checksumOf([version, document])) return;
  const origin =
    Number(version) > STORAGE_VERSION ? NEWER_BUILD_PHRASE : "written by an older build";
  throw new UnsupportedStorageError(
    `Unsupported storage version ${version}: the data was ${origin}, and this one needs version ${STORAGE_VERSION}. Use that build. To change builds, run \`quorate backup\` with it, and then \`quorate restore\` with this one into an empty folder or deployment. See docs/operating/backup.md`,
  );
}
