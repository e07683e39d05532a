/** The size of a topic in the state. A controller deletes the rows of one DeleteTopics in one step, so they are limited. */

import { PARTITIONS_PER_PAGE } from "../table/rows/partition-page.ts";

/** For one topic, and for the topics of one DeleteTopics. */
export const MAX_ENTRIES_PER_DELETION = 200_000;

/** The cost of deleting an entry of the index by broker and a config, relative to a partition. */
const INDEX_ENTRY_WEIGHT = 4;
const CONFIG_WEIGHT = 10;

/** A new partition rewrites the first and the last page of its topic. This limits their partitions in one CreatePartitions. */
export const MAX_REWRITTEN_PARTITIONS = 50_000;

interface TopicShape {
  readonly partitions: number;
  readonly replicationFactor: number;
  /** In the cluster. */
  readonly brokers: number;
  readonly configs?: number;
}

/** The configs of a topic plus its partitions, or its entries in the index by broker if those weigh more: one for each page and broker. */
export function entriesOfTopic(shape: TopicShape): number {
  const { partitions, replicationFactor, brokers, configs = 0 } = shape;
  const replicasPerPage = Math.min(partitions, PARTITIONS_PER_PAGE) * replicationFactor;
  const pages = Math.ceil(partitions / PARTITIONS_PER_PAGE);
  const indexEntries = pages * Math.min(replicasPerPage, brokers);
  return Math.max(partitions, INDEX_ENTRY_WEIGHT * indexEntries) + CONFIG_WEIGHT * configs;
}

/** The existing partitions that a topic of this size rewrites at most when it grows. */
export function rewrittenPartitions(partitions: number): number {
  return Math.min(partitions, 2 * PARTITIONS_PER_PAGE);
}
