/** Timers in virtual time, which jumps to the next timer when nothing else is left to run. */

import type { Timers } from "../../../../workers/bindings/timers.ts";

interface Pending {
  readonly dueMs: number;
  readonly run: () => void;
}

export class VirtualTimers implements Timers {
  #nowMs: number;
  /** In the order in which they fire. */
  readonly #pending: Pending[] = [];
  readonly #onAdvance: (elapsedMs: number) => void;

  constructor(nowMs = 0, onAdvance: (elapsedMs: number) => void = () => {}) {
    this.#nowMs = nowMs;
    this.#onAdvance = onAdvance;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  get pendingCount(): number {
    return this.#pending.length;
  }

  after(delayMs: number, run: () => void): () => void {
    const pending = { dueMs: this.#nowMs + delayMs, run };
    const previous = this.#pending.findLastIndex(({ dueMs }) => dueMs <= pending.dueMs);
    this.#pending.splice(previous + 1, 0, pending);
    // Promises that do not depend on timers have settled when an immediate runs.
    setImmediate(() => this.#fireFirst());
    return () => {
      const index = this.#pending.indexOf(pending);
      if (index >= 0) this.#pending.splice(index, 1);
    };
  }

  #fireFirst(): void {
    const first = this.#pending.shift();
    if (first === undefined) return;
    const elapsedMs = Math.max(first.dueMs - this.#nowMs, 0);
    this.#nowMs += elapsedMs;
    this.#onAdvance(elapsedMs);
    first.run();
  }
}
