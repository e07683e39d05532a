// Keeps workerd's repeated messages from flooding the log.
//
// workerd prints a warning with a stack trace when a batch answers a read whose client has
// disconnected. This is harmless, but any client can trigger it. Avoiding it with `waitUntil` would
// slow every read by 5 %. workerd also prints an error for each call to a controller whose database
// it cannot open.

import { UNPRINTABLE_ERROR } from "./database-failures.ts";

export const DISCONNECT_WARNING =
  "Warning: A promise was resolved or rejected from a different request context";
/** The lines that follow an exception of workerd: the ids of its details, and addresses of code. */
export const NATIVE_TRACE = /^(?:details: 0x|stack: )/;
const SQLITE_ERROR = /^workerd\/.*: SQLITE_[A-Z_]+$/;
/** Printed whenever a V8 flag is set, as in `process-config.ts`. It costs about 5 ms at startup. */
const UNUSED_CACHE = /^workerd\/.* bootstrap compile cache failed its compatibility check/;

export class RepeatedWarnings {
  /**
   * The lines printed so far. The set is bounded, since stack frames come from the Worker's source.
   */
  readonly #seen = new Set<string>();
  #isInWarning = false;
  #isAfterError = false;

  /** Whether to drop a line of workerd's output, because it repeats a warning or adds nothing. */
  isRepeated(line: string): boolean {
    // Events come from another stream, and can arrive within a stack trace.
    if (line.startsWith("{")) return line.startsWith('{"event":"internal-error"');
    if (UNUSED_CACHE.test(line)) return true;
    if (this.#isAfterError && NATIVE_TRACE.test(line)) return true;
    this.#isAfterError = SQLITE_ERROR.test(line) || UNPRINTABLE_ERROR.test(line);
    if (!line.startsWith("    at "))
      this.#isInWarning = this.#isAfterError || line.startsWith(DISCONNECT_WARNING);
    if (!this.#isInWarning) return false;
    if (this.#seen.has(line)) return true;
    this.#seen.add(line);
    return false;
  }
}
