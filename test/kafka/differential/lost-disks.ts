/**
 * Finds the partitions in which a replica may have lost its disk. Only their elections may differ
 * from Apache's, and test/kafka/elections checks how.
 */

import { MIGRATING_DIR, UNASSIGNED_DIR } from "./generate/context.ts";
import type { ClusterModel } from "./model.ts";
import type { NormalRecord } from "./normalize.ts";

/** Identifies the partition of a PartitionChangeRecord. */
export function partitionKey({ data }: NormalRecord): string {
  return `${data.topicId}/${data.partitionId}`;
}

export class LostDisks {
  /**
   * By partition, the brokers that have assigned their replica away from a directory that they
   * lack, and not rejoined the ISR.
   */
  readonly #brokers = new Map<string, Set<number>>();

  /**
   * Returns the affected partitions during a step with these records. `model` has the state before
   * the step.
   */
  observe(model: ClusterModel, records: readonly NormalRecord[]): ReadonlySet<string> {
    const earlier = [...this.#brokers.keys()];
    for (const record of records.filter(({ type }) => type === "partitionChange")) {
      const key = partitionKey(record);
      const brokers = this.#after(model, record, this.#brokers.get(key) ?? new Set());
      if (brokers.size === 0) this.#brokers.delete(key);
      else this.#brokers.set(key, brokers);
    }
    return new Set([...earlier, ...this.#brokers.keys()]);
  }

  #after(model: ClusterModel, { data }: NormalRecord, brokers: Set<number>): Set<number> {
    const before = model.topicById(String(data.topicId))?.partitions.get(Number(data.partitionId));
    if (before === undefined) return brokers;
    const { replicas, isr, directories } = data as Partial<typeof before>;
    for (const [position, id] of before.replicas.entries()) {
      const hasJoined = isr?.includes(id) === true && !before.isr.includes(id);
      if (hasJoined || replicas?.includes(id) === false) brokers.delete(id);
      const from = before.directories[position] ?? UNASSIGNED_DIR;
      const to = directories?.[(replicas ?? before.replicas).indexOf(id)] ?? from;
      const present = [UNASSIGNED_DIR, MIGRATING_DIR, ...(model.brokers.get(id)?.logDirs ?? [])];
      if (to !== from && !present.includes(from)) brokers.add(id);
    }
    return brokers;
  }
}
