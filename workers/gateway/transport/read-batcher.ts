/**
 * Batches the metadata reads that a gateway sends to one controller. A call costs about as much as
 * everything else about a read, and one read barrier serves all reads of a call.
 *
 * A read is sent at once when no call is in flight. Otherwise reads collect until that call
 * returns or the batch is full, but for at most `MAX_CALL_MS`. Reads that arrive when the call has
 * already taken that long do not wait for it.
 */

import { MAX_BATCH_SIZE } from "../../bindings/batched-reads.ts";
import { type BatchingOptions, ReadBatch } from "./read-batch.ts";

/**
 * After this time the open batch no longer waits for the call in flight, which may never return.
 */
const MAX_CALL_MS = 20;

interface Batch<Read, Reply> {
  readonly reads: ReadBatch<Read, Reply>;
  /** Closes the batch and starts its call. To be called once. */
  start(): void;
}

export class ReadBatcher<Read, Reply> {
  readonly #options: BatchingOptions<Read, Reply>;
  /** The batch that takes new reads. Null when none has arrived since the last batch was sent. */
  #open: Batch<Read, Reply> | null = null;
  /**
   * The batch that was sent last; null once its call has returned. Earlier calls may still be in
   * flight after `MAX_CALL_MS`; their return changes nothing.
   */
  #inFlight: Batch<Read, Reply> | null = null;
  #sentMs = 0;

  constructor(options: BatchingOptions<Read, Reply>) {
    this.#options = options;
  }

  /** Resolves to the reply; rejects when the call fails. */
  read(request: Read): Promise<Reply> {
    const batch = this.#open ?? this.#openBatch();
    const reply = batch.reads.add(request);
    if (this.#isDue(batch)) batch.start();
    else if (batch.reads.size === 1) void this.#startAfterTimeout(batch);
    return reply;
  }

  /** The timer belongs to the request that opened the batch, which `waitUntil` keeps alive. */
  async #startAfterTimeout(batch: Batch<Read, Reply>): Promise<void> {
    await this.#options.wait(MAX_CALL_MS);
    if (this.#open === batch) batch.start();
  }

  #openBatch(): Batch<Read, Reply> {
    const { promise: started, resolve } = Promise.withResolvers<void>();
    const batch: Batch<Read, Reply> = {
      reads: new ReadBatch(),
      start: () => {
        this.#open = null;
        this.#inFlight = batch;
        this.#sentMs = this.#options.nowMs();
        resolve();
      },
    };
    this.#open = batch;
    // The call belongs to the request that opened the batch, whichever request starts it.
    this.#options.waitUntil(this.#send(batch, started));
    return batch;
  }

  #isDue({ reads: { size } }: Batch<Read, Reply>): boolean {
    if (this.#inFlight === null || size >= MAX_BATCH_SIZE) return true;
    return this.#options.nowMs() - this.#sentMs > MAX_CALL_MS;
  }

  async #send(batch: Batch<Read, Reply>, started: Promise<void>): Promise<void> {
    await started;
    await batch.reads.send(this.#options.send);
    if (this.#inFlight !== batch) return;
    this.#inFlight = null;
    this.#open?.start();
  }
}
