/**
 * Combines the reads of feeds and watches that wait for the next records. After a commit, they all
 * send their next read at almost the same moment. We collect reads with the same query for
 * `BATCH_WINDOW_MS` and send them in one call, so the controller serializes their reply only once.
 */

import { MAX_BATCH_SIZE } from "../../bindings/batched-reads.ts";
import { type BatchingOptions, ReadBatch } from "./read-batch.ts";

const BATCH_WINDOW_MS = 1;

export class LogReadCoalescer<Read, Reply> {
  readonly #options: BatchingOptions<Read, Reply>;
  /** Batches that are not sent yet, by query. */
  readonly #open = new Map<string, ReadBatch<Read, Reply>>();

  constructor(options: BatchingOptions<Read, Reply>) {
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
