/**
 * Makes the planner yield in time. The core cannot read a clock, so the planner adds up estimated
 * durations, and yields once for each step's worth of work.
 */

import type { Steps } from "../../base/steps.ts";

/** Approximate durations in nanoseconds. */
export const Cost = {
  /** Comparing one broker with another. */
  BROKER: 6,
  /** Inspecting one edge or node of a flow network. */
  EDGE: 20,
  /** Reading or writing one replica in the table. */
  REPLICA: 100,
  STEP: 8000,
} as const;

export class Effort {
  #unpaidNs = 0;

  add(durationNs: number): void {
    this.#unpaidNs += durationNs;
  }

  /** Loops test this before they call `pause`, which allocates a generator. */
  get isPauseDue(): boolean {
    return this.#unpaidNs >= Cost.STEP;
  }

  /** Yields once for each step of work that was added. */
  *pause(): Steps<void> {
    for (; this.isPauseDue; this.#unpaidNs -= Cost.STEP) yield;
  }
}
