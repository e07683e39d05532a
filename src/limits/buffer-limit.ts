/** Limits the memory that all clients together occupy with incomplete requests or unread responses. */

/** A connection, request or response that occupies memory while it waits for its client. */
interface Buffering {
  readonly bufferedBytes: number;
}

/** Smaller amounts are bounded by the number of connections. Heartbeats and fetches therefore never cause an eviction. */
export const UNCOUNTED_BYTES = 8192;
/**
 * For all connections that have acted as a voter: once for their requests, and once for their unsent responses. It holds two
 * responses of the largest size. Clients have limits of their own, so they cannot evict a voter.
 */
export const VOTER_BUFFER_BYTES = 64 * 1024 * 1024;
const NONE: readonly never[] = [];

export class BufferLimit<T extends Buffering> {
  readonly #maxBytes: number;
  /** In the order in which the clients began to occupy memory. */
  readonly #counted = new Map<T, number>();
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /**
   * Counts the current bytes of a client. Removes and returns the clients to evict: those that have occupied memory for the
   * longest time, so that slow clients cannot lock out fast ones. The only client is never evicted.
   */
  update(client: T): readonly T[] {
    this.#count(client, client.bufferedBytes);
    if (this.#bytes <= this.#maxBytes) return NONE;
    // Clients are counted when they grow, so others may have shrunk since.
    for (const other of this.#counted.keys()) this.#count(other, other.bufferedBytes);
    const evicted: T[] = [];
    for (const oldest of this.#counted.keys()) {
      if (this.#bytes <= this.#maxBytes || this.#counted.size === 1) break;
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
