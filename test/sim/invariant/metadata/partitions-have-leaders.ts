/**
 * At the end every partition that can have a leader has one: the preferred leader if it is in the
 * ISR and leaders are balanced (KIP-460, KIP-966), unless the broker that could lead has changed a
 * disk, and another registered broker has a replica. If no replica is in the ISR or the ELR, the
 * last leader leads again.
 */

import { partitionKey } from "../../messages/broker-disks.ts";
import { LoggedPartitions } from "../../world/logged-partitions.ts";
import {
  type CommittedEntry,
  type FinalPartition,
  type FinalWorld,
  type Invariant,
  InvariantBroken,
} from "../../world/observation.ts";

const NONE = -1;
/** Time to commit a batch. */
const MARGIN_MS = 500;

export class PartitionsHaveLeaders implements Invariant {
  readonly name = "partitions-have-leaders";
  readonly #log = new LoggedPartitions();

  onCommitted({ records }: CommittedEntry): void {
    for (const record of records) this.#log.apply(record);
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
      if (leaderId === NONE) continue;
      if (leaderId === preferred || !isr.includes(preferred) || !able.includes(preferred)) continue;
      this.#fail(partition, `is led by ${leaderId}, and ${preferred} is in sync`);
    }
  }

  #candidates({ topicId, partitionIndex, replicas, isr, elr }: FinalPartition): readonly number[] {
    const { partitions, registeredIds } = this.#log;
    const { doubted = [], lastLeader = NONE } =
      partitions.get(partitionKey(topicId, partitionIndex)) ?? {};
    const mayWait = (id: number) =>
      doubted.includes(id) && replicas.some((other) => other !== id && registeredIds.has(other));
    const eligible = isr.length > 0 ? isr : elr.filter((id) => replicas.includes(id));
    return (eligible.length > 0 ? eligible : [lastLeader]).filter((id) => !mayWait(id));
  }

  #fail({ topicId, partitionIndex }: FinalPartition, fact: string): never {
    throw new InvariantBroken(this.name, `partition ${topicId}-${partitionIndex} ${fact}`);
  }
}
