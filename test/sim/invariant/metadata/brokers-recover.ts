/**
 * After all faults every broker is registered and unfenced, and has read the whole committed log.
 */

import { type FinalWorld, type Invariant, InvariantBroken } from "../../world/observation.ts";

export class BrokersRecover implements Invariant {
  readonly name = "brokers-recover";

  onEnd({ brokers, replicas }: FinalWorld): void {
    const committed = Math.max(...replicas.map(({ highWatermark }) => highWatermark));
    for (const { id, fenced, endOffset } of brokers) {
      if (fenced === null) this.#fail(`broker ${id} is not registered`);
      if (fenced) this.#fail(`broker ${id} is still fenced`);
      if (endOffset !== committed) this.#fail(`broker ${id} has read ${endOffset} of ${committed}`);
    }
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}
