/**
 * Coalesces reads that wait for the next records of the log, as those of log feeds nearly always do. All feeds send their
 * next read shortly after a commit. Reads with the same query go to the controller in one call, which serializes their
 * common reply once, and a batch waits for `BATCH_WINDOW_MS` to collect them.
 *
 * The replies are delivered at a limited rate. To resume a thousand requests takes some 50 ms, and the response to the
 * change that they wait for would be delayed by that.
 */

import { type BatchingOptions, MAX_BATCH_SIZE, ReadBatch } from "./read-batch.ts";

const BATCH_WINDOW_MS = 1;
/** Leaves the thread time for other requests. */
const REPLIES_PER_MS = 12;
/** Limits the delay of a reply when the clock was set back. */
const MAX_REPLY_DELAY_MS = 100;

interface CoalescingOptions extends BatchingOptions {
  readonly wait: (ms: number) => Promise<unknown>;
}

export class LogReadCoalescer {
  readonly #options: CoalescingOptions;
  /** Batches that are not sent yet, by query. */
  readonly #open = new Map<string, ReadBatch>();
  /** When the replies that have arrived so far will be delivered. */
  #deliveredMs = 0;

  constructor(options: CoalescingOptions) {
    this.#options = options;
  }

  /** `line` is the query with its sender. Resolves to the encoded reply; rejects when the call fails. */
  read({ query, line }: { readonly query: string; readonly line: string }): Promise<string> {
    const batch = this.#open.get(query) ?? this.#openBatch(query);
    const reply = batch.add(line);
    if (batch.size === MAX_BATCH_SIZE) this.#open.delete(query);
    return reply;
  }

  #openBatch(query: string): ReadBatch {
    const batch = new ReadBatch();
    this.#open.set(query, batch);
    this.#options.waitUntil(this.#send(query, batch));
    return batch;
  }

  async #send(query: string, batch: ReadBatch): Promise<void> {
    const { send, wait } = this.#options;
    await wait(BATCH_WINDOW_MS);
    if (this.#open.get(query) === batch) this.#open.delete(query);
    await batch.send(async (lines) => {
      const replies = await send(lines);
      await this.#waitForDelivery(replies.length);
      return replies;
    });
  }

  /**
   * Waits until earlier replies are delivered. By time, not for their promises: these may be cancelled with their request.
   */
  async #waitForDelivery(count: number): Promise<void> {
    const { nowMs, wait } = this.#options;
    const now = nowMs();
    const delayMs = Math.min(Math.max(this.#deliveredMs - now, 0), MAX_REPLY_DELAY_MS);
    this.#deliveredMs = now + delayMs + count / REPLIES_PER_MS;
    if (delayMs >= 1) await wait(delayMs);
  }
}
