/** Builds histories for the tests of the invariants about min.insync.replicas. */

import type { NewRecord } from "../../../src/protocol/metadata-record.ts";
import { committed, record, TOPIC_A } from "../invariant/histories.ts";
import { GRACE_MS, LONGEST_GAP_MS } from "../world/grace.ts";
import { MIN_ISR } from "../world/logged-minimums.ts";
import type { CommittedEntry } from "../world/observation.ts";

type Change = Extract<NewRecord, { type: "partitionChange" }>["data"];

/** Sets the value of the topic "orders". */
export function minimum(value: string | null): NewRecord {
  return record("config", { resourceType: 2, resourceName: "orders", name: MIN_ISR, value });
}

export function clusterMinimum(value: string): NewRecord {
  return record("config", { resourceType: 4, resourceName: "", name: MIN_ISR, value });
}

export function change(partitionId: number, data: Change): NewRecord {
  return record("partitionChange", { topicId: TOPIC_A, partitionId, ...data });
}

/** Partition 0 starts to move from broker 1 to broker 2. */
export const COPY = change(0, { replicas: [2, 1], addingReplicas: [2], removingReplicas: [1] });
export const COPIED = change(0, {
  replicas: [2],
  isr: [2],
  leader: 2,
  addingReplicas: [],
  removingReplicas: [],
});
/** Partition 1 falls below its minimum. */
export const SHRINK = change(1, { isr: [1], eligibleLeaderReplicas: [2] });

interface Observer {
  onCommitted(entry: CommittedEntry, by: { readonly atMs: number }): void;
}

/**
 * Begins with a cluster-wide minimum of 2 and the topic "orders". Its partition 0 is on broker 1,
 * and partition 1 on brokers 1 and 2. Each batch takes one offset, and the first further one has
 * offset 1.
 */
export class MinimumHistory {
  atMs = 0;
  epoch = 1;
  #offset = 0;
  readonly #observer: Observer;

  constructor(observer: Observer) {
    this.#observer = observer;
    const partitions = [[1], [1, 2]].map((replicas, partitionId) =>
      record("partition", { topicId: TOPIC_A, partitionId, replicas, isr: replicas, leader: 1 }),
    );
    const topic = record("topic", { name: "orders", topicId: TOPIC_A });
    this.commit(clusterMinimum("2"), topic, ...partitions);
  }

  commit(...records: readonly NewRecord[]): void {
    const { atMs, epoch } = this;
    const entry = committed(records, { baseOffset: this.#offset++, epoch, timestampMs: atMs });
    this.#observer.onCommitted(entry, { atMs });
  }

  /** The leader writes 12 other batches, which use up exactly its grace. */
  spendGrace(): void {
    for (let ms = 0; ms < GRACE_MS; ms += LONGEST_GAP_MS) this.work();
  }

  work(): void {
    this.atMs += LONGEST_GAP_MS;
    this.commit();
  }
}
