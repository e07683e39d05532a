/**
 * A controller has one thread, so a long computation must be able to pause. We write it as a
 * generator of type `Steps<T>`, which yields after each small step and returns a `T`. At each
 * `yield`, the caller decides whether to continue now or in a later event (`work-budget.ts`).
 *
 * Many such functions have names that end in -ing, such as `flushing`. Call them with `yield*`, or
 * with `complete` to run them in one go.
 */

export type Steps<T> = Generator<undefined, T, undefined>;

/**
 * A search yields its results, and yields a `Pause` when it has worked for a while without finding
 * any. That gives the caller a chance to stop. Some pauses also say where to resume.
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

/** Like `Array.map`, but yields between items. With a single item, it never yields. */
export function* mapSteps<T, R>(items: Iterable<T>, map: (item: T) => R): Steps<R[]> {
  const mapped: R[] = [];
  for (const item of items) {
    if (mapped.length > 0) yield;
    mapped.push(map(item));
  }
  return mapped;
}

/** Yields `count` times, to charge the work budget for something that was done in one go. */
export function* countSteps(count: number): Steps<void> {
  for (let i = 0; i < count; i++) yield;
}

/** True for an interruptible computation, false for its result. Results are never iterators. */
export function isSteps<T extends object>(value: T | Steps<T>): value is Steps<T> {
  return Symbol.iterator in value && "next" in value;
}
