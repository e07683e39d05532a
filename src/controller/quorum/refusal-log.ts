/** Log lines about refused connections. Any client can cause them, and a misconfigured peer repeats them without end. */

import { BoundedCache } from "../../base/bounded-cache.ts";
import { networkOf } from "../../base/ip-address.ts";
import { RateLimit } from "../../limits/rate-limit.ts";
import type { LogFields } from "./event-lines.ts";
import type { EventLog } from "./event-log.ts";

/** The same line is logged once in this time. */
const REPEAT_INTERVAL_MS = 60_000;
const MAX_REMEMBERED = 1000;

export class RefusalLog {
  readonly #events: EventLog;
  readonly #loggedMs = new BoundedCache<string, number>(MAX_REMEMBERED);
  readonly #ofAddress = new RateLimit(1, { burstSeconds: 20 });
  readonly #ofAll = new RateLimit(20, { burstSeconds: 10 });
  #omitted = 0;

  constructor(events: EventLog) {
    this.#events = events;
  }

  /** The field `omittedBefore` of a line counts the refusals since the previous line that have none of their own. */
  add(event: string, fields: LogFields & { readonly host: string }, nowMs: number): void {
    const key = JSON.stringify([event, fields]);
    const loggedMs = this.#loggedMs.get(key) ?? Number.NEGATIVE_INFINITY;
    const isLogged =
      nowMs - loggedMs >= REPEAT_INTERVAL_MS &&
      this.#ofAddress.take(networkOf(fields.host), nowMs) === 0 &&
      this.#ofAll.take("", nowMs) === 0;
    if (!isLogged) {
      this.#omitted += 1;
      return;
    }
    this.#loggedMs.set(key, nowMs);
    this.#events.add(
      event,
      this.#omitted > 0 ? { ...fields, omittedBefore: this.#omitted } : fields,
    );
    this.#omitted = 0;
  }
}
