/**
 * Keeps a partition with one replica writable while an operation copies it.
 *
 * Brokers cap min.insync.replicas at the number of replicas, but count a replica that is still
 * being copied. With a cluster-wide value of 2, a move would thus make the partition refuse
 * acks=all until it ends. So the operation holds the topic at 1 for that time, unless the topic has
 * its own value or a replicated partition.
 */

import type { Steps } from "../../base/steps.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { configRecord } from "../configs/config-records.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import type { ActiveMove, OperationState } from "../model/operation-state.ts";
import { canHoldMinIsr, configuredMinIsr, MIN_ISR_CONFIG } from "../partitions/min-isr.ts";

/** Kafka reads this as 1. The spelling tells it from a 1 that a client sets, which must stay. */
const HELD = "01";

/**
 * Returns the config records for a step of `operation`. `after` has the moves that are active
 * afterwards, and is null if the operation ends.
 *
 * Unlike a client's change of this config, they come without a ClearElrRecord, which would leave
 * the topic's offline partitions without an eligible leader. None is needed: we lower the value
 * only while the topic has no ELR, and an ELR stays valid when the value rises.
 */
export function* decideHeldMinIsr(
  view: MetadataView,
  operation: OperationState,
  after: readonly ActiveMove[] | null,
): Steps<NewRecord[]> {
  const topicsOf = (moves: readonly ActiveMove[]) =>
    moves.filter(({ from }) => from.length === 1).map(({ topicId }) => topicId);
  const needed = topicsOf(after ?? []);
  // A topic that gets more replicas is held until the end. Once some of its partitions are
  // replicated, we could not hold it again.
  const endedIds = after === null ? [operation.topicId] : [];
  const releasable = operation.kind === "replication-factor" ? endedIds : topicsOf(operation.moves);
  const records: NewRecord[] = [];
  for (const topicId of new Set([...releasable, ...needed])) {
    yield;
    const resourceName = view.topicById(topicId)?.name;
    if (resourceName === undefined) continue;
    const topic = { resourceType: ConfigResource.TOPIC, resourceName };
    if (needed.includes(topicId)) {
      if (configuredMinIsr(view, topicId) > 1 && canHoldMinIsr(view, topicId))
        records.push(configRecord(topic, MIN_ISR_CONFIG, HELD));
    } else if (view.configs(ConfigResource.TOPIC, resourceName).get(MIN_ISR_CONFIG) === HELD)
      records.push(configRecord(topic, MIN_ISR_CONFIG, null));
  }
  return records;
}
