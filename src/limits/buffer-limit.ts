/**
 * Limits the memory that all clients together occupy with incomplete requests or unread responses.
 */

import type { MemoryShare } from "./memory-budget.ts";

/** A connection, request or response that occupies memory while it waits for its client. */
interface Buffering {
  readonly bufferedBytes: number;
}

/**
 * We ignore clients that buffer no more than this, as the connection limit already bounds their
 * total. A heartbeat or a fetch therefore never causes an eviction.
 */
export const UNCOUNTED_BYTES = 8192;
const NONE: readonly never[] = [];

export class BufferLimit<T extends Buffering> {
  readonly #share: MemoryShare;
  /** Each client's bytes, in the order in which the clients began to use memory. */
  readonly #counted = new Map<T, number>();
  #bytes = 0;
  #allowedBytes: number;

  /** Takes a share of the memory budget, or a fixed limit in bytes. */
  constructor(share: MemoryShare | number) {
    this.#share = typeof share === "number" ? { maxBytes: share } : share;
    this.#allowedBytes = this.#share.maxBytes;
  }

  get maxBytes(): number {
    return this.#share.maxBytes;
  }

  /**
   * The limit as of the last `settle`. Below `maxBytes` while other controllers use the same share.
   */
  get allowedBytes(): number {
    return this.#allowedBytes;
  }

  /** The clients that had more than `UNCOUNTED_BYTES` when they were last counted. */
  get clients(): Iterable<T> {
    return this.#counted.keys();
  }

  /**
   * Recounts a client's bytes. If the total is too high, removes and returns the clients to evict.
   * Those that have held memory longest go first, so that slow clients cannot lock out fast ones. A
   * client that has the whole share to itself is never evicted.
   */
  update(client: T): readonly T[] {
    this.#count(client, client.bufferedBytes);
    return this.#bytes <= this.#share.maxBytes ? NONE : this.#takeExcess();
  }

  /**
   * Call this after each event. Other controllers may have taken more of the share, so it removes
   * and returns the clients that no longer fit.
   */
  settle(): readonly T[] {
    return this.#share.allowedBytes === undefined ? NONE : this.#takeExcess();
  }

  #takeExcess(): readonly T[] {
    // Clients are counted when they grow, so they may have shrunk since.
    for (const client of this.#counted.keys()) this.#count(client, client.bufferedBytes);
    const { maxBytes } = this.#share;
    const allowedBytes = this.#share.allowedBytes?.(this.#bytes) ?? maxBytes;
    this.#allowedBytes = allowedBytes;
    const evicted: T[] = [];
    for (const oldest of this.#counted.keys()) {
      const isOnlyClient = this.#counted.size === 1 && allowedBytes === maxBytes;
      if (this.#bytes <= allowedBytes || isOnlyClient) break;
      this.remove(oldest);
      evicted.push(oldest);
    }
    return evicted;
  }

  remove(client: T): void {
    this.#count(client, 0);
  }

  #count(client: T, bytes: number): void {
    this.#bytes -= this.#counted.get(client) ?? 0;
    if (bytes > UNCOUNTED_BYTES) {
      this.#bytes += bytes;
      this.#counted.set(client, bytes);
    } else this.#counted.delete(client);
  }
}
