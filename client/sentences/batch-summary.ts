/**
 * Groups the records of one or more batches by what they do, so that `events.ts` can describe them
 * in a sentence. Each group keeps only a count and a few samples, however large the batch is.
 */

import type { Cause, UntypedLogRecord } from "../generated/types.ts";

/** What a PartitionChangeRecord does, most important first. */
export const PARTITION_EFFECTS = [
  "emptied",
  "offline",
  "unclean",
  "leader",
  "reassigning",
  "reassigned",
  "isr",
  "other",
] as const;
export type PartitionEffect = (typeof PARTITION_EFFECTS)[number];

export interface RecordGroup {
  readonly count: number;
  /** The first records, by offset. */
  readonly samples: readonly [UntypedLogRecord, ...UntypedLogRecord[]];
  /** Whose tokens or ACLs the records change. This covers all records, not only the samples. */
  readonly principals: Set<string>;
}

const MAX_SAMPLES = 8;
const TOPIC_RESOURCE = 2;

export class BatchSummary {
  firstOffset = Number.POSITIVE_INFINITY;
  lastOffset = -1;
  timestampMs = 0;
  recordCount = 0;
  hasLastRecord = false;
  cause: Cause | undefined;
  /**
   * The topic that the records name; undefined if they name none, and null if they name several.
   */
  topic: string | null | undefined;
  /** The records, grouped by type. Partition changes are grouped by `PartitionEffect` instead. */
  readonly groups = new Map<string, RecordGroup>();

  /** The summary of consecutive batches. */
  static of(batches: readonly BatchSummary[]): BatchSummary {
    const all = new BatchSummary();
    for (const batch of batches) {
      all.firstOffset = Math.min(all.firstOffset, batch.firstOffset);
      all.lastOffset = batch.lastOffset;
      all.timestampMs = batch.timestampMs;
      all.recordCount += batch.recordCount;
      all.cause ??= batch.cause;
      all.#noteTopic(batch.topic);
      for (const [key, group] of batch.groups) all.#merge(key, group);
    }
    return all;
  }

  add(record: UntypedLogRecord): void {
    this.firstOffset = record.batch_base_offset;
    this.lastOffset = record.batch_last_offset;
    this.timestampMs = record.timestamp_ms;
    this.recordCount += 1;
    this.hasLastRecord ||= record.offset === record.batch_last_offset;
    this.cause ??= record.cause;
    this.#noteTopic(topicOf(record));
    const key = record.type === "PARTITION_CHANGE_RECORD" ? effectOf(record) : record.type;
    const { affected_principal: principal } = record;
    const principals = new Set(principal === undefined ? [] : [principal]);
    this.#merge(key, { count: 1, samples: [record], principals });
  }

  /** The first record of each group. */
  get firstRecords(): UntypedLogRecord[] {
    return [...this.groups.values()].map(({ samples }) => samples[0]).sort(byOffset);
  }

  #noteTopic(topic: string | null | undefined): void {
    if (topic !== undefined)
      this.topic = this.topic === undefined || this.topic === topic ? topic : null;
  }

  #merge(key: string, group: RecordGroup): void {
    const known = this.groups.get(key);
    const samples: [UntypedLogRecord, ...UntypedLogRecord[]] = [
      ...group.samples,
      ...(known?.samples ?? []),
    ];
    samples.sort(byOffset).splice(MAX_SAMPLES);
    const principals = known?.principals ?? new Set();
    for (const principal of group.principals) principals.add(principal);
    this.groups.set(key, { count: group.count + (known?.count ?? 0), samples, principals });
  }
}

function topicOf({ type, topic_name, data }: UntypedLogRecord): string | undefined {
  const isTopicConfig = type === "CONFIG_RECORD" && data.resourceType === TOPIC_RESOURCE;
  return isTopicConfig ? String(data.resourceName) : topic_name;
}

function byOffset(a: UntypedLogRecord, b: UntypedLogRecord): number {
  return a.offset - b.offset;
}

function effectOf({ data, empties_last_replica }: UntypedLogRecord): PartitionEffect {
  if (empties_last_replica) return "emptied";
  if (data.leader === -1) return "offline";
  if (data.leaderRecoveryState === 1) return "unclean";
  const moving = [data.addingReplicas, data.removingReplicas].filter(Array.isArray);
  if (moving.some((ids) => ids.length > 0)) return "reassigning";
  // Check this before `leader`: the record that ends a reassignment can repeat the unchanged
  // leader, to increase the leader epoch.
  if (moving.length > 0 || data.replicas !== undefined) return "reassigned";
  if (data.leader !== undefined) return "leader";
  return data.isr === undefined ? "other" : "isr";
}
