/**
 * Limits the guessing of passwords and tokens. Failures count for each address, so that they cannot
 * lock out an account elsewhere.
 *
 * Honest clients can share an address and an account, and one of them may retry with an old
 * password. Delaying its failures slows it down to the allowed rate, so it never blocks the others.
 * Only a client that does not wait for its responses reaches the block.
 */

import { RATE } from "./limits.ts";
import { RateLimit } from "./rate-limit.ts";

const BURST = { burstSeconds: 10 };
const MAX_DELAY_MS = 1000 * BURST.burstSeconds;

export class FailedLogins {
  readonly #ofAccount = new RateLimit(RATE.failedLoginsPerSecond, BURST);
  readonly #ofAddress = new RateLimit(RATE.failedLoginsOfAddressPerSecond, BURST);

  /**
   * For how long the caller must refuse logins without revealing whether their secret is right, in
   * ms; usually 0.
   */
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
