/** The versioned table in memory, for the simulator and as a model in property tests. */

import type { RowKey } from "../../src/state/table/rows/row-key.ts";
import type { NewRow, Row, VersionedStore } from "../../src/state/table/versioned-store.ts";

interface Version {
  readonly offset: number;
  readonly value: Uint8Array | null;
}

export class MemoryVersionedStore implements VersionedStore {
  /** The versions of each row, oldest first; never empty. */
  readonly #rows = new Map<RowKey, Version[]>();
  /** All keys of `#rows`, sorted. */
  readonly #keys: RowKey[] = [];
  oldestOffset = 0;

  get(key: RowKey, atOffset: number): Row | null {
    const version = newestAt(this.#rows.get(key) ?? [], atOffset);
    if (version === null || version.value === null) return null;
    return { key, offset: version.offset, value: version.value };
  }

  getAll(keys: readonly RowKey[], atOffset: number): (Row | null)[] {
    return keys.map((key) => this.get(key, atOffset));
  }

  scan(range: { start: RowKey; end: RowKey }, atOffset: number, limit: number): Row[] {
    const found: Row[] = [];
    for (let i = this.#position(range.start); found.length < limit; i++) {
      const key = this.#keys[i];
      if (key === undefined || key >= range.end) break;
      const row = this.get(key, atOffset);
      if (row !== null) found.push(row);
    }
    return found;
  }

  lastWriteOffset(range: { start: RowKey; end: RowKey }, atOffset: number): number {
    return this.#keys
      .slice(this.#position(range.start), this.#position(range.end))
      .map((key) => newestAt(this.#rows.get(key) ?? [], atOffset)?.offset ?? -1)
      .reduce((a, b) => Math.max(a, b), -1);
  }

  /** The next key that has any version. */
  firstKeyAfter(key: RowKey): RowKey | null {
    return this.#keys[this.#position(`${key} `)] ?? null;
  }

  putAll(offset: number, rows: readonly NewRow[]): void {
    for (const { key, value } of rows) this.#put(key, offset, value);
  }

  #put(key: RowKey, offset: number, value: Uint8Array | null): void {
    let versions = this.#rows.get(key);
    if (versions === undefined) {
      versions = [];
      this.#rows.set(key, versions);
      this.#keys.splice(this.#position(key), 0, key);
    }
    let i = versions.length;
    while (i > 0 && (versions[i - 1]?.offset ?? 0) >= offset) i -= 1;
    const replaced = versions[i]?.offset === offset ? 1 : 0;
    versions.splice(i, replaced, { offset, value });
  }

  truncate(endOffset: number): void {
    this.keep((versions) => versions.filter(({ offset }) => offset < endOffset));
  }

  setOldestOffset(offset: number): void {
    this.oldestOffset = offset;
  }

  prune(): null {
    this.keep((versions) => {
      const base = newestAt(versions, this.oldestOffset);
      if (base === null) return versions;
      // A tombstone up to the oldest offset hides no remaining version.
      const from = base.value === null ? base.offset + 1 : base.offset;
      return versions.filter(({ offset }) => offset >= from);
    });
    return null;
  }

  /** Replaces the versions of each row by a part of them. */
  protected keep(choose: (versions: Version[], key: RowKey) => Version[]): void {
    let end = 0;
    for (const key of this.#keys) {
      const kept = choose(this.#rows.get(key) ?? [], key);
      if (kept.length === 0) {
        this.#rows.delete(key);
      } else {
        this.#rows.set(key, kept);
        this.#keys[end++] = key;
      }
    }
    this.#keys.length = end;
  }

  /** The position of `key` in the sorted keys, or where it would be inserted. */
  #position(key: RowKey): number {
    let low = 0;
    let high = this.#keys.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#keys[middle] ?? "") < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function newestAt(versions: readonly Version[], atOffset: number): Version | null {
  for (let i = versions.length - 1; i >= 0; i--) {
    const version = versions[i];
    if (version !== undefined && version.offset <= atOffset) return version;
  }
  return null;
}

/** Deletes all versions that no read from `oldestOffset` on needs. */
export function pruneAll(store: VersionedStore, oldestOffset: number): void {
  store.setOldestOffset(oldestOffset);
  for (let start: RowKey | null = ""; start !== null;) start = store.prune(start);
}
