/**
 * Applies policies to the goal of an operation. Its moves are not checked: they add replicas before
 * they remove others.
 */

import type { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import type { OperationState } from "../model/operation-state.ts";
import type { PolicyGuard } from "../model/topic-policy.ts";
import { finalReplicas } from "../planning/rack-spread.ts";
import type { Assignment } from "./operation.ts";

/**
 * For an operation, and the valid assignments that a request appends to its list. Error code:
 * POLICY_VIOLATION.
 */
export function* checkingGoalFactors(
  operation: OperationState,
  list: readonly Assignment[],
  view: MetadataView,
  policies: PolicyGuard,
): Steps<Refusal | null> {
  for (const { topic, partition, factor } of targetFactors(operation, list, view)) {
    yield;
    const before = partition === null ? factor : finalReplicas(partition).length;
    const refusal = yield* policies.checkingFactor(topic, before, factor);
    if (refusal !== null) return refusal;
  }
  return null;
}

/** The other goals keep the replication factor of every partition. */
function* targetFactors(
  { kind, topicId, replicationFactor, targetPages }: OperationState,
  list: readonly Assignment[],
  view: MetadataView,
) {
  // A list does not replace this check: the executor also lowers the factor of partitions that the
  // list lacks.
  if (kind === "replication-factor" && targetPages === 0) {
    const topic = view.topicById(topicId)?.name ?? "";
    for (const { partition } of view.partitions(topicId))
      yield { topic, partition, factor: replicationFactor };
  }
  if (kind !== "assignments" && kind !== "replication-factor") return;
  for (const { topic, partitionIndex, replicas } of list) {
    const found = view.topicByName(topic);
    const partition = found && view.partition(found.topicId, partitionIndex);
    yield { topic, partition, factor: replicas.length };
  }
}
