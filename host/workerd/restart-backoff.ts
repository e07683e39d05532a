// Decides how long to wait before a process that has exited is started again.

/** A run of at least this time ends a series of failures. */
const STABLE_RUN_MS = 2000;
const MAX_PAUSE_MS = 30_000;

/** Counts the failures in a row of one process, and doubles the pause with each of them. */
export class RestartBackoff {
  readonly #firstPauseMs: number;
  #failures = 0;

  constructor(firstPauseMs: number) {
    this.#firstPauseMs = firstPauseMs;
  }

  /** The number of runs in a row that were short or failed to start. */
  get failures(): number {
    return this.#failures;
  }

  /** Returns the pause after a run of `ranMs`. The first failure in a row causes none. */
  pauseAfter(ranMs: number): number {
    this.#failures = ranMs >= STABLE_RUN_MS ? 1 : this.#failures + 1;
    if (this.#failures === 1) return 0;
    return Math.min(this.#firstPauseMs * 2 ** (this.#failures - 2), MAX_PAUSE_MS);
  }
}
