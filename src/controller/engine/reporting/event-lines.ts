/**
 * Log lines that are collected while one event is handled. Their number is limited, because clients
 * can cause many.
 */

import { escapedWithin } from "../../../base/log-json.ts";

/** The fields of one line of the log. Undefined ones are omitted. */
export type LogFields = Readonly<
  Record<string, string | number | boolean | readonly string[] | undefined>
>;

const MAX_TEXT_LENGTH = 300;

export class EventLines<Entry> {
  readonly #maxLines: number;
  readonly #fieldsOf: (entry: Entry) => LogFields;
  #lines: LogFields[] = [];
  #omitted = 0;

  constructor(maxLines: number, fieldsOf: (entry: Entry) => LogFields) {
    this.#maxLines = maxLines;
    this.#fieldsOf = fieldsOf;
  }

  /** Adds a line, or only counts it when the limit is reached and the line is not required. */
  add(entry: Entry, isRequired = false): void {
    if (isRequired || this.#lines.length < this.#maxLines) this.#lines.push(this.#fieldsOf(entry));
    else this.#omitted += 1;
  }

  /**
   * Removes and returns the lines. When the limit was exceeded, an additional last line has the
   * number of omitted ones.
   */
  take(): readonly LogFields[] {
    if (this.#lines.length === 0) return this.#lines;
    const lines = this.#lines;
    if (this.#omitted > 0) lines.push({ omitted: this.#omitted });
    this.#lines = [];
    this.#omitted = 0;
    return lines;
  }
}

/** Shortens a client's text for the log. The limit applies to its length after escaping. */
export function clipped(text: string): string {
  const start = escapedWithin(text, MAX_TEXT_LENGTH);
  return start.length === text.length ? text : `${start}...`;
}
