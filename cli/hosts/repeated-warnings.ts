// workerd prints a warning with a stack trace when a batch answers a read whose client has disconnected. That is harmless, but
// lets any client fill the log. Keeping each request alive with `waitUntil` would avoid it, for 5 % of the time of every read.

const WARNING = "Warning: A promise was resolved or rejected from a different request context";

export class RepeatedWarnings {
  /** Bounded by the number of places in the Worker's source. */
  readonly #seen = new Set<string>();
  #isInWarning = false;

  /** Whether a line of workerd's output belongs to this warning, and has occurred before. */
  isRepeated(line: string): boolean {
    // Events come from another stream, and can arrive within a stack trace.
    if (line.startsWith("{")) return false;
    if (!line.startsWith("    at ")) this.#isInWarning = line.startsWith(WARNING);
    if (!this.#isInWarning) return false;
    if (this.#seen.has(line)) return true;
    this.#seen.add(line);
    return false;
  }
}
