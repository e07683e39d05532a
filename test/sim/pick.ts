import type { Prng } from "../../src/base/prng.ts";

/** One of the values, each with the same probability. */
export function pick<T>(prng: Prng, from: readonly T[]): T {
  return from[prng.below(from.length)] as T;
}
