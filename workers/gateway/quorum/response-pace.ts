/**
 * Limits the time for large results to half of the thread, which the gateway can share with a controller. The work budget of the
 * controller does not cover them: one cached result can answer hundreds of requests, and each takes tens of milliseconds to
 * transfer and to present. On Cloudflare the clock stands still while code runs, so no result is delayed there.
 */

import type { LimitName } from "../../../src/limits/limit-counts.ts";
import { excessSize } from "../../../src/state/model/text-size.ts";
import { HttpError } from "../http/kafka-error.ts";
import { type Timers, wait } from "../http/timers.ts";

/** A response is large if it exceeds the time, and the items or the bytes. The time alone could be a pause of the garbage collector. */
const LARGE = { costMs: 3, items: 200, bytes: 64 * 1024 };
/** A longer time is a pause of the process or a step of its clock. */
const MAX_COST_MS = 500;
/** A client takes turns for this long after a large response or a refusal. Others never wait. */
const MEMORY_MS = 10_000;
/** The pages that one client reads from controllers at the same time. The size of a page is unknown before it arrives. */
export const MAX_READING = 16;
/** Each of them keeps its result in memory. */
export const MAX_WAITING = 64;
const MAX_WAIT_MS = 10_000;
/** A request that waits for a read looks again after as long as it has waited, within these limits. */
const POLL_MS = { min: 5, max: 1000 };
const MAX_READ_MS = 5000;

/** The platform drops a request whose client has left, so a counter would stay too high. An entry expires instead. */
type Entries = Set<{ readonly client: string; readonly sinceMs: number }>;

export class ResponsePace {
  readonly #timers: Timers;
  readonly #exceededLimits: Record<LimitName, number>;
  /** The time of the last large response or refusal, by client, oldest first. */
  readonly #lastLargeMs = new Map<string, number>();
  readonly #waiting: Entries = new Set();
  readonly #reading: Entries = new Set();
  #restsUntilMs = 0;

  constructor(timers: Timers, exceededLimits: Record<LimitName, number>) {
    this.#timers = timers;
    this.#exceededLimits = exceededLimits;
  }

  /** Reads a page in the turn of the client. Throws 429. */
  async readPage<T>(client: string, read: () => Promise<T>): Promise<T> {
    // Without authentication all clients have every permission.
    if (client === "") return read();
    const startMs = this.#timers.nowMs();
    while (
      this.#current(this.#reading, MAX_READ_MS).filter((one) => one.client === client).length >=
      MAX_READING
    ) {
      const waitedMs = this.#timers.nowMs() - startMs;
      if (waitedMs > MAX_WAIT_MS) throw this.#refusal(client);
      await wait(this.#timers, Math.min(Math.max(waitedMs, POLL_MS.min), POLL_MS.max));
    }
    const entry = { client, sinceMs: this.#timers.nowMs() };
    this.#reading.add(entry);
    return read().finally(() => this.#reading.delete(entry));
  }

  /** Resolves when a result may be presented, which the caller does without a pause. Throws 429. */
  async awaitTurn(client: string): Promise<void> {
    const startMs = this.#timers.nowMs();
    while (this.#takesTurns(client)) {
      const restMs = this.#restsUntilMs - this.#timers.nowMs();
      if (restMs <= 0 || restMs > MAX_COST_MS) return;
      await this.#wait(client, startMs, restMs);
    }
  }

  /** Counts a response whose presentation of `result` has begun at `startMs` and ends now. */
  onResponse(client: string, result: object, startMs: number): void {
    const nowMs = this.#timers.nowMs();
    if (nowMs - startMs < LARGE.costMs) return;
    if (itemCount(result) < LARGE.items && excessSize(result) < LARGE.bytes) return;
    this.#restsUntilMs = nowMs + Math.min(nowMs - startMs, MAX_COST_MS);
    this.#remember(client, nowMs);
  }

  #takesTurns(client: string): boolean {
    const lastMs = this.#lastLargeMs.get(client);
    return lastMs !== undefined && this.#timers.nowMs() - lastMs < MEMORY_MS;
  }

  #remember(client: string, nowMs: number): void {
    this.#lastLargeMs.delete(client);
    for (const [other, atMs] of this.#lastLargeMs) {
      if (nowMs - atMs < MEMORY_MS) break;
      this.#lastLargeMs.delete(other);
    }
    this.#lastLargeMs.set(client, nowMs);
  }

  async #wait(client: string, startMs: number, delayMs: number): Promise<void> {
    const nowMs = this.#timers.nowMs();
    const isFull = this.#current(this.#waiting, 2 * MAX_COST_MS).length >= MAX_WAITING;
    if (isFull || nowMs - startMs > MAX_WAIT_MS) throw this.#refusal(client);
    const entry = { client, sinceMs: nowMs };
    this.#waiting.add(entry);
    await wait(this.#timers, delayMs);
    this.#waiting.delete(entry);
  }

  #refusal(client: string): HttpError {
    this.#remember(client, this.#timers.nowMs());
    this.#exceededLimits["request-rate"] += 1;
    const message = "Too many large responses are in progress. Retry, or request smaller pages.";
    return new HttpError(429, 42902, message, { "Retry-After": "1" });
  }

  #current(entries: Entries, maxAgeMs: number) {
    const nowMs = this.#timers.nowMs();
    for (const entry of entries) {
      if (Math.abs(nowMs - entry.sinceMs) > maxAgeMs) entries.delete(entry);
    }
    return [...entries];
  }
}

/** The elements of all arrays in a value, as far as they are needed to find it large. */
function itemCount(value: unknown): number {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return 0;
  let count = Array.isArray(value) ? value.length : 0;
  for (const part of count < LARGE.items ? Object.values(value) : []) {
    count += itemCount(part);
    if (count >= LARGE.items) break;
  }
  return count;
}
