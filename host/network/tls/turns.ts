// Divides the time that one thread spends on its connections among their groups (`origin.ts`), and keeps each turn of the event
// loop short. Node accepts only one connection per turn, and the backlog of the kernel is not fair.

import { FairTree, type Path } from "../../../src/limits/fair-tree.ts";
import type { Owner } from "./origin.ts";

/** Passes on one read or one TLS record, or creates a socket. A connection that closes must remove its steps. */
type Step = () => void;

/** More than a step of an ordinary handshake takes. */
const QUANTUM_MS = 10;
/** Even the shortest step takes a turn away from other handshakes. */
const MIN_STEP_MS = 2;
/** The newest handshakes, which go on before another one begins. A client can hold back the work of so many. */
export const MAX_ADMITTED = 64;
/** Of all authenticated connections together, and again of all others. One read can contain thousands of short records. */
export const STEPS_PER_TURN = 64;
/** Of a turn in which a connection has arrived. */
export const STEPS_PER_ACCEPT = 8;
/** A step causes about as much work in later callbacks. */
const PAUSE = { factor: 3, maxMs: 20 };

abstract class Turns {
  readonly #steps = new FairTree<Step>();
  /** They run before all others. */
  readonly #urgent = new FairTree<Step>();
  protected abstract readonly quantum: number;
  #isRunning = false;
  #hasAccepted = false;

  onAccepted(): void {
    this.#hasAccepted = true;
  }

  add(path: Path, step: Step, isUrgent = false): void {
    (isUrgent ? this.#urgent : this.#steps).add(path, step);
    if (!this.#isRunning) this.run();
  }

  remove(step: Step): void {
    this.#steps.delete(step);
    this.#urgent.delete(step);
  }

  /** Charges a step to its queue. Returns true if the next one may follow at once, and otherwise calls `run` later. */
  protected abstract afterStep(queue: FairTree<Step>, elapsedMs: number): boolean;

  protected run(): void {
    this.#isRunning = true;
    while (this.#steps.size + this.#urgent.size > 0) {
      const queue = this.#urgent.size > 0 ? this.#urgent : this.#steps;
      const startMs = performance.now();
      queue.take(this.quantum)?.();
      if (!this.afterStep(queue, performance.now() - startMs)) return;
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
export class HandshakeTurns extends Turns {
  protected readonly quantum = QUANTUM_MS;
  /** Oldest first. */
  readonly #admitted = new Set<Owner>();

  /** To be called in the first turn of a handshake. If each of its records waited for all groups, a flood would let none finish. */
  admit(owner: Owner): void {
    const [oldest = owner] = this.#admitted.add(owner);
    if (this.#admitted.size > MAX_ADMITTED) this.#admitted.delete(oldest);
  }

  addRecord(owner: Owner, step: Step): void {
    this.add(owner.path, step, this.#admitted.has(owner));
  }

  protected afterStep(queue: FairTree<Step>, elapsedMs: number): boolean {
    queue.charge(Math.max(elapsedMs, MIN_STEP_MS));
    if (elapsedMs > QUANTUM_MS) setTimeout(() => this.run(), elapsedMs);
    else this.runAfterAccepts(performance.now() + elapsedMs);
    return false;
  }
}

/** Runs all other steps at once, but pauses after each `STEPS_PER_TURN`: for one turn, or while connections arrive for a multiple of their time. */
export class DataTurns extends Turns {
  protected readonly quantum = 1;
  #left = STEPS_PER_TURN;
  #spentMs = 0;

  /** Shortens the turn, because further connections may wait. */
  override onAccepted(): void {
    super.onAccepted();
    this.#left = Math.min(this.#left, STEPS_PER_ACCEPT);
  }

  protected afterStep(queue: FairTree<Step>, elapsedMs: number): boolean {
    queue.charge(1);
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
/** They carry the traffic of voters and brokers, and do not yield to new connections. */
const authenticatedTurns = new DataTurns();

/** Runs a step that is not part of a handshake, now or in the turn of its owner. */
export function addDataStep({ path, isAuthenticated }: Owner, step: Step): void {
  (isAuthenticated ? authenticatedTurns : dataTurns).add(path, step);
}

/** Removes a step wherever it waits. */
export function removeStep(step: Step): void {
  for (const turns of [handshakeTurns, dataTurns, authenticatedTurns]) turns.remove(step);
}

/** To be called for each accepted connection. */
export function onAccepted(): void {
  handshakeTurns.onAccepted();
  dataTurns.onAccepted();
}
