/** The clock and the event queue of a simulation: runs scheduled items in one total order. */

import { InvariantBroken } from "./observation.ts";

/** A scheduled item. It can be cancelled. */
export interface Item {
  readonly atMs: number;
  /** Items with the same time run in this order. */
  readonly order: number;
  /** Null when it was cancelled. */
  run: (() => void) | null;
}

/** Only an endless loop of items without delay reaches this number of items at one time. */
const MAX_ITEMS_AT_ONE_TIME = 10_000;

export class Scheduler {
  /** Virtual time in ms; fractions let messages overtake each other. */
  nowMs: number;
  /** Number of items that have run. */
  events = 0;
  #order = 0;
  #atOneMoment = 0;
  readonly #heap: Item[] = [];

  constructor(startMs: number) {
    this.nowMs = startMs;
  }

  /** Schedules `run` at `atMs`, or next when that has passed. */
  at(atMs: number, run: () => void): Item {
    this.#order += 1;
    const item: Item = { atMs: Math.max(atMs, this.nowMs), order: this.#order, run };
    const heap = this.#heap;
    let i = heap.length;
    heap.push(item);
    while (i > 0) {
      const parent = (i - 1) >>> 1;
      const above = heap[parent] as Item;
      if (!isBefore(item, above)) break;
      heap[i] = above;
      i = parent;
    }
    heap[i] = item;
    return item;
  }

  after(delayMs: number, run: () => void): Item {
    return this.at(this.nowMs + delayMs, run);
  }

  /** A cancelled item does not run and does not count. */
  cancel(item: Item): void {
    item.run = null;
  }

  /**
   * Runs the next item; false when there is none. An endless loop without delay breaks
   * `idle-is-stable`.
   */
  step(): boolean {
    for (;;) {
      const next = this.#take();
      if (next === null) return false;
      if (next.run === null) continue;
      this.#atOneMoment = next.atMs === this.nowMs ? this.#atOneMoment + 1 : 0;
      if (this.#atOneMoment > MAX_ITEMS_AT_ONE_TIME) {
        throw new InvariantBroken(
          "idle-is-stable",
          `time stands still for ${MAX_ITEMS_AT_ONE_TIME} events`,
        );
      }
      this.nowMs = next.atMs;
      this.events += 1;
      next.run();
      return true;
    }
  }

  #take(): Item | null {
    const heap = this.#heap;
    const [first] = heap;
    const last = heap.pop();
    if (first === undefined || last === undefined) return null;
    if (heap.length > 0) this.#sink(last);
    return first;
  }

  #sink(item: Item): void {
    const heap = this.#heap;
    const { length } = heap;
    let i = 0;
    for (;;) {
      let child = 2 * i + 1;
      if (child >= length) break;
      if (child + 1 < length && isBefore(heap[child + 1] as Item, heap[child] as Item)) child += 1;
      const below = heap[child] as Item;
      if (!isBefore(below, item)) break;
      heap[i] = below;
      i = child;
    }
    heap[i] = item;
  }
}

function isBefore(a: Item, b: Item): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);
}
