// On Cloudflare, the controllers of many clusters can run in one isolate and share its 128 MB.
// `MEMORY` splits that into shares, for example for unsent responses. This file divides each share
// among the controllers, and limits the total size of their caches (docs/internals/isolates.md).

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
 * The platform evicts objects without notice, so we forget a controller's reported usage after this
 * time. It is longer than any long poll.
 */
const REPORT_LIFETIME_MS = 60_000;

interface Report {
  readonly usedBytes: number;
  readonly reportedMs: number;
}

/**
 * Each controller reports how much of a share it uses, and is told how much it may use. That is
 * whatever the others leave free, but at least the share divided by the number of its users. One
 * object cannot close another's connections, so a controller that is over its allowance frees the
 * excess itself, in its next event.
 */
export class IsolateShares {
  readonly #reports = new Map<ShareName, Map<string, Report>>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /**
   * Returns the function through which one controller reports. `objectId` survives its restarts.
   */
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
      const fairShareBytes = maxBytes / (reports.size + 1);
      if (usedBytes > 0) reports.set(objectId, { usedBytes, reportedMs: nowMs });
      return Math.max(freeBytes, fairShareBytes);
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

/**
 * Returns an observer that keeps the sum of all caches within `maxBytes`. The caches take turns to
 * give up memory, oldest first. A cache that can shrink loses only a part of its entries in a turn.
 */
export function cacheLimit(maxBytes: number): (cache: MeasuredCache) => void {
  const limit = new BufferLimit<WeakCache>(maxBytes);
  const references = new WeakMap<MeasuredCache, WeakCache>();
  return (cache) => {
    const reference = references.get(cache) ?? new WeakCache(cache);
    references.set(cache, reference);
    const due = [...limit.update(reference)];
    for (const oldest of due) {
      const victim = oldest.deref();
      if (victim?.shrink === undefined) victim?.clear();
      else victim.shrink();
      // The limit assumes that the cache is now empty, so count what is left of it again.
      due.push(...limit.update(oldest));
    }
  };
}

const isolateCacheLimit = cacheLimit(MEMORY.cacheBytes);

/** Applies the limit to all caches of this isolate from now on. */
export function limitCaches(): void {
  observeCaches(isolateCacheLimit);
}
