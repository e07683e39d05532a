/**
 * Limits failed authentications per client address and cluster. An address that exceeds the limit gets 429 for a while, without a call
 * to a controller. Each isolate counts on its own, so the limit is approximate.
 */

import { networkOf } from "../../../src/base/ip-address.ts";
import { HttpError } from "../http/kafka-error.ts";

const MAX_FAILURES = 20;
const WINDOW_MS = 10_000;
/** When exceeded, the address with the oldest window is evicted. */
const MAX_ADDRESSES = 10_000;

interface Failures {
  readonly sinceMs: number;
  count: number;
}

/** The interface of a `[[ratelimits]]` binding, which counts across all isolates of a location. */
export interface SharedLimit {
  limit(options: { readonly key: string }): Promise<{ readonly success: boolean }>;
}

export class FailedAuthenticationLimit {
  readonly #failures = new Map<string, Failures>();

  get size(): number {
    return this.#failures.size;
  }

  /**
   * Throws 429 for an address that exceeds the limit. Requests without a known address (null) are not limited: one client
   * with an old token would block all others.
   */
  check(host: string | null, nowMs: number, clusterName?: string): void {
    if (this.#failures.size === 0 || host === null) return;
    const failures = this.#failures.get(keyOf(host, clusterName));
    if (failures === undefined || failures.count < MAX_FAILURES) return;
    const leftMs = failures.sinceMs + WINDOW_MS - nowMs;
    if (leftMs <= 0) return;
    throw new HttpError(
      429,
      42903,
      "Too many failed authentications from this address. Nothing was changed.",
      { "Retry-After": String(Math.ceil(leftMs / 1000)) },
    );
  }

  /** Records a failed authentication, also in the shared limit if there is one. */
  async recordFailure(
    host: string | null,
    nowMs: number,
    shared: SharedLimit | null,
    clusterName?: string,
  ): Promise<void> {
    if (host === null) return;
    const key = keyOf(host, clusterName);
    const isOver = shared !== null && (await isOverShared(shared, key));
    const before = this.#failures.get(key);
    const isRecent = before !== undefined && nowMs - before.sinceMs < WINDOW_MS;
    const failures = isRecent ? before : { sinceMs: nowMs, count: 0 };
    failures.count = isOver ? MAX_FAILURES : failures.count + 1;
    this.#failures.delete(key);
    this.#failures.set(key, failures);
    if (this.#failures.size > MAX_ADDRESSES) this.#forgetFirst();
  }

  #forgetFirst(): void {
    const { value: first } = this.#failures.keys().next();
    if (first !== undefined) this.#failures.delete(first);
  }
}

/** The clients of a deleted cluster must not lock out those of others at their address. Names without a cluster count together. */
function keyOf(host: string, clusterName: string | undefined): string {
  return clusterName === undefined ? networkOf(host) : `${networkOf(host)} ${clusterName}`;
}

/** A failure of the shared limit must not fail the request, so it counts as not exceeded. */
async function isOverShared(shared: SharedLimit, key: string): Promise<boolean> {
  try {
    return !(await shared.limit({ key })).success;
  } catch {
    return false;
  }
}
