/**
 * Collects the row changes while one batch is applied. Each row is read at most once and changed in
 * memory. At the end, `flushing` writes the changed rows at the batch's last offset.
 */

import { complete, countSteps, type Steps } from "../../base/steps.ts";
import { countBelow } from "./absent-key-cache.ts";
import { firstRowIn, windowsOf } from "./row-scans.ts";
import { isGrowing } from "./rows/growing-rows.ts";
import type { RowFormat } from "./rows/row-format.ts";
import { type KeyRange, type RowKey, rangeAfter } from "./rows/row-key.ts";
import type { NewRow, Row, VersionedStore } from "./versioned-store.ts";

interface Edit {
  readonly key: RowKey;
  readonly format: RowFormat<never>;
  /** Null for a deleted row. */
  value: unknown;
  changed: boolean;
  /** True when data was only appended to the value. */
  grows: boolean;
  /**
   * Whether the table has the row; null when it was not read. A row that never existed needs no
   * tombstone.
   */
  readonly stored: boolean | null;
}

const KEYS_PER_SLICE = 256;
/** What scanning a full window costs. With large pages in the table, it can take 13 ms. */
const STEPS_PER_WINDOW = 1000;
/** Rows that one step encodes. */
const ROWS_PER_STEP = 8;
/** A larger row counts as several steps. */
const SMALL_ROW_BYTES = 128;
const BYTES_PER_STEP = 64;

/** Counts the work of having encoded this many bytes of a row. */
export function encodingSteps(bytes: number): Steps<void> {
  return countSteps((bytes - SMALL_ROW_BYTES) / BYTES_PER_STEP);
}

export class RowEdits {
  readonly #store: VersionedStore;
  /** The offset at which rows are read and written. */
  readonly offset: number;
  readonly #edits = new Map<RowKey, Edit>();
  /** The rows that were read ahead, and have not been decoded yet. */
  #prefetched: Map<RowKey, Row | null> | null = null;
  /** The keys of edits that are not deletions, sorted; null until a range is looked up. */
  #live: RowKey[] | null = null;

  constructor(store: VersionedStore, offset: number) {
    this.#store = store;
    this.offset = offset;
  }

