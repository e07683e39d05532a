/**
 * Paces the search for an active controller. All calls of an isolate share it, so the load of the
 * controllers does not grow with the requests that wait, and a new request does not begin with
 * short pauses again (docs/internals/leadership.md#waiting-for-a-leader).
 */

import type { Timers } from "../../bindings/timers.ts";

/** A pause is this share of the outage so far. On average, half a pause is added to a failover. */
const SHARE = 1 / 4;
const MIN_PAUSE_MS = 25;
/**
 * A new leader must get a heartbeat within a session. If its predecessor hangs, the search finds it
 * after up to 2.5 s.
 */
const MAX_PAUSE_MS = 500;
/** A longer rest of a pause shows that the clock was set back. */
const MAX_LEFT_MS = 2500;
/** An outage that no call has observed for this long has probably ended. */
const FORGET_MS = 10_000;
/** How long a controller that has not replied gets no turn, as long as another one replies. */
const SKIP_MS = 2000;

export class SearchBackoff {
  readonly #timers: Timers;
  readonly #failedMs = new Map<number, number>();
  #askedId = -1;
  #outage: { readonly sinceMs: number; readonly turnMs: number; readonly dueMs: number } | null =
    null;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Whether calls have lately searched in vain. */
  get isSearching(): boolean {
    const idleMs = this.#timers.nowMs() - (this.#outage?.turnMs ?? Number.POSITIVE_INFINITY);
    // On Cloudflare each request has its own clock, which can be behind that of the last turn.
    return Math.abs(idleMs) < FORGET_MS;
  }

  get #leftMs(): number {
    const leftMs = this.#outage === null ? 0 : this.#outage.dueMs - this.#timers.nowMs();
    return leftMs > MAX_LEFT_MS ? 0 : leftMs;
  }

  /** Returns false during a pause. Otherwise the caller may ask, and the next pause begins. */
  takeTurn(pauses = 1): boolean {
    if (this.#leftMs > 0) return false;
    this.pause(pauses);
    return true;
  }

  /** Begins a pause of `count` times the current length. */
  pause(count = 1): void {
    const turnMs = this.#timers.nowMs();
    const { sinceMs = turnMs } = (this.isSearching && this.#outage) || {};
    const pauseMs = Math.min(Math.max(SHARE * (turnMs - sinceMs), MIN_PAUSE_MS), MAX_PAUSE_MS);
    this.#outage = {
      sinceMs,
      turnMs,
      dueMs: turnMs + Math.max(this.#leftMs, count * withJitter(pauseMs)),
    };
  }

  /** The controller to ask in a turn. Each voter of the majority knows the leader. */
  nextOf(ids: readonly number[]): number {
    const nowMs = this.#timers.nowMs();
    const alive = ids.filter(
      (id) => Math.abs(nowMs - (this.#failedMs.get(id) ?? Number.POSITIVE_INFINITY)) >= SKIP_MS,
    );
    const candidates = alive.length > 0 ? alive : ids;
    this.#askedId = candidates.find((id) => id > this.#askedId) ?? candidates[0] ?? -1;
    return this.#askedId;
  }

  /**
   * Without a majority, voters keep naming their last leader, so that a turn takes two calls. In a
   * long outage it is then followed by two pauses.
   */
  onWrongHint(): void {
    const { sinceMs = 0, turnMs = 0 } = this.#outage ?? {};
    if (SHARE * (turnMs - sinceMs) >= MAX_PAUSE_MS) this.pause(2);
  }

  onNoReply(id: number): void {
    this.#failedMs.set(id, this.#timers.nowMs());
  }

  /** The quorum has answered. */
  reset(): void {
    this.#outage = null;
  }
}

/** Up to a fifth more or less, so that isolates do not ask in step. */
function withJitter(delayMs: number): number {
  return delayMs * (0.8 + 0.4 * Math.random());
}
