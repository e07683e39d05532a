/** Reads that are sent to a controller in one call. */

import type { WaitUntil } from "../../bindings/wait-until.ts";

/**
 * Sends reads to a controller, and resolves to their replies in order. If the replies are too large
 * for one call, the last ones are left out.
 */
type SendReads<Read, Reply> = (reads: readonly Read[]) => Promise<readonly Reply[]>;

/** The platform functions that batching needs. */
export interface BatchingOptions<Read, Reply> {
  readonly send: SendReads<Read, Reply>;
  readonly nowMs: () => number;
  readonly wait: (ms: number) => Promise<unknown>;
  /**
   * Keeps the work of a request going after its client has disconnected, because other requests
   * depend on it.
   */
  readonly waitUntil: WaitUntil;
}

interface PendingRead<Read, Reply> {
  readonly request: Read;
  resolve(reply: Reply): void;
  reject(error: unknown): void;
}

export class ReadBatch<Read, Reply> {
  readonly #reads: PendingRead<Read, Reply>[] = [];

  get size(): number {
    return this.#reads.length;
  }

  /** Resolves to the reply; rejects when the call fails. */
  add(request: Read): Promise<Reply> {
    // One promise for each read: workerd resumes a request in the I/O context in which its promise
    // was created.
    const { promise, resolve, reject } = Promise.withResolvers<Reply>();
    this.#reads.push({ request, resolve, reject });
    return promise;
  }

  /**
   * Sends all reads, and resends any whose replies were left out. Never rejects. If a call fails,
   * the unanswered reads are rejected instead.
   */
  async send(send: SendReads<Read, Reply>): Promise<void> {
    const reads = this.#reads;
    try {
      for (let answered = 0; answered < reads.length;) {
        answered += await sendOnce(reads.slice(answered), send);
      }
    } catch (error) {
      for (const read of reads) read.reject(error);
    }
  }
}

/** Returns how many of the reads got a reply. */
async function sendOnce<Read, Reply>(
  reads: readonly PendingRead<Read, Reply>[],
  send: SendReads<Read, Reply>,
): Promise<number> {
  const replies = await send(reads.map(({ request }) => request));
  if (replies.length === 0 || replies.length > reads.length) {
    throw new Error(`Cannot match replies: ${replies.length} for ${reads.length} reads`);
  }
  replies.forEach((reply, index) => {
    reads[index]?.resolve(reply);
  });
  return replies.length;
}
