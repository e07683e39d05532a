/**
 * A weighted semaphore, which implements the gateway's limits on calls and on memory. Each request
 * has an owner, such as an access token. Waiting owners take turns, so that one client with many
 * requests cannot starve the others. Requests can also have a rank, which lets a few of them go
 * ahead between those turns.
 *
 * This file decides whose turn it is. `leases.ts` counts the permits, and revokes expired ones.
 */

import { WORK } from "../../../src/limits/limits.ts";
import type { Timers } from "../../bindings/timers.ts";
import { ageMs, Leases, type Permit } from "./leases.ts";

/** How often a waiting request looks for expired leases. */
const CHECK_MS = 1000;
/**
 * A waiting request that has not checked for this long is skipped. The platform has probably
 * dropped it.
 */
const SILENT_MS = 2 * CHECK_MS;
/** How long a ranked request that has timed out keeps its place for the client's retry. */
const RETRY_MS = 10_000;
/** How many requests with a lower rank may go ahead of the request whose turn it is. */
const MAX_OVERTAKES = 3;

/** Lets a request go ahead of those in its group that have a higher value, whoever owns them. */
export interface Rank {
  readonly group: string;
  readonly value: number;
}

interface Waiter {
  readonly owner: string;
  readonly rank: Rank | null;
  /** Null while the place is only being kept for a retry. */
  permit: Permit | null;
  seenMs: number;
  isGranted: boolean;
  wake?: () => void;
}

export class Semaphore {
  readonly #leases: Leases;
  readonly #timers: Timers;
  /** By owner, in the order of their turns. No set is empty. */
  readonly #waiting = new Map<string, Set<Waiter>>();
  /** How many requests have gone ahead since the last regular turn. */
  #overtakes = 0;

  /**
   * `capacity` limits the total, and `ownerCapacity` each owner. A permit is granted while any
   * capacity is free, so the last permit can exceed the limits by up to its own amount.
   */
  constructor(capacity: number, leaseMs: number, timers: Timers, ownerCapacity = capacity) {
    this.#leases = new Leases({ capacity, ownerCapacity, leaseMs }, timers);
    this.#timers = timers;
  }

  /** Returns null if the caller would have to wait. */
  tryAcquire(amount: number, owner = ""): Permit | null {
    this.#advance();
    const hasRoom = this.#leases.makeRoomOf(owner) && this.#leases.makeRoom();
    return hasRoom ? this.#leases.hold({ owner, amount }) : null;
  }

  /**
   * Waits for a turn of `owner`, which goes to its oldest request. With a low `rank`, a request can
   * also go between the turns, regardless of `ownerCapacity`. Resolves to null after `maxWaitMs`.
   */
  async acquire(
    owner: string,
    amount: number,
    maxWaitMs: number = WORK.gatewayWaitMs,
    rank: Rank | null = null,
  ): Promise<Permit | null> {
    return this.tryAcquire(amount, owner) ?? this.#awaitTurn({ owner, amount }, maxWaitMs, rank);
  }

  /** Whether a request with a lower rank is waiting. */
  hasWaiterBefore(rank: Rank | null): boolean {
    return this.#lowestBefore(rank) !== null;
  }

  /** For a caller that cannot wait. Revokes the oldest permits if no capacity is free. */
  force(amount: number): Permit {
    this.#leases.makeRoom(0);
    return this.#leases.hold({ owner: "", amount });
  }

  /**
   * Restarts a lease, even if it was revoked. This may exceed the capacity rather than displace
   * others.
   */
  renew(permit: Permit): void {
    this.#leases.hold(permit);
    this.#advance();
  }

  /** Has no effect on a permit that was released or revoked. */
  release(permit: Permit): void {
    this.#leases.remove(permit);
    this.#advance();
  }

