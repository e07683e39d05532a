/** Collects records of many topics and returns them in the order of an Apache controller's hash table. */

import type { Uuid } from "../../base/uuid.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { timelineOrder, uuidHashCode } from "../java/hash-order.ts";

/** Records by topic. The records of a topic must be added one after the other. */
export class RecordsByTopic {
  readonly #topics: { readonly topicId: Uuid; readonly records: NewRecord[] }[] = [];
  #size = 0;

  get size(): number {
    return this.#size;
  }

  add(topicId: Uuid, record: NewRecord | null): void {
    if (record === null) return;
    this.#size += 1;
    const last = this.#topics.at(-1);
    if (last?.topicId === topicId) last.records.push(record);
    else this.#topics.push({ topicId, records: [record] });
  }

  /** All records in Kafka's order of topics; the records of a topic in the order in which they were added. */
  inOrder(): NewRecord[] {
    const ordered: NewRecord[] = [];
    for (const { records } of timelineOrder(this.#topics, ({ topicId }) => uuidHashCode(topicId))) {
      for (const record of records) ordered.push(record);
    }
    return ordered;
  }
}
