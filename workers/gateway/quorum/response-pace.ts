/**
 * Limits the time for large responses to half of the thread, which the gateway can share with a controller. The work budget of the
 * controller does not cover them: one cached result can answer hundreds of requests, and each takes tens of milliseconds to present.
 * On Cloudflare the clock stands still while code runs, so no response is delayed there.
 */

import type { LimitName } from "../../../src/limits/limit-counts.ts";
import { HttpError } from "../http/kafka-error.ts";
import { type Timers, wait } from "../http/timers.ts";

/** Cheaper responses are not counted. */
const MIN_COST_MS = 3;
/** A longer time is a pause of the process or a step of its clock. */
const MAX_COST_MS = 500;
/** A client takes turns for this long after a large response. Others never wait. */
const MEMORY_MS = 10_000;
/** Each of them keeps its result in memory. */
export const MAX_WAITING = 64;
const MAX_WAIT_MS = 10_000;

export class ResponsePace {
  readonly #timers: Timers;
  readonly #exceededLimits: Record<LimitName, number>;
  /** The time of the last large response, by client, oldest first. */
  readonly #lastLargeMs = new Map<string, number>();
  /** The end of each wait. The platform drops a request whose client has left, so a counter would stay too high. */
  readonly #waiting = new Set<{ readonly untilMs: number }>();
  #restsUntilMs = 0;

  constructor(timers: Timers, exceededLimits: Record<LimitName, number>) {
    this.#timers = timers;
    this.#exceededLimits = exceededLimits;
  }

  /** Whether a result for this client has to wait. The caller asks again after `wait`, and presents the result without a pause. */
  isResting(client: string): boolean {
    const nowMs = this.#timers.nowMs();
    const restMs = this.#restsUntilMs - nowMs;
    if (restMs <= 0 || restMs > MAX_COST_MS) return false;
    return nowMs - (this.#lastLargeMs.get(client) ?? Number.NEGATIVE_INFINITY) < MEMORY_MS;
  }

  /** Resolves at the end of the current rest. Throws 429 if too many wait, or if the request has waited since `sinceMs` for too long. */
  async wait(sinceMs: number): Promise<void> {
    const nowMs = this.#timers.nowMs();
    for (const other of this.#waiting) {
      if (Math.abs(nowMs - other.untilMs) > MAX_COST_MS) this.#waiting.delete(other);
    }
    if (this.#waiting.size >= MAX_WAITING || nowMs - sinceMs > MAX_WAIT_MS) {
      this.#exceededLimits["request-rate"] += 1;
      const message = "Too many large responses are in progress. Retry, or request smaller pages.";
      throw new HttpError(429, 42902, message, { "Retry-After": "1" });
    }
    const own = { untilMs: this.#restsUntilMs };
    this.#waiting.add(own);
    await wait(this.#timers, own.untilMs - nowMs);
    this.#waiting.delete(own);
  }

  /** Counts a response whose presentation has begun at `startMs` and ends now. */
  onResponse(client: string, startMs: number): void {
    const nowMs = this.#timers.nowMs();
    if (nowMs - startMs < MIN_COST_MS) return;
    this.#restsUntilMs = nowMs + Math.min(nowMs - startMs, MAX_COST_MS);
    this.#lastLargeMs.delete(client);
    for (const [other, atMs] of this.#lastLargeMs) {
      if (nowMs - atMs < MEMORY_MS) break;
      this.#lastLargeMs.delete(other);
    }
    this.#lastLargeMs.set(client, nowMs);
  }
}
