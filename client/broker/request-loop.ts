/**
 * A loop that sends one request at a time, and backs off after failures. A broker session runs one
 * loop for plain heartbeats, and another for ISR changes and directory assignments.
 */

import { Backoff, sleep } from "../http/backoff.ts";
import { isLostHistory } from "../http/quorate-error.ts";

const RETRY_MS = 500;
/** The initial pause when polling for a shutdown, or after a refused ISR change. */
export const POLL_MS = 200;

export class RequestLoop {
  readonly #backoff: Backoff;
  #woken = new AbortController();

  /**
   * The pauses after failures grow up to `maxMs`. If the failures last, the requests slow down to
   * one in `slowestMs`.
   */
  constructor(limits: { readonly maxMs: number; readonly slowestMs?: number }) {
    this.#backoff = new Backoff({ firstMs: RETRY_MS, ...limits });
  }

  get isSlowedDown(): boolean {
    return this.#backoff.isSlowedDown;
  }

  /** Ends the current pause, or else the next one. */
  wake(): void {
    this.#woken.abort();
  }

  /**
   * Calls `step` until the signal aborts. `step` passes `maxTries` to the client, and returns the
   * length of the next pause in ms.
   */
  async run(
    signal: AbortSignal,
    step: (maxTries: number | undefined) => Promise<number>,
    onError: (error: unknown) => void,
  ): Promise<void> {
    signal.addEventListener("abort", () => this.wake());
    while (!signal.aborted) {
      this.#woken = new AbortController();
      const startMs = performance.now();
      try {
        const pauseMs = await step(this.#backoff.maxTries);
        this.#backoff.reset();
        await sleep(pauseMs, this.#woken.signal);
      } catch (error) {
        if (!signal.aborted) onError(error);
        // A heartbeat that gets this error still renews the session, so it must stay frequent.
        if (isLostHistory(error)) this.#backoff.endOutage();
        await sleep(this.#backoff.pauseAfterFailure(startMs), signal);
      }
    }
  }
}
