// Divides the shares in `MEMORY` among the controllers of an isolate. On Cloudflare those of many
// clusters can share its 128 MB.

import { assert } from "../../../src/base/assert.ts";
import { type MeasuredCache, observeCaches } from "../../../src/base/cache-memory.ts";
import { BufferLimit } from "../../../src/limits/buffer-limit.ts";
import { MEMORY } from "../../../src/limits/limits.ts";
import type { IsolateMemory, ShareName } from "../../../src/limits/memory-budget.ts";

/** https://developers.cloudflare.com/workers/platform/limits/#memory */
const ISOLATE_BYTES = 128_000_000;
const CODE_AND_GARBAGE_BYTES = 16 * 1024 * 1024;

/** Only self-hosted controllers relay calls. */
const SHARES = Object.values({ ...MEMORY, relayedCallBytes: 0 });

assert(
  SHARES.reduce((sum, bytes) => sum + bytes, CODE_AND_GARBAGE_BYTES) <= ISOLATE_BYTES,
  "The shares in MEMORY exceed the memory of an isolate",
);

/**
 * The platform evicts an object without notice, so its last report expires. Longer than any long
 * poll.
 */
const REPORT_LIFETIME_MS = 60_000;

interface Report {
  readonly usedBytes: number;
  readonly reportedMs: number;
}

/**
 * A controller can use what the others leave free, and always an equal part of the share. One
 * object cannot close the connections of another, so a controller that has more than its part frees
 * the excess itself, in its next event.
 */
export class IsolateShares {
  readonly #reports = new Map<ShareName, Map<string, Report>>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** `objectId` identifies a controller across its restarts. */
  of(objectId: string): IsolateMemory {
    return (name, usedBytes, maxBytes) => {
      const reports = this.#reports.get(name) ?? new Map<string, Report>();
      this.#reports.set(name, reports);
      reports.delete(objectId);
      const nowMs = this.#nowMs();
      let freeBytes = maxBytes;
      for (const [otherId, other] of reports) {
        if (nowMs - other.reportedMs > REPORT_LIFETIME_MS) reports.delete(otherId);
        else freeBytes -= other.usedBytes;
      }
      const equalPartBytes = maxBytes / (reports.size + 1);
      if (usedBytes > 0) reports.set(objectId, { usedBytes, reportedMs: nowMs });
      return Math.max(freeBytes, equalPartBytes);
    };
  }
}

export const ISOLATE_SHARES = new IsolateShares(() => Date.now());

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

const ofIsolate = cacheLimit(MEMORY.cacheBytes);

/** Applies the limit to all caches of this isolate from now on. */
export function limitCaches(): void {
  observeCaches(ofIsolate);
}
