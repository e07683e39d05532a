/** The gateway's clock and timers. Tests use virtual ones. */

import { readClock } from "./system-clock.ts";

export interface Timers {
  /** The system clock. It jumps when it is set, and after a pause of the process. */
  nowMs(): number;
  /**
   * Calls `run` once after `delayMs`, and returns a function that cancels the timer. The delay is
   * rounded up, because Cloudflare would drop a fraction of a millisecond, and its clock advances
   * only by the delay.
   */
  after(delayMs: number, run: () => void): () => void;
}

/** Cancelled timers with a shorter delay are left to expire. */
const MAX_LEFT_MS = 500;

export const realTimers: Timers = {
  nowMs: readClock,
  after: (delayMs, run) => {
    // A timer that is left to expire must let go of `run`, which can refer to a large reply.
    let callback: (() => void) | null = run;
    const timer = setTimeout(() => callback?.(), Math.ceil(delayMs));
    return () => {
      callback = null;
      // The platform drops a request's timers at its end, which costs less than clearTimeout.
      if (delayMs > MAX_LEFT_MS) clearTimeout(timer);
    };
  },
};

export function wait(timers: Timers, delayMs: number): Promise<void> {
  return new Promise((resolve) => {
    timers.after(delayMs, resolve);
  });
}

/**
 * Rejects when `promise` has not settled after `timeoutMs`. The work behind it is not cancelled.
 */
export function withDeadline<T>(
  timers: Timers,
  timeoutMs: number,
  promise: Promise<T>,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = timers.after(timeoutMs, () =>
      reject(new Error(`no reply within ${timeoutMs} ms`)),
    );
    promise.then(resolve, reject).finally(cancel);
  });
}
