// Finds SQLite errors in workerd's output for `StorageGuard`, and works out which controller each
// belongs to. Normally the Worker logs a `database-failed` event that says both.
//
// If workerd cannot open a database at all, the Worker gets only a reference number, and workerd
// prints the error without naming the database. We then match the two lines by that reference.

import type { LogEvent } from "../output/log-event.ts";

export interface DatabaseFailure {
  readonly controllerId: number;
  /** The primary result code without its prefix: "CORRUPT". */
  readonly code: string;
  /** SQLite's message, on one line. */
  readonly reason: string;
}

const CODE = /: SQLITE_([A-Z]+)/;
/**
 * What workerd prints if SQLite's message is not valid UTF-8. This implies a malformed schema,
 * because no other message quotes stored bytes.
 */
export const UNPRINTABLE_ERROR =
  /^workerd\/.*sqlite\.c\+\+:\d+: failed: bad kj::Exception description$/;
const MALFORMED_SCHEMA = "malformed database schema: SQLITE_CORRUPT";
const MAX_REFERENCES = 1000;
const MAX_REASON_LENGTH = 200;

export class DatabaseFailures {
  /**
   * The controller ID and the error seen so far for each reference. They arrive in either order.
   */
  readonly #halves = new Map<string, { controllerId?: number; reason?: string }>();
  #lastReason: string | null = null;

  /** Reads a line of the Worker. */
  onEvent({ event, controllerId, reason }: LogEvent): DatabaseFailure | null {
    if (event === "database-failed") return failureOf(Number(controllerId), String(reason));
    const reference = /^internal error; reference = (\w+)/.exec(String(reason))?.[1];
    if (event !== "internal-error" || reference === undefined) return null;
    return this.#join(reference, { controllerId: Number(controllerId) });
  }

  /**
   * Reads a line of workerd itself. The reference follows the message, at the end of the stack
   * trace.
   */
  onMessage(line: string): DatabaseFailure | null {
    if (CODE.test(line)) this.#lastReason = line.replace(/^.*dbErrorMessage\(.*?\) = /, "");
    else if (UNPRINTABLE_ERROR.test(line)) this.#lastReason = MALFORMED_SCHEMA;
    else if (line.startsWith("workerd/")) this.#lastReason = null;
    const reference = /wdErrId = (\w+)/.exec(line)?.[1];
    if (reference === undefined || this.#lastReason === null) return null;
    return this.#join(reference, { reason: this.#lastReason });
  }

  #join(
    reference: string,
    half: { controllerId?: number; reason?: string },
  ): DatabaseFailure | null {
    const both = { ...this.#halves.get(reference), ...half };
    this.#halves.set(reference, both);
    const [oldest = ""] = this.#halves.keys();
    if (this.#halves.size > MAX_REFERENCES) this.#halves.delete(oldest);
    const { controllerId, reason } = both;
    return controllerId === undefined || reason === undefined
      ? null
      : failureOf(controllerId, reason);
  }
}

function failureOf(controllerId: number, message: string): DatabaseFailure | null {
  const code = CODE.exec(message)?.[1];
  if (code === undefined) return null;
  const reason = message.replaceAll(/\s+/g, " ").trim().slice(-MAX_REASON_LENGTH);
  return { controllerId, code, reason };
}
