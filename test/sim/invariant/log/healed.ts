/**
 * After all faults no controller reports a fault, and each database contains exactly what its
 * controller has written.
 */

import { type FinalWorld, type Invariant, InvariantBroken } from "../../world/observation.ts";

export class Healed implements Invariant {
  readonly name = "healed";

  onEnd({ replicas }: FinalWorld): void {
    for (const { id, faults, damage } of replicas) {
      if (faults.length > 0) this.#fail(`${id} still reports ${faults.join(", ")}`);
      if (damage !== null) this.#fail(`the database of ${id} is still damaged: ${damage}`);
    }
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}
