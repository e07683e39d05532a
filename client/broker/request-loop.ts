/**
 * A loop that sends one request at a time, and backs off after failures. A broker session runs one
 * loop for plain heartbeats, and another for ISR changes and directory assignments.
 */

import { Backoff, sleep } from "../http/backoff.ts";

const RETRY_MS = 500;
/** The initial pause when polling for a shutdown, or after a refused ISR change. */
export const POLL_MS = 200;

export class RequestLoop {
  readonly #backoff: Backoff;
  #woken = new AbortController();

  /** The pauses after failures grow up to `maxPauseMs`. */
  constructor(maxPauseMs: number) {
    this.#backoff = new Backoff({ firstMs: RETRY_MS, maxMs: maxPauseMs });
  }

  /** Ends the current pause, or else the next one. */
  wake(): void {
    this.#woken.abort();
  }

  /** Calls `step` until the signal aborts. `step` returns the length of the next pause in ms. */
  async run(
    signal: AbortSignal,
    step: () => Promise<number>,
    onError: (error: unknown) => void,
  ): Promise<void> {
    signal.addEventListener("abort", () => this.wake());
    while (!signal.aborted) {
      this.#woken = new AbortController();
      try {
        await sleep(await step(), this.#woken.signal);
        this.#backoff.reset();
      } catch (error) {
        if (!signal.aborted) onError(error);
        await sleep(this.#backoff.nextMs(), signal);
      }
    }
  }
}
