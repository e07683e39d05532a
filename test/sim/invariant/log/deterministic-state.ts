/**
 * Equal logs give equal states: all controllers write the same rows for a batch and the batches
 * before it. A state may trail its log, but it is never ahead of it.
 */

import type { Batch } from "../../../../src/protocol/record-batch.ts";
import type { LogChange } from "../../storage/disk.ts";
import { type Invariant, InvariantBroken, type ReplicaView } from "../../world/observation.ts";

export class DeterministicState implements Invariant {
  readonly name = "deterministic-state";
  /** By the origin of the state, and by offset and epoch of the last batch that wrote rows. */
  readonly #digests = new Map<number, number>();

  onReplica({ id, log, changes, stateLastOffset, isApplied }: ReplicaView): void {
    if (stateLastOffset >= log.endOffset) {
      const fact = `the state of ${id} holds offset ${stateLastOffset}, its log ends at ${log.endOffset}`;
      throw new InvariantBroken(this.name, fact);
    }
    const last = isApplied ? lastApplied(changes) : null;
    if (last === null || stateLastOffset === last.lastOffset) return;
    const fact = `${id} has appended offset ${last.lastOffset} and applied ${stateLastOffset}`;
    throw new InvariantBroken(this.name, fact);
  }

  onReleased({ id, stateLastOffset, stateEpoch, stateDigest, stateOrigin }: ReplicaView): void {
    if (stateLastOffset < 0) return;
    const key = stateEpoch * 2 ** 40 + stateOrigin * 2 ** 20 + stateLastOffset;
    const known = this.#digests.get(key);
    if (known === undefined) this.#digests.set(key, stateDigest);
    else if (known !== stateDigest) {
      const fact = `the state of ${id} at offset ${stateLastOffset} of epoch ${stateEpoch} differs from that of another controller`;
      throw new InvariantBroken(this.name, fact);
    }
  }
}

/**
 * The last batch that a transaction appended, if that was its last change of the log and can write
 * rows.
 */
function lastApplied(changes: readonly LogChange[]): Batch | null {
  const last = changes.at(-1);
  return last?.kind === "appended" && !last.batch.control ? last.batch : null;
}
