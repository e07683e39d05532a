/**
 * Counts who holds how much of a `Semaphore`. A permit might never be released, because the
 * platform can drop a request without notice and a client can stall. Each permit is therefore a
 * lease: once it has expired, it can be revoked to make room for another request.
 */

import type { Timers } from "../../bindings/timers.ts";

/** Identifies the holder of a part of the capacity. */
export interface Permit {
  readonly owner: string;
  /** The holder may change this, and then calls `renew` to apply the change. */
  amount: number;
  /**
   * Called when the permit is revoked to make room. It runs in the context of another request, so
   * it must not do IO.
   */
  onRevoked?: () => void;
}

interface LeaseLimits {
  readonly capacity: number;
  readonly ownerCapacity: number;
  readonly leaseMs: number;
}

export class Leases {
  readonly #limits: LeaseLimits;
  readonly #timers: Timers;
  /** Oldest first. */
  readonly #held = new Map<Permit, { readonly amount: number; readonly sinceMs: number }>();
  readonly #usedByOwner = new Map<string, number>();
  #used = 0;

  constructor(limits: LeaseLimits, timers: Timers) {
    this.#limits = limits;
    this.#timers = timers;
  }

  /** Begins or restarts a lease, even if no capacity is free. */
  hold(permit: Permit): Permit {
    this.remove(permit);
    this.#held.set(permit, { amount: permit.amount, sinceMs: this.#timers.nowMs() });
    this.#count(permit.owner, permit.amount);
    return permit;
  }

  remove(permit: Permit): void {
    this.#count(permit.owner, -(this.#held.get(permit)?.amount ?? 0));
    this.#held.delete(permit);
  }

  /** Revokes permits of at least this age until capacity is free. Returns whether it is. */
  makeRoom(minAgeMs = this.#limits.leaseMs): boolean {
    for (const [permit, { sinceMs }] of this.#held) {
      if (this.#used < this.#limits.capacity) break;
      if (ageMs(this.#timers, sinceMs) < minAgeMs) return false;
      this.#revoke(permit);
    }
    return true;
  }

  /** Revokes an owner's expired permits until it is below its own limit. Returns whether it is. */
  makeRoomOf(owner: string): boolean {
    for (const [permit, { sinceMs }] of this.#held) {
      if ((this.#usedByOwner.get(owner) ?? 0) < this.#limits.ownerCapacity) break;
      if (ageMs(this.#timers, sinceMs) < this.#limits.leaseMs) return false;
      if (permit.owner === owner) this.#revoke(permit);
    }
    return true;
  }

  #revoke(permit: Permit): void {
    this.remove(permit);
    permit.onRevoked?.();
  }

  #count(owner: string, amount: number): void {
    this.#used += amount;
    const used = (this.#usedByOwner.get(owner) ?? 0) + amount;
    if (used === 0) this.#usedByOwner.delete(owner);
    else this.#usedByOwner.set(owner, used);
  }
}

/** Uses the absolute difference, so that things still expire after the clock is set back. */
export function ageMs(timers: Timers, sinceMs: number): number {
  return Math.abs(timers.nowMs() - sinceMs);
}
