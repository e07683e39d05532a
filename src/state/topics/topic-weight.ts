/**
 * Estimates the cost of applying the records of a topic. Their size does not show it: one small record deletes a topic with all
 * its partitions. The unit is the deletion of one partition. A large change is divided into batches by these weights.
 */

import { PARTITIONS_PER_PAGE } from "../table/rows/partition-page.ts";

/** A topic cannot grow beyond this weight, because its deletion cannot be divided. */
export const MAX_TOPIC_WEIGHT = 200_000;

/** Covers the configs of a topic, and that its rows lie apart from those of the other topics in the request. */
const MIN_EXISTING_TOPIC_WEIGHT = 64;
/** For an entry of an index, or a partition that is decoded and encoded again. */
const REWRITE_WEIGHT = 4;

interface TopicShape {
  readonly partitions: number;
  readonly replicationFactor: number;
}

/** The partitions, or their entries in the index by broker if those weigh more. The index has one for each page and broker. */
export function topicWeight(
  { partitions, replicationFactor }: TopicShape,
  brokerCount: number,
): number {
  const replicasPerPage = Math.min(partitions, PARTITIONS_PER_PAGE) * replicationFactor;
  const pages = Math.ceil(partitions / PARTITIONS_PER_PAGE);
  return Math.max(partitions, REWRITE_WEIGHT * pages * Math.min(replicasPerPage, brokerCount));
}

/** The weight of deleting a topic. */
export function deletionWeight(topic: TopicShape, brokerCount: number): number {
  return Math.max(topicWeight(topic, brokerCount), MIN_EXISTING_TOPIC_WEIGHT);
}

/** The weight of adding partitions, which also rewrites the first and the last page of their topic. */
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