  /** Reads rows that will be needed together, which is faster than one by one. */
  prefetch(keys: Iterable<RowKey>): void {
    const missing = [...keys].filter((key) => !this.#edits.has(key));
    if (missing.length < 2) return;
    this.#prefetched ??= new Map();
    for (const [i, row] of this.#store.getAll(missing, this.offset).entries()) {
      this.#prefetched.set(missing[i] ?? "", row);
    }
  }

  get<T>(key: RowKey, format: RowFormat<T>): T | null {
    return this.#edit(key, format).value as T | null;
  }

  /** True when this batch has written or read the row, and it exists. */
  has(key: RowKey): boolean {
    return (this.#edits.get(key)?.value ?? null) !== null;
  }

  set<T>(key: RowKey, format: RowFormat<T>, value: T | null): void {
    const edit = this.#edits.get(key);
    if (edit === undefined) {
      // The row is replaced without reading its old value.
      this.#add(key, format, value, { changed: true, stored: null });
      return;
    }
    edit.value = value;
    edit.changed = true;
    edit.grows = false;
    this.#setLive(key, value !== null);
  }

  /** Deletes a row that is known to exist. Unlike `set`, it never reads the row. */
  remove<T>(key: RowKey, format: RowFormat<T>): void {
    if (this.#edits.has(key)) this.set(key, format, null);
    else this.#add(key, format, null, { changed: true, stored: true });
  }

  /** Replaces the value of a row by `longer`, whose bytes begin with the old ones. */
  grow<T>(key: RowKey, format: RowFormat<T>, longer: T): void {
    const edit = this.#edit(key, format);
    const grows = edit.value !== null && (edit.grows || !edit.changed);
    edit.value = longer;
    edit.changed = true;
    this.#setLive(key, true);
    edit.grows = grows;
  }

  /** The live keys in a range, unordered. */
  keys(range: KeyRange): RowKey[] {
    return [...this.#storedIn(range, Number.POSITIVE_INFINITY), ...this.#liveIn(range)];
  }

  /** The live keys of a range that may have many deleted rows, in order. */
  *searchingKeys(range: KeyRange): Steps<RowKey[]> {
    const keys = this.#liveIn(range);
    for (const window of windowsOf(this.#store, range)) {
      for (const key of this.#storedIn(window, Number.POSITIVE_INFINITY)) keys.push(key);
      yield* countSteps(window.end < range.end ? STEPS_PER_WINDOW : 1);
    }
    return keys.sort();
  }

  /**
   * The first `limit` live keys in a range, in order. The cost depends on the result, not on the
   * range.
   */
  firstKeys(range: KeyRange, limit: number): RowKey[] {
    return [...this.#storedIn(range, limit), ...this.#liveIn(range)].sort().slice(0, limit);
  }

  /** The first key in a range that was live before this batch, or null. */
  *searchingStoredKey(range: KeyRange): Steps<RowKey | null> {
    let row = firstRowIn(this.#store, range, this.offset);
    while (typeof row === "string") {
      yield;
      row = firstRowIn(this.#store, { start: row, end: range.end }, this.offset);
    }
    if (row === null) return null;
    this.#prefetched ??= new Map();
    this.#prefetched.set(row.key, row);
    return row.key;
  }

  flush(): void {
    complete(this.flushing());
  }

  /** Encodes the changed rows, and writes all of them in the last step. */
  *flushing(): Steps<void> {
    const rows: NewRow[] = [];
    for (const { key, format, value, changed, grows, stored } of this.#edits.values()) {
      if (rows.length % ROWS_PER_STEP === 0) yield;
      if (!changed) continue;
      if (value !== null) {
        const bytes = format.encode(value as never);
        rows.push({ key, value: bytes, grows });
        // Encoding counts as work, except when the value is already bytes, as in all growing rows.
        if (bytes !== value && !isGrowing(key)) yield* encodingSteps(bytes.length);
      } else if (stored ?? this.#store.get(key, this.offset) !== null) {
        rows.push({ key, value: null });
      }
    }
    this.#store.putAll(this.offset, rows);
    this.#edits.clear();
    this.#prefetched = null;
    this.#live = null;
  }

  /** At most `limit` keys of stored rows without edits, in order. */
  #storedIn(range: KeyRange, limit: number): RowKey[] {
    const keys: RowKey[] = [];
    for (let rest = range; keys.length < limit;) {
      const wanted = Math.min(KEYS_PER_SLICE, limit - keys.length);
      const rows = this.#store.scan(rest, this.offset, wanted);
      for (const { key } of rows) if (!this.#edits.has(key)) keys.push(key);
      const last = rows.at(-1);
      if (last === undefined || rows.length < wanted) break;
      rest = rangeAfter(last.key, range);
    }
    return keys;
  }

  /**
   * The live edited keys in a range. They are kept sorted, because a batch that deletes 10,000
   * topics calls this for each topic, with up to 40,000 edits.
   */
  #liveIn({ start, end }: KeyRange): RowKey[] {
    this.#live ??= [...this.#edits.values()]
      .flatMap(({ key, value }) => (value === null ? [] : key))
      .sort();
    return this.#live.slice(countBelow(this.#live, start), countBelow(this.#live, end));
  }

  #setLive(key: RowKey, isLive: boolean): void {
    const live = this.#live;
    if (live === null) return;
    const position = countBelow(live, key);
    const wasLive = live[position] === key;
    if (isLive && !wasLive) live.splice(position, 0, key);
    else if (wasLive && !isLive) live.splice(position, 1);
  }

  #edit<T>(key: RowKey, format: RowFormat<T>): Edit {
    let edit = this.#edits.get(key);
    if (edit === undefined) {
      const row = this.#read(key);
      const value = row === null ? null : format.decode(row.value);
      edit = this.#add(key, format, value, { changed: false, stored: row !== null });
    }
    return edit;
  }

  #read(key: RowKey): Row | null {
    const row = this.#prefetched?.get(key);
    if (row === undefined) return this.#store.get(key, this.offset);
    this.#prefetched?.delete(key);
    return row;
  }

  #add<T>(
    key: RowKey,
    format: RowFormat<T>,
    value: T | null,
    { changed, stored }: Pick<Edit, "changed" | "stored">,
  ): Edit {
    const edit = { key, format: format as RowFormat<never>, value, changed, grows: false, stored };
    this.#edits.set(key, edit);
    if (value !== null) this.#setLive(key, true);
    return edit;
  }
}
