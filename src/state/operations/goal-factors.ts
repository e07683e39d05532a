/**
 * Checks the replication factors that an operation aims for against the topic policies. We do not
 * check the individual moves, because a move adds a new replica before it removes the old one.
 */

import type { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import type { OperationState } from "../model/operation-state.ts";
import type { PolicyGuard } from "../model/topic-policy.ts";
import { finalReplicas } from "../planning/rack-spread.ts";
import type { Assignment } from "./operation.ts";

/** Checks the goal, and the valid assignments in `list`. Error code: POLICY_VIOLATION. */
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

/** Yields each partition whose replication factor may change, with its new factor. */
function* targetFactors(
  { kind, topicId, replicationFactor, targetPages }: OperationState,
  list: readonly Assignment[],
  view: MetadataView,
) {
  // Check the whole topic even if there is a list, because the executor also lowers the factor of
  // partitions that are not listed.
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
