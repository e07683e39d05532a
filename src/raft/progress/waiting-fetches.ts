/**
 * Fetches that wait for new records, a higher high watermark, a change of the quorum, or their
 * deadline.
 */

import type { ReplicaKey } from "../membership/voter-set.ts";

/** A valid fetch without a response. */
export interface PendingFetch {
  readonly token: unknown;
  readonly version: number;
  /** The identity in the request. */
  readonly sender: ReplicaKey;
  /** The key under which the leader tracks the sender. It changes with the kraft.version. */
  replica: ReplicaKey;
  /** Whether the replica says that it is a Quorate controller. */
  readonly isController: boolean;
  readonly epoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  readonly maxBytes: number;
  /** The replica's high watermark; null if the request does not contain it. */
  readonly highWatermark: number | null;
  /** The end of the wait that the request allows. */
  readonly expiryMs: number;
  /** The time of the response, even if there are no records. */
  deadlineMs: number;
  /** The response is delayed because it contains no leader. */
  isDelayed: boolean;
}

/** The values, apart from the time, whose change can alter the response to a waiting fetch. */
export interface FetchConditions {
  /** `QuorumState.changes`. */
  readonly quorumChanges: number;
  readonly endOffset: number;
  readonly highWatermark: number;
}

/** When more fetches wait, the oldest one is evicted. */
const MAX_WAITING = 10_000;

export class WaitingFetches {
  readonly #byToken = new Map<unknown, PendingFetch>();
  /** The conditions at the last check of the waiting fetches. */
  #conditions: FetchConditions = { quorumChanges: -1, endOffset: -1, highWatermark: -1 };
  #nextDeadlineMs = Number.POSITIVE_INFINITY;

  get size(): number {
    return this.#byToken.size;
  }

  /**
   * Adds a fetch. Returns the evicted fetch if there are too many; the caller has to respond to
   * it.
   */
  add(fetch: PendingFetch, conditions: FetchConditions): PendingFetch | null {
    if (this.#byToken.size === 0) this.#conditions = conditions;
    this.#byToken.set(fetch.token, fetch);
    this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, fetch.deadlineMs);
    if (this.#byToken.size <= MAX_WAITING) return null;
    const [oldest = null] = this.#byToken.values();
    if (oldest !== null) this.#byToken.delete(oldest.token);
    return oldest;
  }

  /**
   * Removes and returns all fetches if the conditions have changed, else those whose deadline has
   * passed.
   */
  takeAffected(conditions: FetchConditions, nowMs: number): PendingFetch[] {
    const isChanged = !isSame(conditions, this.#conditions);
    if (this.#byToken.size === 0 || (!isChanged && nowMs < this.#nextDeadlineMs)) return [];
    this.#conditions = conditions;
    const taken: PendingFetch[] = [];
    this.#nextDeadlineMs = Number.POSITIVE_INFINITY;
    // Deleting the current entry while iterating over a Map is safe.
    for (const fetch of this.#byToken.values()) {
      if (isChanged || nowMs >= fetch.deadlineMs) {
        this.#byToken.delete(fetch.token);
        taken.push(fetch);
      } else {
        this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, fetch.deadlineMs);
      }
    }
    return taken;
  }

  /** Makes the matching fetches due. */
  expire(matches: (fetch: PendingFetch) => boolean): void {
    for (const fetch of this.#byToken.values()) if (matches(fetch)) fetch.deadlineMs = 0;
    this.#nextDeadlineMs = 0;
  }

  remove(token: unknown): void {
    this.#byToken.delete(token);
  }

  /** The next deadline; Infinity when nothing waits. May be early, never late. */
  nextDeadlineMs(): number {
    return this.#byToken.size === 0 ? Number.POSITIVE_INFINITY : this.#nextDeadlineMs;
  }
}

function isSame(a: FetchConditions, b: FetchConditions): boolean {
  return (
    a.quorumChanges === b.quorumChanges &&
    a.endOffset === b.endOffset &&
    a.highWatermark === b.highWatermark
  );
}
