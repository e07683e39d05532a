// A bound on calls in flight, with a fair queue in front of it.

import { FairQueue } from "../../src/limits/fair-queue.ts";
import type { Timers } from "../gateway/http/timers.ts";

/** As long as a request looks for the active controller. */
const MAX_WAIT_MS = 5000;
/** More than the front has connections. Only calls that were given up can exceed it. */
const MAX_WAITING = 4096;
/** The platform can drop a request without notice, so a call counts for this long at most. It is longer than any poll. */
const MAX_CALL_MS = 120_000;

interface Waiter {
  readonly turn: PromiseWithResolvers<void>;
  readonly isAbandoned: () => boolean;
  isLate: boolean;
  startedMs: number;
}

/** A number of calls in flight. The owners of further ones take turns. */
export class Lane {
  readonly #size: number;
  readonly #timers: Timers;
  readonly #running = new Set<Waiter>();
  readonly #waiting = new FairQueue<Waiter>(1);

  constructor(size: number, timers: Timers) {
    this.#size = size;
    this.#timers = timers;
  }

  get isFull(): boolean {
    return this.#running.size >= this.#size;
  }

  /** Rejects without a call of `send` if the turn does not come in time. */
  async run<T>(owner: string, isAbandoned: () => boolean, send: () => Promise<T>): Promise<T> {
    const turn = Promise.withResolvers<void>();
    const waiter: Waiter = { turn, isAbandoned, isLate: false, startedMs: 0 };
    if (this.#waiting.size >= MAX_WAITING) this.#waiting.remove(({ isLate }) => isLate);
    if (this.#waiting.size >= MAX_WAITING) throw overloaded();
    this.#waiting.add(owner, waiter);
    this.#advance();
    try {
      if (!this.#running.has(waiter)) await this.#awaitTurn(waiter);
      return await send();
    } finally {
      this.#running.delete(waiter);
      this.#advance();
    }
  }

  async #awaitTurn(waiter: Waiter): Promise<void> {
    const cancel = this.#timers.after(MAX_WAIT_MS, waiter.turn.resolve);
    await waiter.turn.promise;
    cancel();
    waiter.isLate = !this.#running.has(waiter);
    if (waiter.isLate) throw overloaded();
  }

  #advance(): void {
    const nowMs = this.#timers.nowMs();
    for (const oldest of this.#running) {
      if (nowMs - oldest.startedMs < MAX_CALL_MS) break;
      this.#running.delete(oldest);
    }
    while (!this.isFull) {
      const next = this.#waiting.take();
      if (next === null) return;
      const { item: waiter, share } = next;
      waiter.turn.resolve();
      if (waiter.isLate || waiter.isAbandoned()) continue;
      share.spent += 1;
      waiter.startedMs = nowMs;
      this.#running.add(waiter);
    }
  }
}

function overloaded(): Error {
  return new Error("Cannot call the controller: too many calls are waiting");
}
