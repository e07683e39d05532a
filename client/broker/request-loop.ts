/** Repeats one kind of request, one at a time. */

import { sleep } from "../http/backoff.ts";

const RETRY_MS = 500;
/**
 * The pause while the session waits for the controller: for a registration, a shutdown, or after a
 * refusal.
 */
export const POLL_MS = 200;

export class RequestLoop {
  #woken = new AbortController();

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
      } catch (error) {
        if (!signal.aborted) onError(error);
        await sleep(RETRY_MS, signal);
      }
    }
  }
}
