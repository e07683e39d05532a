/**
 * At the end every partition that can have a leader has one: the preferred leader if it is in the ISR and leaders are
 * balanced (KIP-460, KIP-966), unless the replica that could lead has lost its disk.
 */

import {
  type CommittedEntry,
  type FinalPartition,
  type FinalWorld,
  type Invariant,
  InvariantBroken,
} from "../../world/observation.ts";
import { ReplicaDisks } from "../../world/replica-disks.ts";

const NONE = -1;
/** Time to commit a batch. */
const MARGIN_MS = 500;

export class PartitionsHaveLeaders implements Invariant {
  readonly name = "partitions-have-leaders";
  readonly #disks = new ReplicaDisks();

  onCommitted(entry: CommittedEntry): void {
    this.#disks.apply(entry);
  }

  onEnd({ partitions, leader }: FinalWorld): void {
    for (const partition of partitions) {
      const { leader: leaderId, able } = partition;
      const candidate = this.#candidates(partition).find((id) => able.includes(id));
      if (leaderId === NONE && candidate !== undefined) {
        this.#fail(partition, `has no leader, and ${candidate} could be`);
      }
    }
    const everyMs = leader?.balancesEveryMs ?? null;
    if (leader === null || everyMs === null || leader.undisturbedMs < 2 * everyMs + MARGIN_MS)
      return;
    for (const partition of partitions) {
      const { leader: leaderId, isr, able, replicas } = partition;
      const [preferred = NONE] = replicas;
      if (leaderId === preferred || !isr.includes(preferred) || !able.includes(preferred)) continue;
      this.#fail(partition, `is led by ${leaderId}, and ${preferred} is in sync`);
    }
  }

  #candidates({ topicId, partitionIndex, isr, elr }: FinalPartition): readonly number[] {
    const eligible = isr.length > 0 ? isr : elr;
    const standing = this.#disks.standing(topicId, partitionIndex);
    if (standing === null || standing.survivors.length === 0) return eligible;
    return eligible.filter((id) => !standing.emptied.includes(id));
  }

  #fail({ topicId, partitionIndex }: FinalPartition, fact: string): never {
    throw new InvariantBroken(this.name, `partition ${topicId}-${partitionIndex} ${fact}`);
  }
}
