// Limits the requests of a bridge whose cluster keeps refusing them, or does not answer. A broker
// reconnects several times a second for ever, and Cloudflare bills each handshake.
//
// A target that works, or has failed only briefly, is never delayed. The targets that keep failing
// share one request in each interval, so the cost does not depend on the number of controllers.
// They take turns, or a controller that stays down could keep a broker from reaching the others.

import { Slowdown } from "../../client/http/backoff.ts";

/** A controller's ID, or the lookup of the voters. */
type Target = number | "voters";

interface Failures {
  readonly slowdown: Slowdown;
  askedMs: number;
  turnMs: number;
}

/** A target loses its place in the queue unless it asks again within this time. Brokers do. */
const PLACE_KEPT_MS = 2000;
const VOTERS_RECHECK_MS = 60_000;
const NEVER = Number.NEGATIVE_INFINITY;

export class RequestPacer {
  readonly #failures = new Map<Target, Failures>();
  #turnMs = NEVER;
  #recheckMs = NEVER;

  /** Whether a request may be sent now. If so, the caller has used its turn. */
  takeTurn(target: Target): boolean {
    const own = this.#failures.get(target);
    if (!own?.slowdown.isSlowedDown) return true;
    const nowMs = performance.now();
    own.askedMs = nowMs;
    if (nowMs < this.#turnMs + own.slowdown.intervalMs) return false;
    for (const { askedMs, turnMs } of this.#failures.values())
      if (turnMs < own.turnMs && nowMs - askedMs < PLACE_KEPT_MS) return false;
    own.turnMs = nowMs;
    this.#turnMs = nowMs;
    return true;
  }

  /**
   * Whether a handshake with this controller is a reason to look up the voters. Lookups that
   * succeed need no turn, so a controller that keeps failing may cause only one a minute.
   */
  takeVotersRecheck(controllerId: number): boolean {
    if (!this.#isSlowedDown(controllerId)) return true;
    if (performance.now() < this.#recheckMs + VOTERS_RECHECK_MS) return false;
    this.#recheckMs = performance.now();
    return true;
  }

  onFailure(target: Target): void {
    const own = this.#failures.get(target) ?? {
      slowdown: new Slowdown(),
      askedMs: NEVER,
      turnMs: NEVER,
    };
    this.#failures.set(target, own);
    own.slowdown.onFailure();
  }

  /**
   * Returns true if the success ends a long outage. The other targets have then probably returned
   * too, so they are no longer delayed either.
   */
  onSuccess(target: Target): boolean {
    const endsOutage = this.#isSlowedDown(target);
    if (endsOutage) this.#failures.clear();
    else this.#failures.delete(target);
    return endsOutage;
  }

  #isSlowedDown(target: Target): boolean {
    return this.#failures.get(target)?.slowdown.isSlowedDown === true;
  }
}
