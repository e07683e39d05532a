/**
 * The memory of the large responses of an isolate. A response reserves it before it computes a
 * part, and keeps it until the part is sent.
 */

import { CONNECTIONS, MEMORY } from "../../../src/limits/limits.ts";
import type { Timers } from "../../bindings/timers.ts";
import { type Permit, Semaphore } from "./semaphore.ts";

/** A request renews its lease with a timer, which ends when the platform drops the request. */
const RENEW_MS = 1000;
const LEASE_MS = 2000;
const QUARTER_BYTES = MEMORY.httpResponseBytes / 4;

export class ResponseMemory {
  readonly admitted: Semaphore;
  readonly brokers: Semaphore;
  /**
   * For parts that can neither wait nor be computed again, such as the response to a change. They
   * displace only each other.
   */
  readonly overflow: Semaphore;

  constructor(timers: Timers) {
    this.admitted = new Semaphore(3 * QUARTER_BYTES, LEASE_MS, timers, QUARTER_BYTES);
    this.brokers = new Semaphore(MEMORY.httpBrokerBytes, LEASE_MS, timers);
    this.overflow = new Semaphore(QUARTER_BYTES, LEASE_MS, timers);
  }
}

/** The memory of one response, for one part at a time. */
export class Reservation {
  /**
   * Called when the current part has to be freed. It runs in the context of another request, so it
   * must not do IO.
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
   * Sets the size of the current part. False if the part has no memory yet, and would have to wait.
   */
  tryHold(sizeBytes: number, owner = this.#owner): boolean {
    if (this.#held === null) return this.#keep(this.#memory.admitted.tryAcquire(sizeBytes, owner));
    this.#held.permit.amount = sizeBytes;
    this.noteProgress();
    return true;
  }

  /** Like `tryHold`, for a part that cannot wait. */
  hold(sizeBytes: number): void {
    if (this.tryHold(sizeBytes)) return;
    const semaphore = this.#memory.overflow;
    this.#held = { semaphore, permit: semaphore.force(sizeBytes) };
    this.#held.permit.onRevoked = () => this.onLost();
  }

  /** Waits for the memory of the next part. False after `maxWaitMs`. */
  async awaitTurn(
    owner: string,
    sizeBytes: number,
    maxWaitMs?: number,
    share: "admitted" | "brokers" = "admitted",
  ): Promise<boolean> {
    this.release();
    const semaphore = this.#memory[share];
    return this.#keep(await semaphore.acquire(owner, sizeBytes, maxWaitMs), semaphore);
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
    // A lease also expires while the process is busy. The next renewal then counts the part again.
    permit.onRevoked = () => {
      if (isStalled()) this.onLost();
    };
    this.#timer = setInterval(() => {
      this.#stalledMs += RENEW_MS;
      if (!isStalled()) semaphore.renew(permit);
      if (this.#stalledMs <= 2 * CONNECTIONS.httpSendTimeoutMs) return;
      // The platform has never asked for the body.
      this.onLost();
      this.release();
    }, RENEW_MS);
    return true;
  }
}
