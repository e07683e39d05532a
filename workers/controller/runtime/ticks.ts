// Decides when a node gets the event `tick`: at its deadline, or after a sleep with the next event.

import type { ControllerNode, NodeEvent } from "../../../src/controller/node/node-event.ts";
import type { ControllerTimer } from "../platform/controller-timer.ts";
import type { Sleep } from "./sleep.ts";

export class Ticks {
  readonly #node: ControllerNode;
  readonly #timer: ControllerTimer;
  readonly #sleep: Sleep;
  /** `nextDeadlineMs` of the node after its last transaction. */
  #tickMs = 0;

  constructor(node: ControllerNode, timer: ControllerTimer, sleep: Sleep) {
    this.#node = node;
    this.#timer = timer;
    this.#sleep = sleep;
  }

  /** To be called at the end of each transaction, because the node may throw. */
  onTransaction(nowMs: number): void {
    this.#tickMs = this.#node.nextDeadlineMs();
    this.#sleep.onTransaction(this.#tickMs, nowMs);
  }

  /** Whether an ordinary tick is due. A sleeping controller gets `missedTick` instead. */
  isDue(nowMs: number): boolean {
    return nowMs >= this.#tickMs && !this.#timer.isAsleep;
  }

  /**
   * The tick that became due during a sleep, or null. It must precede the event that ends the
   * sleep: a broker that returns first must not hide that all of them were silent.
   */
  missedTick(nowMs: number): NodeEvent | null {
    const isMissed = nowMs >= this.#tickMs && this.#timer.isAsleep;
    return isMissed ? { kind: "tick", hasSlept: true } : null;
  }

  /** Sets the timer for the next tick, or begins a sleep. For a runtime without queued events. */
  waitForTick(nowMs: number): void {
    this.#timer.set(this.#tickMs, nowMs, this.#sleep.tryToBegin(this.#tickMs, nowMs));
  }

  /** Sets the timer for the next tick or for `batchMs`, whichever is earlier. */
  waitForTickOrBatch(batchMs: number, nowMs: number): void {
    this.#timer.set(Math.min(this.#tickMs, batchMs), nowMs);
  }
}
