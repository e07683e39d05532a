/**
 * Limits the memory that all clients together occupy with incomplete requests or unread responses.
 */

import type { MemoryShare } from "./memory-budget.ts";

/** A connection, request or response that occupies memory while it waits for its client. */
interface Buffering {
  readonly bufferedBytes: number;
}

/**
 * Smaller amounts are bounded by the number of connections. Heartbeats and fetches therefore never
 * cause an eviction.
 */
export const UNCOUNTED_BYTES = 8192;
const NONE: readonly never[] = [];

export class BufferLimit<T extends Buffering> {
  readonly #share: MemoryShare;
  /** In the order in which the clients began to occupy memory. */
  readonly #counted = new Map<T, number>();
  #bytes = 0;
  #allowedBytes: number;

  /** A number is a fixed limit in bytes. */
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
   * Counts the current bytes of a client. Removes and returns the clients to evict: those that have
   * occupied memory for the longest time, so that slow clients cannot lock out fast ones. The only
   * client of the whole share is never evicted.
   */
  update(client: T): readonly T[] {
    this.#count(client, client.bufferedBytes);
    return this.#bytes <= this.#share.maxBytes ? NONE : this.#takeExcess();
  }

  /**
   * To be called after each event. Removes and returns the clients to evict because other
   * controllers use the same share.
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
