/**
 * A cache for pages that many readers go through in the same order, each at its own pace.
 *
 * A `BoundedCache` is emptied when it is full, so the slower readers would have to compute all of
 * their pages again. This cache evicts only a few pages at a time.
 */

import { isUnhashed } from "../../../../../base/bounded-cache.ts";
import { type MeasuredCache, reportGrowth } from "../../../../../base/cache-memory.ts";
import { SeededMap } from "../../../../../base/seeded-keys.ts";

/** Evicting sorts all entries, so it frees this fraction of the cache at once. */
const EVICTED_FRACTION = 1 / 8;
/** The most recently used pages in this fraction of the cache stay, whatever their priority. */
const RECENT_FRACTION = 1 / 3;

interface Entry<Page> {
  readonly key: string;
  readonly page: Page;
  readonly bytes: number;
  readonly priority: number;
  /** A counter, not a time. */
  lastUse: number;
}

export class PageCache<Page> implements MeasuredCache {
  readonly #maxBytes: number;
  readonly #entries = new SeededMap<string, Entry<Page>>();
  #bytes = 0;
  #uses = 0;
  #hasEvicted = false;

  /** The cache exceeds `maxBytes` only if a single page is larger than that. */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get estimatedBytes(): number {
    return this.#bytes;
  }

  /** How much the cache can be expected to hold. A host may keep it far below `maxBytes`. */
  get capacityBytes(): number {
    return this.#hasEvicted ? this.#bytes : this.#maxBytes;
  }

  get(key: string): Page | undefined {
    const entry = this.#entries.get(key);
    if (entry !== undefined) entry.lastUse = this.#uses++;
    return entry?.page;
  }

  /**
   * Adds a page that takes about `bytes` of memory, and returns it. Pages with a lower `priority`
   * are evicted first, and among equals the least recently used. A key must always stand for the
   * same content.
   */
  add(key: string, page: Page, bytes: number, priority = 0): Page {
    if (isUnhashed(key) || this.#entries.has(key)) return page;
    while (this.#bytes > 0 && this.#bytes + bytes > this.#maxBytes) this.shrink();
    this.#entries.set(key, { key, page, bytes, priority, lastUse: this.#uses++ });
    this.#bytes += bytes;
    reportGrowth(this, bytes);
    return page;
  }

  shrink(): void {
    this.#hasEvicted = true;
    const keptBytes = this.#bytes * (1 - EVICTED_FRACTION);
    const candidates = this.#withoutRecent().sort((a, b) => a.priority - b.priority);
    for (const { key, bytes } of candidates) {
      this.#entries.delete(key);
      this.#bytes -= bytes;
      if (this.#bytes <= keptBytes) return;
    }
  }

  clear(): void {
    this.#entries.clear();
    this.#bytes = 0;
  }

  /** The entries that may be evicted, least recently used first. Includes at least one entry. */
  #withoutRecent(): Entry<Page>[] {
    const entries = [...this.#entries.values()].sort((a, b) => a.lastUse - b.lastUse);
    let recentBytes = 0;
    while (entries.length > 1 && recentBytes < this.#bytes * RECENT_FRACTION)
      recentBytes += entries.pop()?.bytes ?? 0;
    return entries;
  }
}
