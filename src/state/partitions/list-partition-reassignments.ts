/** ListPartitionReassignments (KIP-455): returns the ongoing reassignments. */

import { mapSteps, type Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import { timelineOrderInSteps, uuidHashCode } from "../java/hash-order.ts";
import type { MetadataView, PartitionState } from "../model/metadata-view.ts";
import { isReassigning } from "./partition-reassignment.ts";

type Response = ResponseInit<"listPartitionReassignments">;
type Topic = NonNullable<Response["topics"]>[number];
type Partition = NonNullable<Topic["partitions"]>[number];

/** Returns all reassignments when `topics` is null. Partitions that are unknown or not being reassigned are omitted. */
export function* listPartitionReassignments(
  { topics }: RequestOf<"listPartitionReassignments">,
  view: MetadataView,
): Steps<Response> {
  const found =
    topics === null
      ? yield* allReassigning(view)
      : yield* mapSteps(topics, (requested) => reassignmentsOf(view, requested));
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
    if (!("partition" in at)) continue;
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

function reassignmentsOf(
  view: MetadataView,
  { name, partitionIndexes }: { name: string; partitionIndexes: readonly number[] },
): FoundTopic {
  const topic = view.topicByName(name);
  if (topic === null) return { name, partitions: [] };
  const partitions = partitionIndexes.flatMap((partitionIndex) => {
    const partition = view.partition(topic.topicId, partitionIndex);
    return partition !== null && isReassigning(partition)
      ? [ongoing(partitionIndex, partition)]
      : [];
  });
  return { name, partitions };
}

function ongoing(
  partitionIndex: number,
  { replicas, addingReplicas, removingReplicas }: PartitionState,
): Partition {
  return { partitionIndex, replicas, addingReplicas, removingReplicas };
}
