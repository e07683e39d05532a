/** A partition as one broker's metadata image has it, which may be outdated. */

import type { PartitionState } from "../../../src/state/model/metadata-view.ts";
import type { AdminClient } from "./admin-client.ts";

interface KnownPartition {
  readonly topic: string;
  readonly topicId: string;
  readonly partitionIndex: number;
  readonly partition: PartitionState;
}

const MAX_TOPICS = 50;

/**
 * A random partition, preferably one for which `isOfInterest` is true; null when the broker knows
 * no topic.
 */
export function knownPartition(
  admin: AdminClient,
  isOfInterest: (partition: PartitionState) => boolean,
): KnownPartition | null {
  const broker = admin.pick(admin.world.brokers);
  const view = broker.image.view();
  const topics = view.topics("", MAX_TOPICS);
  if (topics.length === 0) return null;
  const known: KnownPartition[] = [];
  for (const { topicId, name } of topics) {
    for (const { partitionIndex, partition } of view.partitions(topicId)) {
      known.push({ topic: name, topicId, partitionIndex, partition });
    }
  }
  const interesting = known.filter(({ partition }) => isOfInterest(partition));
  return admin.pick(interesting.length > 0 && admin.once(2) ? interesting : known);
}
