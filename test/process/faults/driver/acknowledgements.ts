/** Counts acknowledged writes, so that faults can wait until clients make progress. */

import { withTimeout } from "../../../harness/wait.ts";

/** Only ends a run that hangs. */
const PROGRESS_TIMEOUT_MS = 60_000;

interface Waiter {
  readonly sinceMs: number;
  left: number;
  resolve(returnedAt: number): void;
}

export class Acknowledgements {
  #waiters: Waiter[] = [];
  #lastMs = 0;
  #longestPauseMs = 0;
  count = 0;

  add(invokedAt: number, returnedAt: number): void {
    this.count += 1;
    this.#longestPauseMs = Math.max(this.#longestPauseMs, returnedAt - this.#lastMs);
    this.#lastMs = returnedAt;
    this.#waiters = this.#waiters.filter((waiter) => {
      if (invokedAt < waiter.sinceMs) return true;
      waiter.left -= 1;
      if (waiter.left > 0) return true;
      waiter.resolve(returnedAt);
      return false;
    });
  }

  /** The longest time between two acknowledgements since the previous call. */
  takeLongestPauseMs(): number {
    const pauseMs = this.#longestPauseMs;
    this.#longestPauseMs = 0;
    return pauseMs;
  }

  /**
   * Resolves with the time at which `count` writes that are sent from now on have been
   * acknowledged.
   */
  next(count: number): Promise<number> {
    return new Promise((resolve) => {
      this.#waiters.push({ sinceMs: performance.now(), left: count, resolve });
    });
  }

  /** Like `next`, but rejects when the clients make no progress. */
  async require(count: number): Promise<void> {
    if ((await withTimeout(PROGRESS_TIMEOUT_MS, this.next(count), null)) !== null) return;
    throw new Error(`${count} writes were not acknowledged within ${PROGRESS_TIMEOUT_MS} ms`);
  }
}
