// workerd prints a warning with a stack trace when a batch answers a read whose client has
// disconnected. That is harmless, but lets any client fill the log. Keeping each request alive with
// `waitUntil` would avoid it, for 5 % of the time of every read. It also prints an error for each
// call to a controller whose database it cannot open.

import { UNPRINTABLE_ERROR } from "./database-failures.ts";

export const DISCONNECT_WARNING =
  "Warning: A promise was resolved or rejected from a different request context";
const SQLITE_ERROR = /^workerd\/.*: SQLITE_[A-Z_]+$/;
/** Any flag of V8 causes it (`process-config.ts`). The start takes about 5 ms longer. */
const UNUSED_CACHE = /^workerd\/.* bootstrap compile cache failed its compatibility check/;

export class RepeatedWarnings {
  /** Bounded by the number of places in the Worker's source. */
  readonly #seen = new Set<string>();
  #isInWarning = false;
  #isAfterError = false;

  /**
   * Whether a line of workerd's output belongs to such a message, and has occurred before or adds
   * nothing.
   */
  isRepeated(line: string): boolean {
    // Events come from another stream, and can arrive within a stack trace.
    if (line.startsWith("{")) return line.startsWith('{"event":"internal-error"');
    if (UNUSED_CACHE.test(line)) return true;
    if (this.#isAfterError && line.startsWith("stack: ")) return true;
    this.#isAfterError = SQLITE_ERROR.test(line) || UNPRINTABLE_ERROR.test(line);
    if (!line.startsWith("    at "))
      this.#isInWarning = this.#isAfterError || line.startsWith(DISCONNECT_WARNING);
    if (!this.#isInWarning) return false;
    if (this.#seen.has(line)) return true;
    this.#seen.add(line);
    return false;
  }
}
