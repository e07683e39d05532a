/**
 * Estimates how much work it takes to apply a topic's records, so that a large request can be split
 * into batches. Their size is no guide, because one small record deletes a topic with all its
 * partitions. A weight of 1 is the cost of deleting one partition.
 */

import { PARTITIONS_PER_PAGE } from "../table/rows/partition-page.ts";

/** A topic cannot grow beyond this weight, because its deletion cannot be divided. */
export const MAX_TOPIC_WEIGHT = 200_000;

/**
 * The least that changing an existing topic costs. It allows for the topic's configs, and for its
 * rows lying far from those of the other topics in the request.
 */
const MIN_EXISTING_TOPIC_WEIGHT = 64;
/** For each broker, we count one index update for every group of this many partitions. */
const PARTITIONS_PER_GROUP = 128;
/** The weight of one such index update, or of decoding a partition and encoding it again. */
const REWRITE_WEIGHT = 4;

interface TopicShape {
  readonly partitions: number;
  readonly replicationFactor: number;
}

/** A topic's weight: its partition count, or the cost of its index updates if that is higher. */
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
