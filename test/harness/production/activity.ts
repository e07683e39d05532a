/**
 * Observes the timers, calls and sockets in the isolate of the Durable Objects: what Cloudflare
 * bills as duration, and whether a clock stands still.
 */

/** What has happened since the previous report. */
export interface Activity {
  /** The length of that time. */
  readonly elapsedMs: number;
  /**
   * For how long some object has run code, or had a timer, a pending call or a socket that keeps it
   * from hibernating.
   */
  readonly awakeMs: number;
  /**
   * The most timers that were set while the clock of an object showed one time. A running clock
   * keeps this small.
   */
  readonly timersAtOneTime: number;
}

/**
 * In the old workerd, `Date.now()` is the real time and `performance.now()` the clock of the hosted
 * platform.
 */
export const realNow = Date.now.bind(Date);
/** Does not count as activity. */
export const unobservedWait = scheduler.wait.bind(scheduler);

const reasons = new Set<unknown>();
const timersByTime = new Map<number, number>();
let reportedMs = 0;
let awakeSinceMs = 0;
let awakeMs = 0;

export function beginAwake(reason: unknown): void {
  if (reasons.size === 0) awakeSinceMs = realNow();
  reasons.add(reason);
}

export function endAwake(reason: unknown): void {
  if (reasons.delete(reason) && reasons.size === 0) awakeMs += realNow() - awakeSinceMs;
}

/**
 * Timers and sockets of an aborted object end without an event. Only valid when all objects are
 * aborted.
 */
export function forgetAwake(): void {
  for (const reason of reasons) endAwake(reason);
}

export async function whileAwake<T>(run: () => T | Promise<T>): Promise<T> {
  const reason = {};
  beginAwake(reason);
  try {
    return await run();
  } finally {
    endAwake(reason);
  }
}

export function takeActivity(): Activity {
  const nowMs = realNow();
  const activity = {
    elapsedMs: nowMs - reportedMs,
    awakeMs: awakeMs + (reasons.size > 0 ? nowMs - awakeSinceMs : 0),
    timersAtOneTime: [...timersByTime.values()].reduce((a, b) => Math.max(a, b), 0),
  };
  [reportedMs, awakeSinceMs, awakeMs] = [nowMs, nowMs, 0];
  timersByTime.clear();
  return activity;
}

/**
 * Replaces the timers of the isolate. While `waitsInTimer` returns true, code after
 * `scheduler.wait` runs inside the timer's callback, which the old workerd never does by itself.
 */
export function observeTimers(waitsInTimer: () => boolean): void {
  const { setTimeout: set, clearTimeout: clear } = globalThis;
  const count = () => timersByTime.set(Date.now(), (timersByTime.get(Date.now()) ?? 0) + 1);
  Reflect.set(globalThis, "setTimeout", (run: () => void, delayMs: number) => {
    count();
    const timer = set(() => {
      run();
      endAwake(timer);
    }, delayMs);
    beginAwake(timer);
    return timer;
  });
  Reflect.set(globalThis, "clearTimeout", (timer: number) => {
    clear(timer);
    endAwake(timer);
  });
  scheduler.wait = (delayMs) => {
    count();
    return whileAwake(() =>
      waitsInTimer()
        ? new Promise<void>((resolve) => set(() => resolve(), delayMs))
        : unobservedWait(delayMs),
    );
  };
}
