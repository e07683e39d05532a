/**
 * Finds the replication factors of listed topics. Kafka stores none for a topic, and after a
 * reassignment its partitions can differ.
 */

import type { Steps } from "../../../../base/steps.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import type { ListedTopic, VisiblePage } from "../../../call-data/read-result.ts";
import { positionText } from "./page-position.ts";

export interface TopicPage extends VisiblePage {
  readonly topics: readonly ListedTopic[];
}

const MAX_PAGE_PARTITIONS = 20_000;

/**
 * Adds the factors of all partitions to each topic. Shortens a page with many partitions, because
 * other reads wait for it.
 */
export function* withReplicationFactors(view: MetadataView, page: TopicPage): Steps<TopicPage> {
  const topics: ListedTopic[] = [];
  let examined = 0;
  for (const topic of page.topics) {
    const factors = new Set<number>();
    for (const { partition } of view.partitions(topic.topicId)) {
      factors.add(partition.replicas.length - partition.addingReplicas.length);
      yield;
    }
    topics.push({ ...topic, replicationFactors: [...factors].sort((a, b) => a - b) });
    examined += topic.partitionCount;
    if (examined >= MAX_PAGE_PARTITIONS && topics.length < page.topics.length) {
      const position = positionText([topic.name]);
      return { ...page, topics, shown: position, next: position };
    }
  }
  return { ...page, topics };
}
