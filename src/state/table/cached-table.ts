/**
 * A read cache between `WriteBehindStore` and the SQLite table. It remembers recently read rows,
 * and ranges of keys that have no live row. Only the table's newest state is cached, so reads at
 * older offsets go straight to SQLite.
 */

import { BoundedCache } from "../../base/bounded-cache.ts";
import { withoutSlab } from "../../base/byte-slab.ts";
import { AbsentKeyCache } from "./absent-key-cache.ts";
import type { RowVersion } from "./row-buffer.ts";
import { KEYS_END, type KeyRange, onlyKey, type RowKey } from "./rows/row-key.ts";
import type { Row, VersionedStore } from "./versioned-store.ts";

/** Called when a scan has skipped `count` deleted rows in a range that has no live row. */
export type OnDeleted = (range: KeyRange, count: number) => void;

/** The underlying table, which accepts versions of different offsets at once. */
export interface BulkStore
  extends Pick<
    VersionedStore,
    | "get"
    | "getAll"
    | "lastWriteOffset"
    | "prune"
    | "scrub"
    | "oldestOffset"
    | "setOldestOffset"
    | "wasOutdated"
  > {
  scan(range: KeyRange, atOffset: number, limit: number, onDeleted?: OnDeleted): Row[];
  /** Like `VersionedStore.windowEnd`, for a window of this many versions. */
  windowEnd?(range: KeyRange, versions: number): RowKey;
  /** End (exclusive) of the log that is completely in the table. */
  readonly endOffset: number;
  /**
   * True when the table may have versions beyond its end offset: of an unfinished write, or of
   * truncated records.
   */
  readonly hasRowsBeyondEnd: boolean;
  /**
   * The first key after `key`, or null. Keys without a live row at the end offset may be omitted.
   */
  keyAfter(key: RowKey): RowKey | null;
  /** Returns the row like `get`. If there is none, returns the next key like `keyAfter`. */
  seek(key: RowKey, atOffset: number): Row | RowKey | null;
  /**
   * Writes versions beyond the end offset. `endOffset` becomes the new end when it is higher than
   * the current one; otherwise the write is unfinished. A version that `grows` replaces the value
   * of the last stored one.
   */
  putVersions(rows: readonly RowVersion[], endOffset: number): void;
  /** Lowers the end offset, and leaves the versions beyond it. */
  lowerEnd(endOffset: number): void;
  /**
   * Deletes some of the versions beyond the end offset, beginning at the key `start`. Returns the
   * key at which to continue, or null when done.
   */
  deleteBeyondEnd(start: RowKey): RowKey | null;
}

/**
 * Enough for the rows that one decision reads: they are read again when its records are applied.
 */
const MAX_RECENT_KILOBYTES = 4096;
/** Larger rows are not kept in memory. Reading them is cheap compared with decoding them. */
const MAX_ROW_KILOBYTES = 8;
const kilobytesOf = ({ key, value }: Row): number => 1 + ((key.length + value.length) >> 10);
/** For a shorter run of deleted rows, stepping over them is faster than starting a new scan. */
const MIN_SKIPPED_ROWS = 16;
/**
 * Enough for all deletions in a history of the default length, where at most half of the records
 * can be deletions.
 */
const SKIPPED_RANGES = { gaps: 8192, keyLength: Number.POSITIVE_INFINITY };

export class CachedTable {
  readonly #table: BulkStore;
  /** Keys without a live row in the table. */
  readonly #absent = new AbsentKeyCache();
  /**
   * Long runs of deleted rows. They are kept apart from `#absent` so that client lookups cannot
   * evict them.
   */
  readonly #deleted = new AbsentKeyCache(SKIPPED_RANGES);
  /** Rows of the table that were read lately, each in its newest version. */
  readonly #recent = new BoundedCache<RowKey, Row>(MAX_RECENT_KILOBYTES, 1024);
  scannedDeletions = 0;

