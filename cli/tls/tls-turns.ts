// Divides the time that one thread spends on TLS among the networks of its peers, and keeps each turn of the event loop short.

import * as timers from "node:timers/promises";
import { FairQueue } from "../../src/limits/fair-queue.ts";

/** Creates a TLS socket, or passes one record to it. */
type Step = () => void;

/** More than a step of an ordinary handshake takes. */
const QUANTUM_MS = 10;
/** Even the shortest step takes a turn away from other handshakes. */
const MIN_STEP_MS = 2;
const MAX_ACCEPTS_PER_STEP = 32;
/** Of all connections together. One read can contain thousands of short records. */
export const RECORDS_PER_TURN = 64;

/** Runs one step per turn. After a long one, established connections get the same time for themselves. */
export class HandshakeTurns {
  readonly #steps = new FairQueue<Step>(QUANTUM_MS);
  #isRunning = false;
  #hasAccepted = false;

  /** Adds the first step of an accepted connection. */
  addAccepted(owner: string, step: Step): void {
    this.#hasAccepted = true;
    this.add(owner, step);
  }

  add(owner: string, step: Step): void {
    this.#steps.add(owner, step);
    if (!this.#isRunning) void this.#run();
  }

  remove(step: Step): void {
    this.#steps.remove((other) => other === step);
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    for (let next = this.#steps.take(); next !== null; next = this.#steps.take()) {
      const startMs = performance.now();
      next.item();
      const elapsedMs = performance.now() - startMs;
      next.share.spent += Math.max(elapsedMs, MIN_STEP_MS);
      await (elapsedMs > QUANTUM_MS ? timers.setTimeout(elapsedMs) : timers.setImmediate());
      await this.#acceptBacklog();
    }
    this.#isRunning = false;
  }

  /** Node accepts one connection per turn, and the backlog of the kernel is not fair. So accepting goes first. */
  async #acceptBacklog(): Promise<void> {
    for (let i = 0; this.#hasAccepted && i < MAX_ACCEPTS_PER_STEP; i++) {
      this.#hasAccepted = false;
      await timers.setImmediate();
    }
  }
}

/** Runs the steps of established connections at once, but waits for the next turn after each `RECORDS_PER_TURN`. */
export class RecordTurns {
  readonly #steps = new FairQueue<Step>(1);
  #isRunning = false;
  #count = 0;

  add(owner: string, step: Step): void {
    this.#steps.add(owner, step);
    if (!this.#isRunning) this.#run();
  }

  #run(): void {
    this.#isRunning = true;
    for (let next = this.#steps.take(); next !== null; next = this.#steps.take()) {
      next.share.spent += 1;
      next.item();
      if (++this.#count % RECORDS_PER_TURN === 0) return void setImmediate(() => this.#run());
    }
    this.#isRunning = false;
  }
}

// For all listeners of this thread, and for the dialer.
export const handshakeTurns = new HandshakeTurns();
export const recordTurns = new RecordTurns();
