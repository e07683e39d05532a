/**
 * The versioned table in SQLite. All reads seek: `get` needs one seek, `scan` two or three for each key, independent of the
 * history. There is no index by offset: it would double the rows written, and truncations of stored rows are rare. Each
 * method has the right result or throws DamageError.
 */

import { reportingDamage, type Sql } from "../../base/sql.ts";
import { CHAIN_END, CHAIN_START, type LinkedVersion } from "./linked-version.ts";
import type { RowVersion } from "./row-buffer.ts";
import { growingRowsOf, lastOffsetOf } from "./rows/growing-rows.ts";
import { STATE_LAYOUT } from "./rows/layout.ts";
import type { KeyRange, RowKey } from "./rows/row-key.ts";
import {
  keyAfterVersions,
  LAST_OFFSET,
  VALUES_PER_READ,
  versionAt,
  versionsAt,
  versionsFrom,
  versionsIn,
  WITH_VALUES,
  WITHOUT_VALUES,
} from "./sql-chain-reader.ts";
import { insertVersions } from "./sql-chain-writer.ts";
import { prunePart, truncatePart } from "./sql-deletion.ts";
import { SqlStateEnd } from "./sql-state-end.ts";
import type { NewRow, Row, VersionedStore } from "./versioned-store.ts";
import { type BulkStore, type OnDeleted, VERSIONS_PER_WINDOW } from "./write-behind-store.ts";

/** A part of a scrub ends when it has read this much of the values that have to be read alone. */
const SCRUBBED_BYTES = 262_144;

export class SqlVersionedStore implements BulkStore, VersionedStore {
  readonly #sql: Sql;
  readonly #end: SqlStateEnd;

  constructor(sql: Sql, layout = STATE_LAYOUT) {
    this.#sql = reportingDamage(sql, "state");
    this.#end = new SqlStateEnd(this.#sql, layout);
  }

  get wasOutdated(): boolean {
    return this.#end.wasOutdated;
  }

  get oldestOffset(): number {
    return this.#end.get("oldestOffset");
  }

  get endOffset(): number {
    return this.#end.get("endOffset");
  }

  get hasRowsBeyondEnd(): boolean {
    return this.#end.get("hasRowsBeyondEnd") === 1;
  }

