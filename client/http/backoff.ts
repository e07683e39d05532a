/**
 * Paces retries. The pauses double up to a limit, with jitter. A loop that retries for ever also
 * slows down if its failures last, so that a forgotten broker does not run up a bill: Cloudflare
 * bills a request even if the Worker refuses it.
 */

/** Failures that end within this time, such as those of a deployment, slow nothing down. */
const GRACE_MS = 10_000;
/** The interval grows by this share of the time that passes, and is longest after a minute. */
const GROWTH = 0.1;
/**
 * This allows 17,280 requests a day. It must stay well below the 9 s of a broker's session, which
 * is all the time that a new leader gives a broker if the hold is off.
 */
export const SLOWEST_INTERVAL_MS = 5000;
/** Two failures that are further apart belong to different outages. */
const SAME_OUTAGE_MS = 120_000;

const DEFAULT_LIMITS = {
  firstMs: 100,
  maxMs: 2000,
  /** Whether a pause is up to half shorter, at random, so that clients do not retry in step. */
  hasJitter: true,
  /** The longest interval between requests in a long outage. */
  slowestMs: SLOWEST_INTERVAL_MS,
};

/** Tracks how long failures have lasted, and how far apart requests should therefore be. */
export class Slowdown {
  readonly #slowestMs: number;
  #firstFailureMs = 0;
  #lastFailureMs = Number.NEGATIVE_INFINITY;

  constructor(slowestMs = SLOWEST_INTERVAL_MS) {
    this.#slowestMs = slowestMs;
  }

  /** Begins or continues an outage. */
  onFailure(): void {
    if (this.#isOutageOver) this.#firstFailureMs = performance.now();
    this.#lastFailureMs = performance.now();
  }

  /** The shortest time from the start of one request to the next; 0 unless the failures last. */
  get intervalMs(): number {
    if (this.#isOutageOver) return 0;
    const excessMs = this.#lastFailureMs - this.#firstFailureMs - GRACE_MS;
    return Math.min(Math.max(excessMs * GROWTH, 0), this.#slowestMs);
  }

  get isSlowedDown(): boolean {
    return this.intervalMs > 0;
  }

  endOutage(): void {
    this.#lastFailureMs = Number.NEGATIVE_INFINITY;
  }

  get #isOutageOver(): boolean {
    return performance.now() - this.#lastFailureMs > SAME_OUTAGE_MS;
  }
}

/** Adds the doubling pauses of one retry loop. The loop calls `reset` when it makes progress. */
export class Backoff extends Slowdown {
  readonly #limits: typeof DEFAULT_LIMITS;
  #tries = 0;

  constructor(limits: Partial<typeof DEFAULT_LIMITS> = {}) {
    super(limits.slowestMs);
    this.#limits = { ...DEFAULT_LIMITS, ...limits };
  }

  /** The next pause, which doubles from `firstMs` up to `maxMs`. */
  nextMs(): number {
    const { firstMs, maxMs, hasJitter } = this.#limits;
    const ceilingMs = Math.min(firstMs * 2 ** this.#tries++, maxMs);
    return hasJitter ? jittered(ceilingMs) : ceilingMs;
  }

  /**
   * Like `nextMs`, but longer in a long outage. `startMs` is the `performance.now()` time at which
   * the failed call began.
   */
  pauseAfterFailure(startMs: number): number {
    this.onFailure();
    return Math.max(startMs + this.intervalMs - performance.now(), this.nextMs());
  }

  /** The option for the loop's next call. The client's own retries would defeat the slowdown. */
  get maxTries(): number | undefined {
    return this.isSlowedDown ? 1 : undefined;
  }

  reset(): void {
    this.#tries = 0;
    this.endOutage();
  }
}

/** A random time between half of `ceilingMs` and all of it. */
export function jittered(ceilingMs: number): number {
  const [value = 0] = crypto.getRandomValues(new Uint32Array(1));
  return (ceilingMs / 2) * (1 + value / 2 ** 32);
}

/** Resolves after the delay, or as soon as the signal aborts; the caller must check the signal. */
export function sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, delayMs);
    signal?.addEventListener("abort", end);
    if (signal?.aborted) end();
  });
}
