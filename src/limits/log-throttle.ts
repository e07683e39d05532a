/**
 * Limits the log lines that clients can cause, so that one client can neither fill the disk nor
 * hide the lines about others.
 */

import { RATE } from "./limits.ts";
import { RateLimit } from "./rate-limit.ts";

const BURST = { burstSeconds: 100 };
const REPEAT_INTERVAL_MS = 60_000;
const MAX_REMEMBERED_LINES = 1000;

export class LogThrottle {
  readonly #ofClient = new RateLimit(RATE.logLinesPerSecond, BURST);
  readonly #ofAll = new RateLimit(10 * RATE.logLinesPerSecond, BURST);
  readonly #loggedMs = new Map<string, number>();
  #omitted = 0;

  /**
   * Returns the fields to log, or null if the line exceeds a rate. `client` is an address or a
   * principal. The added field `omittedBefore` counts the lines that were left out since the
   * previous one.
   */
  admit<Fields extends object>(client: string, fields: Fields, nowMs: number): Fields | null {
    if (this.#ofClient.take(client, nowMs) > 0 || this.#ofAll.take("", nowMs) > 0) {
      this.#omitted += 1;
      return null;
    }
    const omittedBefore = this.#omitted;
    this.#omitted = 0;
    return omittedBefore > 0 ? { ...fields, omittedBefore } : fields;
  }

  /**
   * Like `admit`, but admits equal lines only once a minute. A misconfigured peer retries several
   * times per second.
   */
  admitUnlessRepeated<Fields extends object>(
    client: string,
    fields: Fields,
    nowMs: number,
  ): Fields | null {
    const line = JSON.stringify(fields);
    const loggedMs = this.#loggedMs.get(line);
    if (loggedMs !== undefined && nowMs - loggedMs < REPEAT_INTERVAL_MS) {
      this.#omitted += 1;
      return null;
    }
    const admitted = this.admit(client, fields, nowMs);
    if (admitted === null) return null;
    if (this.#loggedMs.size >= MAX_REMEMBERED_LINES) this.#loggedMs.clear();
    this.#loggedMs.set(line, nowMs);
    return admitted;
  }
}
