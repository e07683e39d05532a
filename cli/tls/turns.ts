// Divides the time that one thread spends on its connections among the networks of their peers, and keeps each turn of the event
// loop short. Node accepts only one connection per turn, and the backlog of the kernel is not fair.

import type { Socket } from "node:net";
import * as timers from "node:timers/promises";
import { FairQueue } from "../../src/limits/fair-queue.ts";

/** Passes on one read or one TLS record, or creates a TLS socket. A connection that closes must remove its steps. */
type Step = () => void;

/** More than a step of an ordinary handshake takes. */
const QUANTUM_MS = 10;
/** Even the shortest step takes a turn away from other handshakes. */
const MIN_STEP_MS = 2;
/** Of all connections together. One read can contain thousands of short records. */
export const STEPS_PER_TURN = 64;
/** They cost about as much as accepting a connection. */
export const STEPS_PER_ACCEPT = 8;

/** Runs one step per turn. After a long one, and while connections arrive, other work gets the same time. */
class HandshakeTurns {
  readonly #steps = new FairQueue<Step>(QUANTUM_MS);
  #isRunning = false;
  #hasAccepted = false;

  onAccepted(): void {
    this.#hasAccepted = true;
  }

  add(owner: string, step: Step): void {
    this.#steps.add(owner, step);
    if (!this.#isRunning) void this.#run();
  }

  remove(owner: string, step: Step): void {
    this.#steps.delete(owner, step);
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    for (let next = this.#steps.take(); next !== null; next = this.#steps.take()) {
      const startMs = performance.now();
      next.item();
      const elapsedMs = performance.now() - startMs;
      next.share.spent += Math.max(elapsedMs, MIN_STEP_MS);
      if (elapsedMs > QUANTUM_MS) await timers.setTimeout(elapsedMs);
      do {
        this.#hasAccepted = false;
        await timers.setImmediate();
      } while (this.#hasAccepted && performance.now() < startMs + 2 * elapsedMs);
    }
    this.#isRunning = false;
  }
}

/** Runs reads and the records after a handshake at once, but waits for the next turn after each `STEPS_PER_TURN`. */
export class DataTurns {
  /** For how many turns the steps wait, as long as each of them accepts a connection. */
  maxAcceptTurns = 1;
  readonly #steps = new FairQueue<Step>(1);
  #isRunning = false;
  #hasAccepted = false;
  #left = STEPS_PER_TURN;

  get size(): number {
    return this.#steps.size;
  }

  /** Shortens the turn, because further connections may wait. */
  onAccepted(): void {
    this.#hasAccepted = true;
    this.#left = Math.min(this.#left, STEPS_PER_ACCEPT);
  }

  add(owner: string, step: Step): void {
    this.#steps.add(owner, step);
    if (!this.#isRunning) this.#run();
  }

  remove(owner: string, step: Step): void {
    this.#steps.delete(owner, step);
  }

  #run(): void {
    this.#isRunning = true;
    for (let next = this.#steps.take(); next !== null; next = this.#steps.take()) {
      next.share.spent += 1;
      next.item();
      if (--this.#left > 0) continue;
      this.#left = STEPS_PER_TURN;
      this.#pause(this.maxAcceptTurns);
      return;
    }
    this.#isRunning = false;
  }

  #pause(maxTurns: number): void {
    setImmediate(() => {
      const keepsWaiting = this.#hasAccepted && maxTurns > 1;
      this.#hasAccepted = false;
      if (keepsWaiting) this.#pause(maxTurns - 1);
      else this.#run();
    });
  }
}

// For all listeners of this thread, and for the dialer.
export const handshakeTurns = new HandshakeTurns();
export const dataTurns = new DataTurns();

/** Lets each read of a connection that was just accepted take a turn. Until then its further bytes stay in the kernel. */
export function readInTurns(tcp: Socket, network: string): void {
  handshakeTurns.onAccepted();
  dataTurns.onAccepted();
  const push = tcp.push.bind(tcp);
  const waiting: (Buffer | null)[] = [];
  let wantsMore = false;
  const step = (): void => {
    for (const bytes of waiting.splice(0)) wantsMore = !tcp.destroyed && push(bytes);
  };
  // Node stops reading when `push` returns false, and starts again once the stream has got the bytes.
  tcp.push = (bytes: Buffer | null) => {
    wantsMore = false;
    if (waiting.push(bytes) === 1) dataTurns.add(network, step);
    return wantsMore;
  };
  tcp.once("close", () => {
    if (waiting.splice(0).length > 0) dataTurns.remove(network, step);
  });
}
