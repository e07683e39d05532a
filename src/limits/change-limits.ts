/** Limits how fast each principal changes the metadata, and so how fast it fills the log. */

import { RateLimit } from "./rate-limit.ts";

/** A `self-service` change needs no permission: one of a delegation token, or the rotation of the caller's access token. */
export type ChangeKind = "authorized" | "self-service";

interface ChangeRates {
  readonly changesPerSecond: number;
  readonly selfServiceChangesPerSecond: number;
  readonly changeBytesPerSecond: number;
}

/** A self-service change counts once more for each full multiple of this size. */
const BYTES_PER_CHANGE = 256;
/** The limit on the number of authorized changes covers records of this size. */
const UNCOUNTED_BYTES = 512;
/** The pause after a long change leaves other principals three quarters of the time. */
const PAUSE_FACTOR = 3;
const MAX_PAUSE_MS = 60_000;

export class ChangeLimits {
  readonly #rates: Readonly<Record<ChangeKind, RateLimit>>;
  readonly #bytes: RateLimit;
  /** In milliseconds. */
  readonly #pauses = new RateLimit(1000, { burstSeconds: 1 });

  /** A rate of 0 means no limit. */
  constructor({
    changesPerSecond,
    selfServiceChangesPerSecond,
    changeBytesPerSecond,
  }: ChangeRates) {
    this.#bytes = new RateLimit(changeBytesPerSecond, { burstSeconds: 3600 });
    this.#rates = {
      authorized: new RateLimit(changesPerSecond, { burstSeconds: 10 }),
      "self-service": new RateLimit(selfServiceChangesPerSecond, { burstSeconds: 600 }),
    };
  }

  /** Counts a change request. Returns 0 if it is within the limit, and otherwise the time after which to retry, in ms. */
  take(kind: ChangeKind, principal: string, nowMs: number): number {
    return this.#rates[kind].take(principal, nowMs);
  }

  /** Returns 0 if the records of the principal's authorized changes are within the limit, and otherwise the time until they are, in ms. */
  bytesDelayMs(principal: string, nowMs: number): number {
    return delayMs(this.#bytes, principal, nowMs);
  }

  /** Counts a change that has kept others waiting. Turns alone would give its principal a long change for each short one of theirs. */
  chargeBlocking(principal: string, durationMs: number, nowMs: number): void {
    this.#pauses.charge(principal, Math.min(PAUSE_FACTOR * durationMs, MAX_PAUSE_MS), nowMs);
  }

  /** The rest of the pause that the principal has to make after such changes, in ms; 0 without one. */
  pauseMs(principal: string, nowMs: number): number {
    return delayMs(this.#pauses, principal, nowMs);
  }

  /** Counts the size of the records of a change. */
  chargeBytes(kind: ChangeKind, principal: string, bytes: number, nowMs: number): void {
    if (kind === "self-service")
      this.#rates[kind].charge(principal, Math.floor(bytes / BYTES_PER_CHANGE), nowMs);
    else if (bytes > UNCOUNTED_BYTES) this.#bytes.charge(principal, bytes - UNCOUNTED_BYTES, nowMs);
  }
}

function delayMs(limit: RateLimit, principal: string, nowMs: number): number {
  return limit.allows(principal, nowMs) ? 0 : limit.take(principal, nowMs);
}
