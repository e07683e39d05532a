/** ListPartitionReassignments (KIP-455): returns the ongoing reassignments. */

import { isPause, mapSteps, type Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import { timelineOrderInSteps, uuidHashCode } from "../java/hash-order.ts";
import type { MetadataView, PartitionState } from "../model/metadata-view.ts";
import { isReassigning } from "./partition-reassignment.ts";

type Response = ResponseInit<"listPartitionReassignments">;
type Topic = NonNullable<Response["topics"]>[number];
type Partition = NonNullable<Topic["partitions"]>[number];

/**
 * Returns all reassignments when `topics` is null. Partitions that are unknown or not being
 * reassigned are omitted.
 */
export function* listPartitionReassignments(
  { topics }: RequestOf<"listPartitionReassignments">,
  view: MetadataView,
): Steps<Response> {
  const found =
    topics === null ? yield* allReassigning(view) : yield* requestedReassigning(view, topics);
  return { errorMessage: null, topics: found.filter(({ partitions }) => partitions.length > 0) };
}

interface FoundTopic {
  readonly name: string;
  readonly partitions: readonly Partition[];
}

function* allReassigning(view: MetadataView): Steps<FoundTopic[]> {
  const byTopic = new Map<Uuid, Partition[]>();
  for (const at of view.searchMarked("reassigning")) {
    yield;
    if (isPause(at)) continue;
    const { topicId, partitionIndex, partition } = at;
    const partitions = byTopic.get(topicId) ?? [];
    partitions.push(ongoing(partitionIndex, partition));
    byTopic.set(topicId, partitions);
  }
  const inOrder = yield* timelineOrderInSteps([...byTopic], ([topicId]) => uuidHashCode(topicId));
  return yield* mapSteps(inOrder, ([topicId, partitions]) => {
    return { name: view.topicById(topicId)?.name ?? "", partitions };
  });
}

function* requestedReassigning(
  view: MetadataView,
  topics: readonly { name: string; partitionIndexes: readonly number[] }[],
): Steps<FoundTopic[]> {
  const found: FoundTopic[] = [];
  for (const { name, partitionIndexes } of topics) {
    yield;
    const topic = view.topicByName(name);
    if (topic === null) continue;
    const partitions = yield* mapSteps(partitionIndexes, (partitionIndex) => {
      const partition = view.partition(topic.topicId, partitionIndex);
      if (partition === null || !isReassigning(partition)) return [];
      return [ongoing(partitionIndex, partition)];
    });
    found.push({ name, partitions: partitions.flat() });
  }
  return found;
}

function ongoing(
  partitionIndex: number,
  { replicas, addingReplicas, removingReplicas }: PartitionState,
): Partition {
  return { partitionIndex, replicas, addingReplicas, removingReplicas };
}
