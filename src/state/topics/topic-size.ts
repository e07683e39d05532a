/** The size of a topic in the state. A controller deletes the rows of one DeleteTopics in one step, so they are limited. */

import { PARTITIONS_PER_PAGE } from "../table/rows/partition-page.ts";

/** For one topic, and for the topics of one DeleteTopics. */
export const MAX_ENTRIES_PER_DELETION = 200_000;

/** Beyond the first page, each entry of the index is a row of its own. */
const INDEX_ROW_WEIGHT = 4;

interface TopicShape {
  readonly partitions: number;
  readonly replicationFactor: number;
  /** In the cluster. */
  readonly brokers: number;
}

/** The partitions of a topic, or its entries in the index by broker if those weigh more: one for each page and broker. */
export function entriesOfTopic({ partitions, replicationFactor, brokers }: TopicShape): number {
  const replicasPerPage = Math.min(partitions, PARTITIONS_PER_PAGE) * replicationFactor;
  const furtherPages = Math.max(Math.ceil(partitions / PARTITIONS_PER_PAGE) - 1, 0);
  const entriesPerPage = Math.min(replicasPerPage, brokers);
  return Math.max(partitions, entriesPerPage * (1 + INDEX_ROW_WEIGHT * furtherPages));
}
