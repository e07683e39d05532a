/**
 * Long computations that an event can interrupt. A generator yields between two steps; its caller
 * decides whether to continue now or in a later event.
 */

export type Steps<T> = Generator<undefined, T, undefined>;

/**
 * The end of a step in a generator that yields results, such as a search. It lets the caller
 * interrupt a long search that finds nothing. A pause can also say where a new search continues.
 */
export interface Pause {
  readonly isPause: true;
}

export const PAUSE: Pause = { isPause: true };

/** Tells a pause from the results of a generator. */
export function isPause(item: object | string | number): item is Pause {
  return (item as Partial<Pause>).isPause === true;
}

/** Only the results, for a caller that has no work budget. */
export function* withoutPauses<T extends object>(items: Iterable<T>): Iterable<Exclude<T, Pause>> {
  for (const item of items) if (!isPause(item)) yield item as Exclude<T, Pause>;
}

/** Runs all remaining steps, and ignores what they yield. */
export function complete<T>(steps: Generator<unknown, T, undefined>): T {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}

/**
 * Maps the items in order. Can be interrupted between two of them, so a single item takes one step.
 */
export function* mapSteps<T, R>(items: Iterable<T>, map: (item: T) => R): Steps<R[]> {
  const mapped: R[] = [];
  for (const item of items) {
    if (mapped.length > 0) yield;
    mapped.push(map(item));
  }
  return mapped;
}

/**
 * Counts work that was done in one go as a number of steps, so that long tasks are interrupted in
 * time.
 */
export function* countSteps(count: number): Steps<void> {
  for (let i = 0; i < count; i++) yield;
}

/** True for an interruptible computation, false for its result. Results are never iterators. */
export function isSteps<T extends object>(value: T | Steps<T>): value is Steps<T> {
  return Symbol.iterator in value && "next" in value;
}
