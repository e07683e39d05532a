/**
 * Tells a host about the growth of large caches, so that it can limit their sum over all
 * controllers of an isolate. Nothing is observed unless a host asks for it, so the controllers of
 * the simulator do not affect each other.
 */

/** A cache that can be cleared at any time without an effect on results. */
export interface MeasuredCache {
  /** The memory of its entries. */
  readonly estimatedBytes: number;
  clear(): void;
  /** Evicts some entries, and at least one. A host that needs memory prefers this to `clear`. */
  shrink?(): void;
}

/** Growth is reported in steps of this size, so most entries and all small caches cost no call. */
export const STEP_BYTES = 65_536;

let observer: ((cache: MeasuredCache) => void) | null = null;

/** Sets the function that is called when a cache has grown by a step. It may clear any cache. */
export function observeCaches(onGrowth: typeof observer): void {
  observer = onGrowth;
}

/** To be called after a cache has got an entry of `addedBytes`. */
export function reportGrowth(cache: MeasuredCache, addedBytes: number): void {
  if (observer !== null && cache.estimatedBytes % STEP_BYTES < addedBytes) observer(cache);
}
