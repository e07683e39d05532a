// Decides whether a controller can sleep until its next event. A sleeping controller has no timer,
// so Cloudflare does not bill the time, and it relies on its bridges and its alarm to wake it
// (docs/internals/parking.md). `Ticks` asks here whenever the event queue is empty.

import type { ControllerNode } from "../../../src/controller/node/node-event.ts";
import type { Connections } from "../connections/connections.ts";
import type { PendingCalls } from "./pending-calls.ts";

/**
 * A deadline this close means that work is in progress. We set a timer for it, which costs little.
 */
const MIN_SLEEP_MS = 5;

export class Sleep {
  readonly #node: ControllerNode;
  readonly #calls: PendingCalls;
  readonly #connections: Connections;
  #canNodeSleep = false;

  constructor(node: ControllerNode, calls: PendingCalls, connections: Connections) {
    this.#node = node;
    this.#calls = calls;
    this.#connections = connections;
  }

  /** To be called at the end of each transaction. `tickMs` is the time of the next tick. */
  onTransaction(tickMs: number, nowMs: number): void {
    this.#canNodeSleep = tickMs > nowMs && this.#node.canSleep?.(nowMs) === true;
  }

  /** Returns whether the controller can sleep. If so, its bridges are now asked to wake it. */
  tryToBegin(tickMs: number, nowMs: number): boolean {
    if (!this.#canNodeSleep || !this.#calls.isEmpty) return false;
    return tickMs - nowMs > MIN_SLEEP_MS && this.#connections.askForWakes();
  }
}