  get(key: RowKey, atOffset: number): Row | null {
    return rowAt(key, versionAt(this.#sql, { key, offset: atOffset }, WITH_VALUES), atOffset);
  }

  getAll(keys: readonly RowKey[], atOffset: number): (Row | null)[] {
    const positions = keys.map((key) => ({ key, offset: atOffset }));
    const versions = versionsAt(this.#sql, positions, WITH_VALUES);
    return versions.map((version, i) => rowAt(keys[i] ?? "", version, atOffset));
  }

  scan(range: KeyRange, atOffset: number, limit: number, onDeleted?: OnDeleted): Row[] {
    const rows: Row[] = [];
    if (limit <= 0) return rows;
    const options = { hasValues: true, expected: limit };
    const deleted = { start: range.start, count: 0 };
    for (const version of versionsIn(this.#sql, range, atOffset, options)) {
      const row = rowAt(version.key, version, atOffset);
      if (row === null) {
        if (deleted.count++ === 0) deleted.start = version.key;
        continue;
      }
      if (deleted.count > 0) onDeleted?.({ start: deleted.start, end: row.key }, deleted.count);
      deleted.count = 0;
      if (rows.push(row) >= limit) break;
    }
    if (deleted.count > 0) onDeleted?.({ start: deleted.start, end: range.end }, deleted.count);
    return rows;
  }

  lastWriteOffset(range: KeyRange, atOffset: number): number {
    const options = { hasValues: false, expected: VALUES_PER_READ };
    let last = -1;
    for (const { offset } of versionsIn(this.#sql, range, atOffset, options)) {
      last = Math.max(last, offset);
    }
    return last;
  }

  windowEnd(range: KeyRange): RowKey {
    return keyAfterVersions(this.#sql, range, VERSIONS_PER_WINDOW);
  }

  keyAfter(key: RowKey): RowKey | null {
    return keyOrNull(versionAt(this.#sql, { key, offset: LAST_OFFSET }, WITHOUT_VALUES).next.key);
  }

  seek(key: RowKey, atOffset: number): Row | RowKey | null {
    const version = versionAt(this.#sql, { key, offset: atOffset }, WITH_VALUES);
    const { next } = version;
    return (
      rowAt(key, version, atOffset) ?? (next.key === key ? this.keyAfter(key) : keyOrNull(next.key))
    );
  }

  putAll(offset: number, rows: readonly NewRow[]): void {
    const versions = rows.map(({ key, value }) => ({ key, offset, value }));
    this.putVersions(versions, Math.max(this.endOffset, offset + 1));
  }

  /** Of a row that only grows, the last version is written. `rowAt` derives its value at earlier offsets. */
  putVersions(rows: readonly RowVersion[], endOffset: number): void {
    const versions: RowVersion[] = [];
    for (const row of rows) {
      const last = versions.at(-1);
      if (row.grows === true && last?.key === row.key) {
        versions[versions.length - 1] = { key: last.key, offset: last.offset, value: row.value };
      } else versions.push(row);
    }
    insertVersions(this.#sql, versions);
    if (endOffset > this.endOffset) this.#setEnd(endOffset, false);
    else if (!this.hasRowsBeyondEnd) this.#setEnd(endOffset, true);
  }

  lowerEnd(endOffset: number): void {
    this.#setEnd(endOffset, true);
  }

  deleteBeyondEnd(start: RowKey): RowKey | null {
    const next = truncatePart(this.#sql, start, this.endOffset);
    if (next === null) this.#setEnd(this.endOffset, false);
    return next;
  }

  truncate(endOffset: number): void {
    if (endOffset >= this.endOffset) return;
    this.lowerEnd(endOffset);
    for (let start: RowKey | null = ""; start !== null; ) start = this.deleteBeyondEnd(start);
  }

  setOldestOffset(offset: number): void {
    this.#end.set("oldestOffset", offset);
    this.#end.set("isPruned", 0);
  }

  prune(start: RowKey): RowKey | null {
    if (this.#end.get("isPruned") === 1) return null;
    const next = prunePart(this.#sql, start, this.oldestOffset);
    if (next === null) this.#end.set("isPruned", 1);
    return next;
  }

  /** The result is the key and the offset of the last verified version, so that a part can end within a row. Keys have no space. */
  scrub(start: RowKey): RowKey | null {
    if (start === "") {
      this.#end.verify();
      // A part reads the values after its first version only.
      versionAt(this.#sql, CHAIN_START, WITH_VALUES);
    }
    const [key = "", offset = CHAIN_START.offset] = start.split(" ");
    const from = { key, offset: Number(offset) };
    const versions = versionsFrom(this.#sql, from, VALUES_PER_READ, WITH_VALUES).slice(1);
    let bytes = 0;
    for (const version of versions) {
      if (version.value === undefined) {
        bytes += versionAt(this.#sql, version, WITH_VALUES).valueLength;
      }
      if (bytes >= SCRUBBED_BYTES || version === versions[VALUES_PER_READ - 1]) {
        return `${version.key} ${version.offset}`;
      }
    }
    return null;
  }

  #setEnd(endOffset: number, hasRowsBeyondEnd: boolean): void {
    this.#end.set("endOffset", endOffset);
    this.#end.set("hasRowsBeyondEnd", Number(hasRowsBeyondEnd));
  }
}

/** The live row of a key, from the version that covers it at an offset. One stored version can stand for several. */
function rowAt(key: RowKey, version: LinkedVersion, atOffset: number): Row | null {
  const { offset, value } = version;
  if (version.key !== key || !value) return null;
  const earlier = growingRowsOf(key)?.valueAt(value, atOffset);
  if (earlier === undefined) return { key, offset, value };
  return { key, offset: Math.max(offset, lastOffsetOf(earlier)), value: earlier };
}

function keyOrNull(key: RowKey): RowKey | null {
  return key === CHAIN_END.key ? null : key;
}