  constructor(table: BulkStore) {
    this.#table = table;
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
    this.#keepSingle(found);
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

  /** Scans a range. Known runs of deleted rows are left out, as SQLite would visit each row. */
  scan(range: KeyRange, atOffset: number, limit: number): Row[] {
    if (!this.#isNewest(atOffset)) {
      return this.#table.scan(range, atOffset, limit, (_, count) => {
        this.scannedDeletions += count;
      });
    }
    const [unknown] = this.#absent.outside(range);
    if (unknown === undefined || limit <= 0) return [];
    const { start } = unknown;
    const { end } = range;
    // One-row scans are worth caching, because every index change uses one to find its list.
    const known = limit === 1 ? this.#recent.get(start) : undefined;
    if (known !== undefined) return [known];
    const rows = this.#scanNewest({ start, end }, this.#tableOffset(atOffset), limit);
    const [first] = rows;
    if (limit === 1 && first !== undefined) {
      this.#keepSingle(first);
      if (start < first.key) this.#absent.add(start, first.key);
      return rows;
    }
    this.#rememberAbsent(start, first?.key ?? end);
    const last = rows.at(-1);
    if (last !== undefined && rows.length < limit) this.#rememberAbsent(`${last.key} `, end);
    return rows;
  }

  /** The key up to which a one-row scan of this range can be answered from memory. */
  cachedEnd(range: KeyRange, atOffset: number): RowKey {
    if (!this.#isNewest(atOffset)) return range.start;
    const [unknown] = this.#absent.outside(range);
    if (unknown === undefined) return range.end;
    const { start } = unknown;
    return this.#recent.get(start) === undefined ? start : onlyKey(start).end;
  }

  lastWriteOffset(range: KeyRange, atOffset: number): number {
    return this.#table.lastWriteOffset(range, this.#tableOffset(atOffset));
  }

  /** Forgets what is cached about keys that have just been written. `keys` must be sorted. */
  invalidate(keys: readonly RowKey[]): void {
    this.#absent.invalidate(keys);
    this.#deleted.invalidate(keys);
    for (const key of keys) {
      const row = this.#recent.get(key);
      if (row !== undefined) this.#recent.delete(key, kilobytesOf(row));
    }
  }

  clear(): void {
    this.#absent.clear();
    this.#deleted.clear();
    this.#recent.clear();
  }

  /** Caps an offset at the table's end, because later rows belong to an unfinished write. */
  #tableOffset(atOffset: number): number {
    return Math.min(atOffset, this.#table.endOffset - 1);
  }

  /** True when a read at this offset returns the newest version of each row in the table. */
  #isNewest(atOffset: number): boolean {
    return atOffset >= this.#table.endOffset - 1;
  }

  /** Returns the cached row, null if it is known not to exist, or undefined on a cache miss. */
  #inMemory(key: RowKey, atOffset: number): Row | null | undefined {
    if (!this.#isNewest(atOffset)) return undefined;
    return this.#recent.get(key) ?? (this.#absent.has(key) ? null : undefined);
  }

  /**
   * Caches a copy of a row that was read alone. The original is a view into a shared buffer
   * (`byte-slab.ts`), and would keep all of that buffer in memory.
   */
  #keepSingle(row: Row): void {
    this.#keep({ ...row, value: withoutSlab(row.value) });
  }

  #keep(row: Row): void {
    const kilobytes = kilobytesOf(row);
    if (kilobytes <= MAX_ROW_KILOBYTES) this.#recent.set(row.key, row, kilobytes);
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

  /**
   * Remembers that the table has no live row from `start` to `end`. If `end` is the very next key,
   * a later scan has no deleted rows to skip, so we do not bother.
   */
  #rememberAbsent(start: RowKey, end: RowKey): void {
    if (start >= end || this.#absent.has(start)) return;
    const next = this.#table.keyAfter(start) ?? KEYS_END;
    if (next !== end) this.#absent.add(start, next > end ? next : end);
  }
}
