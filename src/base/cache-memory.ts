/**
 * Several controllers can share one isolate's memory. Caches report their growth here, so that the
 * host can limit their total size. This does nothing unless the host calls `observeCaches`, so
 * controllers in the simulator do not affect each other.
 */

/** A cache that can be cleared at any time without an effect on results. */
export interface MeasuredCache {
  /** The memory of its entries. */
  readonly estimatedBytes: number;
  clear(): void;
  /** Evicts some entries, and at least one. A host that needs memory prefers this to `clear`. */
  shrink?(): void;
}

/** The observer is called only when a cache's size crosses a multiple of this. */
export const STEP_BYTES = 65_536;

let observer: ((cache: MeasuredCache) => void) | null = null;

/** Sets the function that is called when a cache has grown by a step. It may clear any cache. */
export function observeCaches(onGrowth: typeof observer): void {
  observer = onGrowth;
}

/** Call this after adding an entry of `addedBytes` to a cache. */
export function reportGrowth(cache: MeasuredCache, addedBytes: number): void {
  if (observer !== null && cache.estimatedBytes % STEP_BYTES < addedBytes) observer(cache);
}
