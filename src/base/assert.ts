/**
 * Assertions for programming errors. A failed one aborts the Durable Object, which restarts from
 * its storage.
 */

export class AssertionError extends Error {
  override readonly name = "AssertionError";
}

/** Throws if an invariant of the code is violated. Not for the validation of input. */
export function assert(condition: boolean, fact: string): asserts condition {
  if (!condition) throw new AssertionError(fact);
}

/** Returns the value. Throws if it is missing although the code guarantees it. */
export function present<T>(value: T | null | undefined, fact: string): T {
  if (value === null || value === undefined) throw new AssertionError(fact);
  return value;
}
