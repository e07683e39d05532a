/**
 * Limits the memory that large responses take in an isolate. A response is produced in chunks.
 * Through its `Reservation`, it waits for memory before it computes a chunk, and frees that memory
 * once the chunk is sent. If its client stops reading, a waiting response can take the memory away.
 * `routing/bodies.ts` makes the reservations, and `transfers.ts` sends the chunks.
 */

import { CONNECTIONS, MEMORY } from "../../../src/limits/limits.ts";
import type { Timers } from "../../bindings/timers.ts";
import type { Permit } from "./leases.ts";
import { type Rank, Semaphore } from "./semaphore.ts";

/**
 * A request renews its lease this often. If the platform drops the request, its timer stops and the
 * lease expires.
 */
const RENEW_MS = 1000;
const LEASE_MS = 2000;
const QUARTER_BYTES = MEMORY.httpResponseBytes / 4;

export class ResponseMemory {
  readonly admitted: Semaphore;
  readonly brokers: Semaphore;
  /**
   * For chunks that can neither wait nor be computed again, such as the response to a change. They
   * can displace only each other.
   */
  readonly overflow: Semaphore;

  constructor(timers: Timers) {
    this.admitted = new Semaphore(3 * QUARTER_BYTES, LEASE_MS, timers, QUARTER_BYTES);
    this.brokers = new Semaphore(MEMORY.httpBrokerBytes, LEASE_MS, timers);
    this.overflow = new Semaphore(QUARTER_BYTES, LEASE_MS, timers);
  }
}

/** A place in one of the queues for the brokers' reserve. The queues take turns. */
export interface BrokerTurn {
  readonly queue: string;
  readonly rank: Rank | null;
}

/** The memory that one response holds for its current chunk. */
export class Reservation {
  /**
   * Called when the current chunk has to be freed. It may run in the context of another request, so
   * it must not do IO.
   */
  onLost = (): void => {};
  readonly #memory: ResponseMemory;
  readonly #owner: string;
  #held: { readonly semaphore: Semaphore; readonly permit: Permit } | null = null;
  #timer: ReturnType<typeof setInterval> | undefined;
  #stalledMs = 0;

  constructor(memory: ResponseMemory, owner: string) {
    this.#memory = memory;
    this.#owner = owner;
  }

  /**
   * Reserves memory for the current chunk, or resizes the reservation. Returns false if that would
   * mean waiting.
   */
  tryHold(sizeBytes: number, owner = this.#owner): boolean {
    if (this.#held === null) return this.#keep(this.#memory.admitted.tryAcquire(sizeBytes, owner));
    this.#held.permit.amount = sizeBytes;
    this.noteProgress();
    return true;
  }

  /** Like `tryHold`, but falls back on the overflow share, so it always succeeds. */
  hold(sizeBytes: number): void {
    if (this.tryHold(sizeBytes)) return;
    const semaphore = this.#memory.overflow;
    this.#held = { semaphore, permit: semaphore.force(sizeBytes) };
    this.#held.permit.onRevoked = () => this.onLost();
  }

  /**
   * Frees the current chunk, and waits for memory for the next. Returns false after `maxWaitMs`.
   */
  async awaitTurn(owner: string, sizeBytes: number, maxWaitMs?: number): Promise<boolean> {
    this.release();
    return this.#keep(await this.#memory.admitted.acquire(owner, sizeBytes, maxWaitMs));
  }

  /** Like `awaitTurn`, but waits for the memory that is reserved for brokers. */
  async awaitBrokerTurn(turn: BrokerTurn, sizeBytes: number, maxWaitMs: number): Promise<boolean> {
    this.release();
    const { brokers } = this.#memory;
    const permit = await brokers.acquire(turn.queue, sizeBytes, maxWaitMs, turn.rank);
    // Brokers also queue here just to keep their order, so the ordinary memory may be free. Use it
    // even without a turn, because another token's slow clients may be holding the whole reserve.
    if (permit === null) return this.tryHold(sizeBytes);
    if (!this.tryHold(sizeBytes)) return this.#keep(permit, brokers);
    brokers.release(permit);
    return true;
  }

  /** Whether a broker is waiting that is further behind. */
  wouldOvertake({ rank }: BrokerTurn): boolean {
    return this.#memory.brokers.hasWaiterBefore(rank);
  }

  noteProgress(): void {
    this.#stalledMs = 0;
    this.#held?.semaphore.renew(this.#held.permit);
  }

  release(): void {
    if (this.#timer !== undefined) clearInterval(this.#timer);
    this.#held?.semaphore.release(this.#held.permit);
    this.#held = null;
  }

  #keep(permit: Permit | null, semaphore = this.#memory.admitted): boolean {
    if (permit === null) return false;
    this.#held = { semaphore, permit };
    this.#stalledMs = 0;
    const isStalled = () => this.#stalledMs + LEASE_MS > CONNECTIONS.httpStallMs;
    // A lease can also expire just because the process was busy. Unless the client has stalled,
    // keep the chunk. The next renewal will count it again.
    permit.onRevoked = () => {
      if (isStalled()) this.onLost();
    };
    this.#timer = setInterval(() => {
      this.#stalledMs += RENEW_MS;
      if (!isStalled()) semaphore.renew(permit);
      if (this.#stalledMs <= 2 * CONNECTIONS.httpSendTimeoutMs) return;
      // The send timeout has not ended this response, so the platform never began to read its body.
      this.onLost();
      this.release();
    }, RENEW_MS);
    return true;
  }
}
