/**
 * Buffers the newest rows in memory and writes many of them together to the table, sorted by key. A change then costs only
 * the write of the log, and a database page is written once for many changes. A crash loses the buffer, but the log is
 * replayed from `replayFrom` on.
 *
 * Only committed rows are written, in parts, so that no event takes long. Rows of an unfinished write lie beyond the end
 * offset of the table. All reads of the table stop there, because the buffer, or the replay after a crash, has newer rows.
 */

import { BoundedCache } from "../../base/bounded-cache.ts";
import { AbsentKeyCache } from "./absent-key-cache.ts";
import { mergedRows } from "./merged-rows.ts";
import { RowBuffer, type RowVersion } from "./row-buffer.ts";
import { KEYS_END, type KeyRange, type RowKey } from "./rows/row-key.ts";
import type { NewRow, Row, VersionedStore } from "./versioned-store.ts";

/** The size of a window of the table (see `VersionedStore.windowEnd`). */
export const VERSIONS_PER_WINDOW = 1024;

/** Gets a range without a live row, and the number of deleted rows that a scan has stepped over in it. */
export type OnDeleted = (range: KeyRange, count: number) => void;

/** The underlying table, which accepts versions of different offsets at once. */
export interface BulkStore
  extends Pick<
    VersionedStore,
    | "get"
    | "getAll"
    | "lastWriteOffset"
    | "windowEnd"
    | "prune"
    | "scrub"
    | "oldestOffset"
    | "setOldestOffset"
    | "wasOutdated"
  > {
  scan(range: KeyRange, atOffset: number, limit: number, onDeleted?: OnDeleted): Row[];
  /** End (exclusive) of the log that is completely in the table. */
  readonly endOffset: number;
  /** True when the table may have versions beyond its end offset: of an unfinished write, or of truncated records. */
  readonly hasRowsBeyondEnd: boolean;
  /** The first key after `key`, or null. Keys without a live row at the end offset may be omitted. */
  keyAfter(key: RowKey): RowKey | null;
  /** The result of `get`, or without a row that of `keyAfter`. */
  seek(key: RowKey, atOffset: number): Row | RowKey | null;
  /**
   * Writes versions beyond the end offset. `endOffset` becomes the new end when it is higher than the current one;
   * otherwise the write is unfinished.
   */
  putVersions(rows: readonly RowVersion[], endOffset: number): void;
  /** Lowers the end offset, and leaves the versions beyond it. */
  lowerEnd(endOffset: number): void;
  /** Deletes versions beyond the end offset from a part of the keys: those from `start` on. Returns where the rest starts. */
  deleteBeyondEnd(start: RowKey): RowKey | null;
}

/** A write is due when the buffer reaches any of these limits. They bound the replay after a crash. */
export interface BufferLimits {
  readonly rows: number;
  readonly bytes: number;
  /** Records of the log: replay takes time for each of them, and the records of a large topic change few rows. */
  readonly records: number;
}

/** A write of all versions below `endOffset`. The keys before `position` are done. */
interface Write {
  readonly keys: readonly RowKey[];
  readonly endOffset: number;
  position: number;
}

const LIMITS: BufferLimits = { rows: 4096, bytes: 1_000_000, records: 1024 };
/** The part of a limit that one event writes. */
const PART = 1 / 2;
/**
 * At this multiple of a limit, no records are applied until rows are written. It leaves room for the uncommitted batches of
 * many clients.
 */
const FULL = 2;
/** At this multiple of a limit, uncommitted rows are written as well: a follower can receive a long log before any commit. */
const CROWDED = 16;
/** Enough for the rows that one decision reads: they are read again when its records are applied. */
const MAX_RECENT_ROWS = 2048;
/** Larger rows are not kept in memory. Reading them is cheap compared with decoding them. */
const MAX_RECENT_BYTES = 1024;
/** A scan steps over fewer deleted rows than this faster than it starts again behind them. */
const MIN_SKIPPED_ROWS = 16;
/** Enough for the deletions in the default history, half of whose records create the rows. */
const SKIPPED_RANGES = { gaps: 8192, keyLength: Number.POSITIVE_INFINITY };

export class WriteBehindStore implements VersionedStore {
  readonly #table: BulkStore;
  readonly #limits: BufferLimits;
  readonly #buffer = new RowBuffer();
  /** Keys without a live row in the table. */
  readonly #absent = new AbsentKeyCache();
  /** Long runs of deleted rows in the table. Unlike in `#absent`, the lookups of clients do not evict them. */
  readonly #deleted = new AbsentKeyCache(SKIPPED_RANGES);
  /** Rows of the table that were read lately, each in its newest version. */
  readonly #recent = new BoundedCache<RowKey, Row>(MAX_RECENT_ROWS, MAX_RECENT_BYTES);
  scannedDeletions = 0;
  #write: Write | null = null;
  /** Where the deletion of versions beyond the end of the table continues. */
  #deleteFrom: RowKey = "";
  #endOffset: number;
  #committedEndOffset = -1;
  #requestedEndOffset = 0;

