/**
 * A weighted semaphore whose waiting owners take turns. It implements the gateway's limits on calls and on memory.
 *
 * The platform can drop a request without notice, and a client can stall. A permit is therefore a lease: once it has expired, a
 * waiting request can take its place.
 */

import { present } from "../../../src/base/assert.ts";
import { FairQueue } from "../../../src/limits/fair-queue.ts";
import { WORK } from "../../../src/limits/limits.ts";
import type { Timers } from "../../bindings/timers.ts";

/** How often a waiting request looks for expired leases. */
const CHECK_MS = 1000;

/** Identifies the holder of a part of the capacity. */
export interface Permit {
  /** Called when another request takes that part. It runs in the context of the other request, so it must not do IO. */
  onRevoked?: () => void;
}

interface Waiter {
  readonly permit: Permit;
  readonly amount: number;
  isGranted: boolean;
  wake?: () => void;
}

export class Semaphore {
  readonly #capacity: number;
  readonly #leaseMs: number;
  readonly #timers: Timers;
  /** Oldest first. */
  readonly #held = new Map<Permit, { readonly amount: number; readonly sinceMs: number }>();
  readonly #waiting = new FairQueue<Waiter>(1);
  #used = 0;

  /** A request starts while any capacity is free, so the last one can exceed `capacity` by its own amount. */
  constructor(capacity: number, leaseMs: number, timers: Timers) {
    this.#capacity = capacity;
    this.#leaseMs = leaseMs;
    this.#timers = timers;
  }

  /** Returns null if the caller would have to wait. */
  tryAcquire(amount: number): Permit | null {
    this.#advance();
    if (!this.#makeRoom(this.#leaseMs)) return null;
    const permit = {};
    this.#hold(permit, amount);
    return permit;
  }

  /** Waits for the turn of `owner`. Resolves to null after `WORK.gatewayWaitMs`. */
  async acquire(owner: string, amount: number): Promise<Permit | null> {
    return this.tryAcquire(amount) ?? this.#awaitTurn(owner, amount);
  }

  /** Sets the amount of a permit that cannot wait, and revokes the oldest permits if no capacity is free. */
  force(permit: Permit, amount: number): void {
    const held = this.#held.get(permit);
    if (held !== undefined && held.amount >= amount) return;
    this.#remove(permit);
    this.#makeRoom(0);
    this.#hold(permit, amount);
  }

  /** Restarts the lease of a holder that makes progress. */
  renew(permit: Permit): void {
    const held = this.#held.get(permit);
    if (held === undefined) return;
    this.#remove(permit);
    this.#hold(permit, held.amount);
  }

  /** Has no effect on a permit that was released or revoked. */
  release(permit: Permit): void {
    this.#remove(permit);
    this.#advance();
  }

  async #awaitTurn(owner: string, amount: number): Promise<Permit | null> {
    const waiter: Waiter = { permit: {}, amount, isGranted: false };
    this.#waiting.add(owner, waiter);
    for (let waitedMs = 0; waitedMs < WORK.gatewayWaitMs; waitedMs += CHECK_MS) {
      const { promise, resolve } = Promise.withResolvers<void>();
      waiter.wake = resolve;
      const cancel = this.#timers.after(CHECK_MS, resolve);
      await promise;
      cancel();
      this.#advance();
      if (waiter.isGranted) return waiter.permit;
    }
    this.#waiting.remove((other) => other === waiter);
    return null;
  }

  #advance(): void {
    while (this.#waiting.size > 0 && this.#makeRoom(this.#leaseMs)) {
      const { item: waiter, share } = present(this.#waiting.take(), "the queue is not empty");
      share.spent += 1;
      this.#hold(waiter.permit, waiter.amount);
      waiter.isGranted = true;
      waiter.wake?.();
    }
  }

  /** Revokes permits of at least this age until capacity is free. Returns whether it is. */
  #makeRoom(minAgeMs: number): boolean {
    for (const [permit, { sinceMs }] of this.#held) {
      if (this.#used < this.#capacity) break;
      // The clock can be set back.
      if (Math.abs(this.#timers.nowMs() - sinceMs) < minAgeMs) return false;
      this.#remove(permit);
      permit.onRevoked?.();
    }
    return true;
  }

  #hold(permit: Permit, amount: number): void {
    this.#held.set(permit, { amount, sinceMs: this.#timers.nowMs() });
    this.#used += amount;
  }

  #remove(permit: Permit): void {
    this.#used -= this.#held.get(permit)?.amount ?? 0;
    this.#held.delete(permit);
  }
}
