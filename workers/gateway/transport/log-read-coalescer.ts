/**
 * Coalesces reads that wait for the next records of the log, as those of feeds and watches nearly
 * always do. All send their next read shortly after a commit. Reads with the same query go to the
 * controller in one call, which serializes their common reply once, and a batch waits for
 * `BATCH_WINDOW_MS` to collect them.
 */

import { MAX_BATCH_SIZE } from "../../bindings/batched-reads.ts";
import { type BatchingOptions, ReadBatch } from "./read-batch.ts";

const BATCH_WINDOW_MS = 1;

interface CoalescingOptions<Read, Reply> extends BatchingOptions<Read, Reply> {
  readonly wait: (ms: number) => Promise<unknown>;
}

export class LogReadCoalescer<Read, Reply> {
  readonly #options: CoalescingOptions<Read, Reply>;
  /** Batches that are not sent yet, by query. */
  readonly #open = new Map<string, ReadBatch<Read, Reply>>();

  constructor(options: CoalescingOptions<Read, Reply>) {
    this.#options = options;
  }

  /**
   * Equal reads of different callers have the same `query`. Resolves to the reply; rejects when the
   * call fails.
   */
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
    await batch.send(send);
  }
}
