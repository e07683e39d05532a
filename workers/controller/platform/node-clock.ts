// The time of a controller node: the system clock, except that it never decreases (see `nowMs` in
// `src/controller/node/node-event.ts`).

import { readClock } from "../../bindings/system-clock.ts";

export class NodeClock {
  #lastMs = 0;

  /** The last result of `nowMs`. */
  get lastMs(): number {
    return this.#lastMs;
  }

  /** The time in ms since 1970. */
  readonly nowMs = (): number => {
    this.#lastMs = Math.max(this.#lastMs, readClock());
    return this.#lastMs;
  };
}
