/**
 * Estimates the cost of applying the records of a topic. Their size does not show it: one small
 * record deletes a topic with all its partitions. The unit is the deletion of one partition. A
 * large change is divided into batches by these weights.
 */

import { PARTITIONS_PER_PAGE } from "../table/rows/partition-page.ts";

/** A topic cannot grow beyond this weight, because its deletion cannot be divided. */
export const MAX_TOPIC_WEIGHT = 200_000;

/**
 * Covers the configs of a topic, and that its rows lie apart from those of the other topics in the
 * request.
 */
const MIN_EXISTING_TOPIC_WEIGHT = 64;
/**
 * The entries of so many partitions in the index of one broker weigh as much as one rewritten
 * partition.
 */
const PARTITIONS_PER_GROUP = 128;
/** For such a group of entries, or a partition that is decoded and encoded again. */
const REWRITE_WEIGHT = 4;

interface TopicShape {
  readonly partitions: number;
  readonly replicationFactor: number;
}

/** The partitions, or their entries in the index by broker if those weigh more. */
export function topicWeight(
  { partitions, replicationFactor }: TopicShape,
  brokerCount: number,
): number {
  const replicasPerGroup = Math.min(partitions, PARTITIONS_PER_GROUP) * replicationFactor;
  const groups = Math.ceil(partitions / PARTITIONS_PER_GROUP);
  return Math.max(partitions, REWRITE_WEIGHT * groups * Math.min(replicasPerGroup, brokerCount));
}

/** The weight of deleting a topic. */
export function deletionWeight(topic: TopicShape, brokerCount: number): number {
  return Math.max(topicWeight(topic, brokerCount), MIN_EXISTING_TOPIC_WEIGHT);
}

/**
 * The weight of adding partitions, which also rewrites the first and the last page of their topic.
 */
export function growthWeight(
  existingPartitions: number,
  added: TopicShape,
  brokerCount: number,
): number {
  const rewritten = Math.min(existingPartitions, 2 * PARTITIONS_PER_PAGE);
  return Math.max(
    REWRITE_WEIGHT * rewritten,
    topicWeight(added, brokerCount),
    MIN_EXISTING_TOPIC_WEIGHT,
  );
}
