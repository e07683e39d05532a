/**
 * A cache that simply empties itself when it is full. It does not track which entries were used, so
 * a hit costs just one map lookup.
 */

import { assert } from "./assert.ts";
import { type MeasuredCache, reportGrowth } from "./cache-memory.ts";
import { SeededMap } from "./seeded-keys.ts";

/** A long key counts as several entries, because clients can send names of 32 KB. */
const CHARACTERS_PER_ENTRY = 512;

/** The default size of an entry: 1, and more for a long key. */
export function entrySize(key: unknown): number {
  return typeof key === "string" ? 1 + Math.floor(key.length / CHARACTERS_PER_ENTRY) : 1;
}

/**
 * Whether a key is too long to cache. V8 hashes such strings only by their length, so a lookup
 * would have to compare all keys of that length.
 */
export function isUnhashed(key: unknown): boolean {
  return typeof key === "string" && key.length > 16_383;
}

export class BoundedCache<K, V> implements MeasuredCache {
  readonly #maxSize: number;
  readonly #bytesPerUnit: number;
  readonly #entries = new SeededMap<K, V>();
  #size = 0;
  #bytes = 0;

  /**
   * `maxSize` limits the sum of the sizes passed to `set`, which by default count entries.
   * `bytesPerUnit` estimates the memory for a size of 1. If it is given, the host may clear the
   * cache at any time to save memory (`cache-memory.ts`).
   */
  constructor(maxSize: number, bytesPerUnit = 0) {
    assert(maxSize > 0, "a cache holds at least one entry");
    this.#maxSize = maxSize;
    this.#bytesPerUnit = bytesPerUnit;
  }

  get size(): number {
    return this.#size;
  }

  get estimatedBytes(): number {
    return this.#bytes;
  }

  get(key: K): V | undefined {
    return this.#entries.get(key);
  }

  /**
   * Adds or replaces a value, and returns it. A new key clears the cache first if it would exceed
   * the limit. `extraBytes` is memory that the size does not reflect; it counts until the cache is
   * cleared.
   */
  set(key: K, value: V, size = entrySize(key), extraBytes = 0): V {
    if (isUnhashed(key)) return value;
    let addedBytes = 0;
    if (!this.#entries.has(key)) {
      if (this.#size + size > this.#maxSize) this.clear();
      this.#size += size;
      addedBytes = size * this.#bytesPerUnit + extraBytes;
      this.#bytes += addedBytes;
    }
    this.#entries.set(key, value);
    reportGrowth(this, addedBytes);
    return value;
  }

  /** Removes a value. `size` is the one that was passed to `set`. */
  delete(key: K, size = entrySize(key)): void {
    if (!this.#entries.delete(key)) return;
    this.#size -= size;
    this.#bytes -= size * this.#bytesPerUnit;
  }

  clear(): void {
    this.#entries.clear();
    this.#size = 0;
    this.#bytes = 0;
  }
}
