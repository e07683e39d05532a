/** Counts acknowledged writes, so that faults can wait until clients make progress. */

import { realTimers, withDeadline } from "../../../workers/gateway/http/timers.ts";

interface Waiter {
  readonly sinceMs: number;
  left: number;
  resolve(returnedAt: number): void;
}

export class Acknowledgements {
  #waiters: Waiter[] = [];
  #count = 0;

  get count(): number {
    return this.#count;
  }

  add(invokedAt: number, returnedAt: number): void {
    this.#count += 1;
    this.#waiters = this.#waiters.filter((waiter) => {
      if (invokedAt < waiter.sinceMs) return true;
      waiter.left -= 1;
      if (waiter.left > 0) return true;
      waiter.resolve(returnedAt);
      return false;
    });
  }

  /** Resolves with the time at which `count` writes that were sent at or after `sinceMs` have been acknowledged. */
  wait(count: number, sinceMs: number): Promise<number> {
    return new Promise((resolve) => {
      this.#waiters.push({ sinceMs, left: count, resolve });
    });
  }

  /** The same with a timeout; `after` names the event in the error message. */
  waitAtMost(timeoutMs: number, count: number, sinceMs: number, after: string): Promise<number> {
    const inTime = withDeadline(realTimers, timeoutMs, this.wait(count, sinceMs)).catch(() => {
      throw new Error(`no write was acknowledged within ${timeoutMs} ms after ${after}`);
    });
    // The caller may await it only later: a rejection before that must not be unhandled.
    inTime.catch(() => {});
    return inTime;
  }
}
