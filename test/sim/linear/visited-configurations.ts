/**
 * The configurations that a search has visited. Having more operations of unknown outcome left
 * never makes less possible, so a configuration is skipped if an equal one with fewer placed
 * unknown operations was visited.
 */

import type { Used } from "./unknown-operations.ts";

export class VisitedConfigurations {
  readonly #uses = new Map<string, Used[]>();
  #size = 0;

  /** Number of configurations that were added. */
  get size(): number {
    return this.#size;
  }

  /** False if earlier searches already cover this configuration. */
  add(key: string, used: Used): boolean {
    const earlier = this.#uses.get(key);
    if (earlier === undefined) this.#uses.set(key, [used]);
    else if (earlier.some((other) => isWithin(other, used))) return false;
    else earlier.push(used);
    this.#size += 1;
    return true;
  }
}

function isWithin(small: Used, large: Used): boolean {
  return small === large || small.every((count, index) => count <= large[index]!);
}
