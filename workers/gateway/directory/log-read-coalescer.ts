/**
 * Coalesces reads that wait for the next records of the log, as those of log feeds nearly always do. All feeds send their
 * next read shortly after a commit. Reads with the same query go to the controller in one call, which serializes their
 * common reply once, and a batch waits for `BATCH_WINDOW_MS` to collect them.
 *
 * The replies are delivered at a limited rate. To resume a thousand requests takes some 50 ms, and the response to the
 * change that they wait for would be delayed by that.
 */

import { MAX_BATCH_SIZE } from "../../bindings/batched-reads.ts";
import { type BatchingOptions, ReadBatch } from "./read-batch.ts";

const BATCH_WINDOW_MS = 1;
/** Leaves the thread time for other requests. */
const REPLIES_PER_MS = 12;
/** Limits the delay of a reply when the clock was set back. */
const MAX_REPLY_DELAY_MS = 100;

interface CoalescingOptions<Read, Reply> extends BatchingOptions<Read, Reply> {
  readonly wait: (ms: number) => Promise<unknown>;
}

export class LogReadCoalescer<Read, Reply> {
  readonly #options: CoalescingOptions<Read, Reply>;
  /** Batches that are not sent yet, by query. */
  readonly #open = new Map<string, ReadBatch<Read, Reply>>();
  /** When the replies that have arrived so far will be delivered. */
  #deliveredMs = 0;

  constructor(options: CoalescingOptions<Read, Reply>) {
    this.#options = options;
  }

  /** Equal reads of different callers have the same `query`. Resolves to the reply; rejects when the call fails. */
  read(query: string, request: Read): Promise<Reply> {
    const batch = this.#open.get(query) ?? this.#openBatch(query);
    const reply = batch.add(request);
    if (batch.size === MAX_BATCH_SIZE) this.#open.delete(query);
    return reply;
  }

  #openBatch(query: string): ReadBatch<Read, Reply> {
    const batch = new ReadBatch<Read, Reply>();
    this.#open.set(query, batch);
    this.#options.waitUntil(this.#send(query, batch));
    return batch;
  }

  async #send(query: string, batch: ReadBatch<Read, Reply>): Promise<void> {
    const { send, wait } = this.#options;
    await wait(BATCH_WINDOW_MS);
    if (this.#open.get(query) === batch) this.#open.delete(query);
    await batch.send(async (reads) => {
      const replies = await send(reads);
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
