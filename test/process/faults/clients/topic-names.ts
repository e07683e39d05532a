/**
 * The topic names that clients contend for. A name is retired after a while, so that its history
 * can be checked.
 */

import type { Prng } from "../../../../src/base/prng.ts";

const NAMES_AT_A_TIME = 4;
const MAX_OPERATIONS = 80;
/**
 * An operation with unknown outcome may take effect at any later time, which makes the check
 * expensive.
 */
const MAX_UNKNOWN = 8;

interface ContendedName {
  readonly name: string;
  operations: number;
  unknown: number;
  inFlight: number;
}

export class TopicNames {
  readonly #names: ContendedName[];
  readonly #onRetired: (name: string) => void;
  readonly #prefix: string;
  #generation = 0;

  /** Calls `onRetired` when a name is retired and all its operations have ended. */
  constructor(onRetired: (name: string) => void, prefix = "contended") {
    this.#onRetired = onRetired;
    this.#prefix = prefix;
    this.#names = Array.from({ length: NAMES_AT_A_TIME }, () => this.#create());
  }

  /**
   * Performs one operation on one of the names. `operation` returns whether its outcome is unknown.
   */
  async use(prng: Prng, operation: (name: string) => Promise<boolean>): Promise<void> {
    const taken = this.#names[prng.below(this.#names.length)] as ContendedName;
    taken.operations += 1;
    taken.inFlight += 1;
    if (await operation(taken.name)) taken.unknown += 1;
    taken.inFlight -= 1;
    const index = this.#names.indexOf(taken);
    if (taken.operations >= MAX_OPERATIONS || taken.unknown >= MAX_UNKNOWN) {
      if (index >= 0) this.#names[index] = this.#create();
      if (taken.inFlight === 0) this.#onRetired(taken.name);
    }
  }

  #create(): ContendedName {
    const name = `${this.#prefix}-${this.#generation++}`;
    return { name, operations: 0, unknown: 0, inFlight: 0 };
  }
}
