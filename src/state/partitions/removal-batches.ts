/**
 * Makes each batch of a broker's removal right by itself. Kafka shrinks all ISRs in the batch that
 * fences the broker, but we may need several batches, and a failed directory fences nobody.
 *
 * A stock leader also waits for a follower outside the ISR, if that follower is unfenced and was
 * caught up lately (`Partition.maybeIncrementLeaderHW`). It does not look again when the follower
 * is fenced, so the producers of a quiet partition would wait for their request timeout. A new
 * leader epoch, even with the same leader, makes it forget when such followers were caught up.
 *
 * Only the partitions of transaction coordinators do not get that epoch, because a coordinator
 * would read its whole log again. They change in the last batch instead.
 */

import type { NewRecord } from "../../protocol/metadata-record.ts";
import { type MetadataView, NO_LEADER, type TopicState } from "../model/metadata-view.ts";
import type { PartitionChange } from "./partition-change.ts";
import { TopicRuleCache } from "./topic-rules.ts";

const TRANSACTIONS_TOPIC = "__transaction_state";
/** The topic has 50 partitions by default. More than this would not fit into one event. */
const MAX_POSTPONED_PARTITIONS = 1000;

/** The topic whose ISRs shrink only in the last batch of a removal, if it exists. */
export function postponedTopic(view: MetadataView): TopicState | null {
  const topic = view.topicByName(TRANSACTIONS_TOPIC);
  return topic !== null && topic.partitionCount <= MAX_POSTPONED_PARTITIONS ? topic : null;
}

/** The records of a batch after which the broker is still unfenced, and that is not the last. */
export function aheadOfFencing(view: MetadataView, records: readonly NewRecord[]): NewRecord[] {
  const postponedId = postponedTopic(view)?.topicId;
  const rules = new TopicRuleCache(view);
  return records.flatMap((record) => {
    const renewed = withNewLeaderEpoch(view, rules, record);
    if (renewed === null) return record;
    return renewed.data.topicId === postponedId ? [] : renewed;
  });
}

/** The records for replicas in a failed directory. Transaction coordinators get Kafka's records. */
export function withoutFencing(view: MetadataView, records: readonly NewRecord[]): NewRecord[] {
  const transactionsId = view.topicByName(TRANSACTIONS_TOPIC)?.topicId;
  const rules = new TopicRuleCache(view);
  return records.map((record) => {
    const renewed = withNewLeaderEpoch(view, rules, record);
    return renewed === null || renewed.data.topicId === transactionsId ? record : renewed;
  });
}

/** Null unless the record changes an ISR under a leader that stays, and can still commit. */
function withNewLeaderEpoch(
  view: MetadataView,
  rules: TopicRuleCache,
  record: NewRecord,
): PartitionChange | null {
  if (record.type !== "partitionChange") return null;
  const { data } = record;
  if (!data.isr || data.leader !== undefined) return null;
  const { topicId = "" } = data;
  // Below the minimum, the high watermark could not reach the start of the new epoch, and until it
  // does, the leader refuses to list offsets.
  if (data.isr.length < rules.rulesOf(topicId).minInsyncReplicas) return null;
  const leader = view.partition(topicId, data.partitionId ?? 0)?.leader ?? NO_LEADER;
  return leader === NO_LEADER ? null : { ...record, data: { ...data, leader } };
}