  async #awaitTurn(permit: Permit, maxWaitMs: number, rank: Rank | null): Promise<Permit | null> {
    const { owner } = permit;
    const waiter = this.#keptPlace(owner, rank) ?? {
      owner,
      rank,
      permit,
      seenMs: 0,
      isGranted: false,
    };
    waiter.permit = permit;
    this.#enqueue(waiter);
    for (let waitedMs = 0; waitedMs < maxWaitMs; waitedMs += CHECK_MS) {
      // These must be two promises. When another request resolves a promise of ours, the platform
      // delivers that with a delay. With one shared promise, our timer could fire in between and
      // have no effect, and the platform would then cancel this request as hung.
      const woken = Promise.withResolvers<void>();
      const due = Promise.withResolvers<void>();
      waiter.wake = woken.resolve;
      const cancel = this.#timers.after(CHECK_MS, due.resolve);
      await Promise.race([woken.promise, due.promise]);
      cancel();
      if (!waiter.isGranted) this.#enqueue(waiter);
      this.#advance();
      if (waiter.isGranted) return permit;
    }
    // If a retry had to start again at the back, it would never reach the front of a long queue.
    if (rank === null) this.#dequeue(waiter);
    else waiter.permit = null;
    return null;
  }

  /** The first place that a request with this owner and rank has left when it timed out. */
  #keptPlace(owner: string, rank: Rank | null): Waiter | undefined {
    const waiters = [...(this.#waiting.get(owner) ?? [])];
    return waiters.find((waiter) => waiter.permit === null && waiter.rank?.value === rank?.value);
  }

  /** Adds a waiter to the queue, or marks it as alive if it is already there. */
  #enqueue(waiter: Waiter): void {
    const { owner } = waiter;
    waiter.seenMs = this.#timers.nowMs();
    this.#waiting.set(owner, (this.#waiting.get(owner) ?? new Set<Waiter>()).add(waiter));
  }

  #dequeue(waiter: Waiter): void {
    const { owner } = waiter;
    const waiters = this.#waiting.get(owner);
    if (waiters?.delete(waiter) && waiters.size === 0) this.#waiting.delete(owner);
  }

  /**
   * Grants permits to the waiting owners in turn. An owner with more waiters moves to the end of
   * the map, where this loop visits it again.
   */
  #advance(): void {
    for (const [owner, waiters] of this.#waiting) {
      if (!this.#leases.makeRoom()) return;
      if (!this.#leases.makeRoomOf(owner)) continue;
      const oldest = this.#oldestOf(waiters);
      if (oldest === null) continue;
      while (this.#overtakes < MAX_OVERTAKES) {
        const lowest = this.#lowestBefore(oldest.rank);
        if (lowest === null) break;
        this.#overtakes += 1;
        this.#grant(lowest);
        if (!this.#leases.makeRoom()) return;
      }
      this.#overtakes = 0;
      this.#grant(oldest);
      if (this.#waiting.delete(owner)) this.#waiting.set(owner, waiters);
    }
  }

  #grant(waiter: Waiter): void {
    this.#dequeue(waiter);
    if (waiter.permit === null || ageMs(this.#timers, waiter.seenMs) >= SILENT_MS) return;
    this.#leases.hold(waiter.permit);
    waiter.isGranted = true;
    waiter.wake?.();
  }

  /** Skips the places that are kept for a retry, and removes those that nobody has claimed. */
  #oldestOf(waiters: ReadonlySet<Waiter>): Waiter | null {
    for (const waiter of waiters) {
      if (waiter.permit !== null) return waiter;
      if (ageMs(this.#timers, waiter.seenMs) >= RETRY_MS) this.#dequeue(waiter);
    }
    return null;
  }

  /** The waiter with the lowest rank in the group of `rank`, or null if none is below `rank`. */
  #lowestBefore(rank: Rank | null): Waiter | null {
    if (rank === null) return null;
    let lowest: Waiter | null = null;
    let { value } = rank;
    for (const waiters of this.#waiting.values()) {
      for (const waiter of waiters) {
        if (waiter.permit === null || waiter.rank?.group !== rank.group) continue;
        if (waiter.rank.value >= value) continue;
        lowest = waiter;
        value = waiter.rank.value;
      }
    }
    return lowest;
  }
}
