// Divides the time that one thread spends on its connections among the networks of their peers, and keeps each turn of the event
// loop short. Node accepts only one connection per turn, and the backlog of the kernel is not fair.

import { FairQueue, type Share } from "../../src/limits/fair-queue.ts";

/** Passes on one read or one TLS record, or creates a socket. A connection that closes must remove its steps. */
type Step = () => void;

/** More than a step of an ordinary handshake takes. */
const QUANTUM_MS = 10;
/** Even the shortest step takes a turn away from other handshakes. */
const MIN_STEP_MS = 2;
/** Of all connections together. One read can contain thousands of short records. */
export const STEPS_PER_TURN = 64;
/** Of a turn in which a connection has arrived. */
export const STEPS_PER_ACCEPT = 8;
/** A step causes about as much work in later callbacks. The traffic of voters waits during the pause. */
const PAUSE = { factor: 3, maxMs: 20 };

abstract class Turns {
  protected abstract readonly steps: FairQueue<Step>;
  #isRunning = false;
  #hasAccepted = false;

  onAccepted(): void {
    this.#hasAccepted = true;
  }

  add(owner: string, step: Step): void {
    this.steps.add(owner, step);
    if (!this.#isRunning) this.run();
  }

  remove(owner: string, step: Step): void {
    this.steps.delete(owner, step);
  }

  /** Accounts for a step. Returns true if the next one may follow at once, and otherwise calls `run` later. */
  protected abstract afterStep(share: Share<Step>, elapsedMs: number): boolean;

  protected run(): void {
    this.#isRunning = true;
    for (let next = this.steps.take(); next !== null; next = this.steps.take()) {
      const startMs = performance.now();
      next.item();
      if (!this.afterStep(next.share, performance.now() - startMs)) return;
    }
    this.#isRunning = false;
  }

  /** Goes on after the first turn that accepts no connection, or that ends after `deadlineMs`. */
  protected runAfterAccepts(deadlineMs: number): void {
    setImmediate(() => {
      const keepsWaiting = this.#hasAccepted && performance.now() < deadlineMs;
      this.#hasAccepted = false;
      if (keepsWaiting) this.runAfterAccepts(deadlineMs);
      else this.run();
    });
  }
}

/** Runs one step per turn. After a long one, and while connections arrive, other work gets the same time. */
class HandshakeTurns extends Turns {
  protected readonly steps = new FairQueue<Step>(QUANTUM_MS);

  protected afterStep(share: Share<Step>, elapsedMs: number): boolean {
    share.spent += Math.max(elapsedMs, MIN_STEP_MS);
    if (elapsedMs > QUANTUM_MS) setTimeout(() => this.run(), elapsedMs);
    else this.runAfterAccepts(performance.now() + elapsedMs);
    return false;
  }
}

/** Runs all other steps at once, but pauses after each `STEPS_PER_TURN`: for one turn, or while connections arrive for a multiple of their time. */
export class DataTurns extends Turns {
  protected readonly steps = new FairQueue<Step>(1);
  #left = STEPS_PER_TURN;
  #spentMs = 0;

  /** Shortens the turn, because further connections may wait. */
  override onAccepted(): void {
    super.onAccepted();
    this.#left = Math.min(this.#left, STEPS_PER_ACCEPT);
  }

  protected afterStep(share: Share<Step>, elapsedMs: number): boolean {
    share.spent += 1;
    this.#spentMs += elapsedMs;
    if (--this.#left > 0) return true;
    this.runAfterAccepts(performance.now() + Math.min(PAUSE.factor * this.#spentMs, PAUSE.maxMs));
    this.#left = STEPS_PER_TURN;
    this.#spentMs = 0;
    return false;
  }
}

// For all listeners of this thread, and for the dialer.
export const handshakeTurns = new HandshakeTurns();
export const dataTurns = new DataTurns();

/** To be called for each accepted connection. */
export function onAccepted(): void {
  handshakeTurns.onAccepted();
  dataTurns.onAccepted();
}
