// Limits the sum of the large caches in an isolate. On Cloudflare the controllers of many clusters can share its 128 MB.

import { type MeasuredCache, observeCaches } from "../../src/base/cache-memory.ts";
import { BufferLimit } from "../../src/limits/buffer-limit.ts";

const MAX_BYTES = 32 * 1024 * 1024;

/** The platform evicts an object without notice, so the limit must not keep its caches alive. */
class WeakCache extends WeakRef<MeasuredCache> {
  get bufferedBytes(): number {
    return this.deref()?.estimatedBytes ?? 0;
  }
}

/** Returns an observer of caches that clears the oldest ones while their sum exceeds `maxBytes`. */
export function cacheLimit(maxBytes: number): (cache: MeasuredCache) => void {
  const limit = new BufferLimit<WeakCache>(maxBytes);
  const references = new WeakMap<MeasuredCache, WeakCache>();
  return (cache) => {
    const reference = references.get(cache) ?? new WeakCache(cache);
    references.set(cache, reference);
    for (const oldest of limit.update(reference)) oldest.deref()?.clear();
  };
}

const ofIsolate = cacheLimit(MAX_BYTES);

/** Applies the limit to all caches of this isolate from now on. */
export function limitCaches(): void {
  observeCaches(ofIsolate);
}