  constructor(table: BulkStore, limits: BufferLimits = LIMITS) {
    this.#table = table;
    this.#limits = limits;
    this.#endOffset = table.endOffset;
  }

  get oldestOffset(): number {
    return this.#table.oldestOffset;
  }

  get wasOutdated(): boolean {
    return this.#table.wasOutdated === true;
  }

  get replayFrom(): number {
    return this.#table.endOffset;
  }

  get(key: RowKey, atOffset: number): Row | null {
    const known = this.#inMemory(key, atOffset);
    if (known !== undefined) return known;
    if (!this.#isNewest(atOffset)) return this.#table.get(key, atOffset);
    const found = this.#table.seek(key, this.#tableOffset(atOffset)) ?? KEYS_END;
    if (typeof found === "string") {
      this.#absent.add(key, found);
      return null;
    }
    this.#keep(found);
    return found;
  }

  getAll(keys: readonly RowKey[], atOffset: number): (Row | null)[] {
    const rows = keys.map((key) => this.#inMemory(key, atOffset));
    const missing = keys.filter((_, i) => rows[i] === undefined);
    if (missing.length === 0) return rows.map((row) => row ?? null);
    const read = this.#table.getAll(missing, this.#tableOffset(atOffset));
    if (this.#isNewest(atOffset)) for (const row of read) if (row !== null) this.#keep(row);
    let next = 0;
    return rows.map((row) => (row === undefined ? (read[next++] ?? null) : row));
  }

  scan(range: KeyRange, atOffset: number, limit: number): Row[] {
    const buffered = this.#buffer.versionsIn(range, atOffset);
    const scanTable = (rest: KeyRange, max: number) => this.#scanTable(rest, atOffset, max);
    return mergedRows(buffered, scanTable, range, limit);
  }

  lastWriteOffset(range: KeyRange, atOffset: number): number {
    let last = -1;
    for (const { offset } of this.#buffer.versionsIn(range, atOffset))
      last = Math.max(last, offset);
    return last >= 0 ? last : this.#table.lastWriteOffset(range, this.#tableOffset(atOffset));
  }

  windowEnd(range: KeyRange): RowKey {
    return this.#table.windowEnd?.(range) ?? range.end;
  }

  putAll(offset: number, rows: readonly NewRow[]): void {
    for (const row of rows) this.#buffer.put(offset, row);
    this.#endOffset = offset + 1;
  }

  onCommit(endOffset: number): void {
    this.#committedEndOffset = endOffset;
  }

  requestWrite(endOffset: number): void {
    this.#requestedEndOffset = Math.max(this.#requestedEndOffset, endOffset);
  }

  get isWriteDue(): boolean {
    if (this.#write !== null || this.#table.hasRowsBeyondEnd) return true;
    const isRequested = this.#requestedEndOffset > this.#table.endOffset;
    return (isRequested || this.#hasReached(1)) && this.#writableEndOffset > this.#table.endOffset;
  }

  get isFull(): boolean {
    // The deletion passes over the whole table. Records wait for it only when memory runs out.
    if (this.#mustDelete) return this.#isLarge(CROWDED, this.#limits);
    return this.#hasReached(FULL) && this.isWriteDue;
  }

  writeDue(maxRows = Number.POSITIVE_INFINITY): number {
    if (!this.isWriteDue) return 0;
    const rows = Math.min(maxRows, this.#limits.rows * PART);
    if (!this.#mustDelete) return this.#continueWrite(rows);
    this.#deleteFrom = this.#table.deleteBeyondEnd(this.#deleteFrom) ?? "";
    return Math.min(VERSIONS_PER_WINDOW, rows);
  }

  truncate(endOffset: number): void {
    this.#buffer.truncate(endOffset);
    this.#endOffset = Math.min(this.#endOffset, endOffset);
    this.#committedEndOffset = Math.min(this.#committedEndOffset, endOffset);
    if (this.#write !== null && endOffset < this.#write.endOffset) this.#write = null;
    this.#requestedEndOffset = Math.min(this.#requestedEndOffset, endOffset);
    this.#deleteFrom = "";
    if (endOffset >= this.#table.endOffset) return;
    this.#table.lowerEnd(endOffset);
    this.#absent.clear();
    this.#deleted.clear();
    this.#recent.clear();
  }

  setOldestOffset(offset: number): void {
    this.#table.setOldestOffset(offset);
  }

  prune(start: RowKey): RowKey | null {
    // Versions beyond the end of the table are not durable, so they must not replace older ones.
    return this.oldestOffset < this.#table.endOffset ? this.#table.prune(start) : null;
  }

  scrub(start: RowKey): RowKey | null {
    return this.#table.scrub?.(start) ?? null;
  }

  /** True when the buffer reaches this multiple of a limit. */
  #hasReached(multiple: number): boolean {
    const { rows, bytes, records } = this.#limits;
    const held = this.#endOffset - this.#table.endOffset;
    return this.#isLarge(multiple, { rows, bytes }) || held >= records * multiple;
  }

  #isLarge(multiple: number, { rows, bytes }: Omit<BufferLimits, "records">): boolean {
    return this.#buffer.rows >= rows * multiple || this.#buffer.bytes >= bytes * multiple;
  }

  /** End (exclusive) of the records whose rows may be written. */
  get #writableEndOffset(): number {
    if (this.#isLarge(CROWDED, this.#limits)) return this.#endOffset;
    return Math.min(this.#committedEndOffset, this.#endOffset);
  }

  /** True when versions beyond the end of the table have to be deleted before the next write. */
  get #mustDelete(): boolean {
    return this.#write === null && this.#table.hasRowsBeyondEnd;
  }

  /** Writes about `maxRows` versions of the buffer, and returns their number. */
  #continueWrite(maxRows: number): number {
    const endOffset = this.#writableEndOffset;
    this.#write ??= { keys: this.#buffer.keysBelow(endOffset), endOffset, position: 0 };
    const write = this.#write;
    const versions: RowVersion[] = [];
    const maxBytes = this.#limits.bytes * PART;
    for (let bytes = 0; versions.length < maxRows && bytes < maxBytes; write.position++) {
      const key = write.keys[write.position];
      if (key === undefined) break;
      bytes += this.#buffer.collectBelow(key, write.endOffset, versions);
    }
    const isComplete = write.position === write.keys.length;
    this.#table.putVersions(versions, isComplete ? write.endOffset : this.#table.endOffset);
    if (!isComplete) return versions.length;
    this.#buffer.removeBelow(write.endOffset);
    this.#absent.invalidate(write.keys);
    this.#deleted.invalidate(write.keys);
    for (const key of write.keys) this.#recent.delete(key);
    this.#write = null;
    return versions.length;
  }

  /** The rows beyond the end of the table belong to an unfinished write. */
  #tableOffset(atOffset: number): number {
    return Math.min(atOffset, this.#table.endOffset - 1);
  }

  /** True when a read at this offset returns the newest version of each row in the table. */
  #isNewest(atOffset: number): boolean {
    return atOffset >= this.#table.endOffset - 1;
  }

  /** A row, or null if it does not exist; undefined when only the table knows. */
  #inMemory(key: RowKey, atOffset: number): Row | null | undefined {
    const version = this.#buffer.get(key, atOffset);
    if (version !== undefined) {
      const { offset, value } = version;
      return value === null ? null : { key, offset, value };
    }
    if (!this.#isNewest(atOffset)) return undefined;
    return this.#recent.get(key) ?? (this.#absent.has(key) ? null : undefined);
  }

  #keep(row: Row): void {
    if (row.value.length <= MAX_RECENT_BYTES) this.#recent.set(row.key, row);
  }

  /** Skips known ranges of deleted rows: a scan of the table steps over each of them. */
  #scanTable(range: KeyRange, atOffset: number, limit: number): Row[] {
    if (!this.#isNewest(atOffset)) {
      return this.#table.scan(range, atOffset, limit, (_, count) => {
        this.scannedDeletions += count;
      });
    }
    const start = this.#absent.firstBeyond(range.start);
    const { end } = range;
    if (start >= end || limit <= 0) return [];
    const rows = this.#scanNewest({ start, end }, this.#tableOffset(atOffset), limit);
    this.#rememberAbsent(start, rows[0]?.key ?? end);
    const last = rows.at(-1);
    if (last !== undefined && rows.length < limit) this.#rememberAbsent(`${last.key} `, end);
    return rows;
  }

  #scanNewest(range: KeyRange, tableOffset: number, limit: number): Row[] {
    const onDeleted: OnDeleted = ({ start, end }, count) => {
      this.scannedDeletions += count;
      if (count >= MIN_SKIPPED_ROWS) this.#deleted.add(start, end);
    };
    const rows: Row[] = [];
    for (const part of this.#deleted.outside(range)) {
      for (const row of this.#table.scan(part, tableOffset, limit - rows.length, onDeleted))
        rows.push(row);
      if (rows.length >= limit) break;
    }
    return rows;
  }

  /** Remembers that the table has no live row from `start` to `end`. Without deleted rows in between there is nothing to skip. */
  #rememberAbsent(start: RowKey, end: RowKey): void {
    if (start >= end || this.#absent.has(start)) return;
    const next = this.#table.keyAfter(start) ?? KEYS_END;
    if (next !== end) this.#absent.add(start, next > end ? next : end);
  }
}
