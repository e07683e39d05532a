/** Limits how fast each principal changes the metadata, and so how fast it fills the log. */

import { RateLimit } from "./rate-limit.ts";

/** A `self-service` change needs no permission: one of a delegation token, or the rotation of the caller's access token. */
export type ChangeKind = "authorized" | "self-service";

interface ChangeRates {
  readonly changesPerSecond: number;
  readonly selfServiceChangesPerSecond: number;
}

/** A self-service change counts once more for each full multiple of this size. */
const BYTES_PER_CHANGE = 256;

export class ChangeLimits {
  readonly #rates: Readonly<Record<ChangeKind, RateLimit>>;

  /** A rate of 0 means no limit. */
  constructor({ changesPerSecond, selfServiceChangesPerSecond }: ChangeRates) {
    this.#rates = {
      authorized: new RateLimit(changesPerSecond, { burstSeconds: 10 }),
      "self-service": new RateLimit(selfServiceChangesPerSecond, { burstSeconds: 600 }),
    };
  }

  /** Counts a change request. Returns 0 if it is within the limit, and otherwise the time after which to retry, in ms. */
  take(kind: ChangeKind, principal: string, nowMs: number): number {
    return this.#rates[kind].take(principal, nowMs);
  }

  /** Counts the size of the records of a self-service change. */
  chargeBytes(principal: string, bytes: number, nowMs: number): void {
    this.#rates["self-service"].charge(principal, Math.floor(bytes / BYTES_PER_CHANGE), nowMs);
  }
}
