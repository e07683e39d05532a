/**
 * Slows down attempts to guess passwords and tokens. Failures are counted per address, so an
 * attacker cannot lock an account out from elsewhere.
 *
 * Honest clients can share an address and an account, and one of them may keep retrying an old
 * password. We delay its failure responses, which slows it to the allowed rate without affecting
 * the others. Logins are blocked only if a client keeps trying without waiting for the responses.
 */

import { RATE } from "./limits.ts";
import { RateLimit } from "./rate-limit.ts";

const BURST = { burstSeconds: 10 };
const MAX_DELAY_MS = 1000 * BURST.burstSeconds;

export class FailedLogins {
  readonly #ofAccount = new RateLimit(RATE.failedLoginsPerSecond, BURST);
  readonly #ofAddress = new RateLimit(RATE.failedLoginsOfAddressPerSecond, BURST);

  /** How long to refuse logins without revealing whether the secret is right, in ms. Usually 0. */
  blockedMs(address: string, account: string, nowMs: number): number {
    return Math.max(this.#delayMs(address, account, nowMs) - MAX_DELAY_MS, 0);
  }

  /** Counts a wrong secret. Returns the time by which to delay the response, in ms. */
  recordFailure(address: string, account: string, nowMs: number): number {
    const delayMs = this.#delayMs(address, account, nowMs);
    this.#ofAccount.charge(`${address} ${account}`, 1, nowMs);
    this.#ofAddress.charge(address, 1, nowMs);
    return delayMs;
  }

  #delayMs(address: string, account: string, nowMs: number): number {
    return Math.max(
      this.#ofAccount.waitMs(`${address} ${account}`, nowMs),
      this.#ofAddress.waitMs(address, nowMs),
    );
  }
}
