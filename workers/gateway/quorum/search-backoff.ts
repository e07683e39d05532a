/**
 * Paces the search for a leader during an election or an outage. If every waiting call retried by
 * itself, the load on the controllers would grow with the number of waiting requests. Instead, an
 * isolate's calls to a cluster share one `SearchBackoff`: one call takes a turn to ask, and then
 * everyone pauses. The pauses grow with the length of the outage, until `LeaderClient` gets an
 * answer and calls `reset`. See docs/internals/leadership.md#waiting-for-a-leader.
 */

import { RateLimit } from "../../../src/limits/rate-limit.ts";
import type { Timers } from "../../bindings/timers.ts";

/**
 * A pause lasts this fraction of the outage so far. On average, a failover takes half a pause
 * longer.
 */
const OUTAGE_FRACTION = 1 / 4;
const MIN_PAUSE_MS = 25;
/**
 * Pauses must stay short, so that heartbeats reach a new leader before the brokers' sessions
 * expire. With this limit, we find the new leader within 2.5 s even if the old one hangs.
 */
const MAX_PAUSE_MS = 500;
/**
 * No pause is this long. If more time seems to be left, the clock was set back, and we end the
 * pause.
 */
const MAX_LEFT_MS = 2500;
/** An outage that no call has observed for this long has probably ended. */
const FORGET_MS = 10_000;
/** How long we skip a controller after it fails to reply, unless all of them have failed. */
const SKIP_MS = 2000;
/**
 * While a call waits for a slow reply, it probes for a new leader (`new-leader-probe.ts`). This
 * limit applies to all calls together, even while a slow leader still answers some of them.
 */
export const PROBES_PER_SECOND = 4;
/** A probe calls several controllers, so it is followed by a longer pause. */
const PAUSES_PER_PROBE = 2.5;

export class SearchBackoff {
  readonly #timers: Timers;
  readonly #failedAtMs = new Map<number, number>();
  readonly #probes = new RateLimit(PROBES_PER_SECOND);
  #askedId = -1;
  #outage: { readonly sinceMs: number; readonly turnMs: number; readonly dueMs: number } | null =
    null;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Whether an outage is in progress: calls have recently looked for a leader without success. */
  get isSearching(): boolean {
    const idleMs = this.#timers.nowMs() - (this.#outage?.turnMs ?? Number.POSITIVE_INFINITY);
    // On Cloudflare each request has its own clock, so the last turn can appear to be in the
    // future.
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

  /** Like `takeTurn`, for a call that wants to probe. */
  takeProbeTurn(): boolean {
    return this.#probes.take("", this.#timers.nowMs()) === 0 && this.takeTurn(PAUSES_PER_PROBE);
  }

  /** Begins a pause of `count` times the current length. */
  pause(count = 1): void {
    const turnMs = this.#timers.nowMs();
    const { sinceMs = turnMs } = (this.isSearching && this.#outage) || {};
    const pauseMs = Math.min(
      Math.max(OUTAGE_FRACTION * (turnMs - sinceMs), MIN_PAUSE_MS),
      MAX_PAUSE_MS,
    );
    this.#outage = {
      sinceMs,
      turnMs,
      dueMs: turnMs + Math.max(this.#leftMs, count * withJitter(pauseMs)),
    };
  }

  /**
   * Chooses the controller to ask next, in rotation. Asking one is enough, because any voter in the
   * majority can name the leader.
   */
  nextOf(ids: readonly number[]): number {
    const nowMs = this.#timers.nowMs();
    const alive = ids.filter(
      (id) => Math.abs(nowMs - (this.#failedAtMs.get(id) ?? Number.POSITIVE_INFINITY)) >= SKIP_MS,
    );
    const candidates = alive.length > 0 ? alive : ids;
    this.#askedId = candidates.find((id) => id > this.#askedId) ?? candidates[0] ?? -1;
    return this.#askedId;
  }

  /**
   * Called when the leader that a controller named turns out not to lead. Without a majority,
   * voters keep naming their last leader, so each turn costs two calls. In a long outage, we double
   * the pause to make up for that.
   */
  onWrongHint(): void {
    const { sinceMs = 0, turnMs = 0 } = this.#outage ?? {};
    if (OUTAGE_FRACTION * (turnMs - sinceMs) >= MAX_PAUSE_MS) this.pause(2);
  }

  onNoReply(id: number): void {
    this.#failedAtMs.set(id, this.#timers.nowMs());
  }

  /** Ends the outage. Called whenever a call gets its answer. */
  reset(): void {
    this.#outage = null;
  }
}

/** Up to a fifth more or less, so that isolates do not ask in step. */
function withJitter(delayMs: number): number {
  return delayMs * (0.8 + 0.4 * Math.random());
}
