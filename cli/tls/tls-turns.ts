// Divides the time that one thread spends on TLS among the networks of its peers, and keeps each turn of the event loop short.

import * as timers from "node:timers/promises";
import { FairQueue } from "../../src/limits/fair-queue.ts";

/** Passes one record to OpenSSL. */
type Step = () => void;

/** More than a step of an ordinary handshake takes. */
const QUANTUM_MS = 10;
/** Even the shortest step takes a turn away from other handshakes. */
const MIN_STEP_MS = 2;
/** Of all connections together. One read can contain thousands of short records. */
export const RECORDS_PER_TURN = 64;
const QUANTUM_RECORDS = 8;

/** Runs one step per turn. After a long one, established connections get the same time for themselves. */
export class HandshakeTurns {
  readonly #steps = new FairQueue<Step>(QUANTUM_MS);
  #isRunning = false;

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
    }
    this.#isRunning = false;
  }
}

/** Runs the steps of established connections at once, but waits for the next turn after each `RECORDS_PER_TURN`. */
export class RecordTurns {
  readonly #steps = new FairQueue<Step>(QUANTUM_RECORDS);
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
