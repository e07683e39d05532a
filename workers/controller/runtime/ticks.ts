// The node has no timers. It names its next deadline, and expects a `tick` event at that time. The
// runtime uses this class to arrange that. Normally it sets the timer. But a sleeping controller
// has no timer, and gets the overdue tick just before the event that wakes it.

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

  /**
   * Asks the node for its next deadline. The runtime calls this inside each transaction, so that an
   * exception from the node aborts the object like any other.
   */
  onTransaction(nowMs: number): void {
    this.#tickMs = this.#node.nextDeadlineMs();
    this.#sleep.onTransaction(this.#tickMs, nowMs);
  }

  /** Whether an ordinary tick is due. A sleeping controller gets `missedTick` instead. */
  isDue(nowMs: number): boolean {
    return nowMs >= this.#tickMs && !this.#timer.isAsleep;
  }

  /**
   * Returns the tick that became due during a sleep, or null. It must be handled before the event
   * that ends the sleep. Otherwise, if all brokers were silent, the first broker to return would
   * hide that fact.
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
