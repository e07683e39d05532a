/** Applies policies to the goal of an operation. Its moves are not checked: they add replicas before they remove others. */

import type { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import type { PolicyGuard } from "../model/topic-policy.ts";
import { finalReplicas } from "../planning/rack-spread.ts";
import type { Assignment, OperationGoal } from "./operation.ts";

/** For a valid goal, and its list of moves if the request has one. Error code: POLICY_VIOLATION. */
export function* checkingGoalFactors(
  goal: OperationGoal,
  list: readonly Assignment[] | undefined,
  view: MetadataView,
  policies: PolicyGuard,
): Steps<Refusal | null> {
  for (const { topic, partition, factor } of targetFactors(goal, list, view)) {
    yield;
    const before = partition === null ? factor : finalReplicas(partition).length;
    const refusal = yield* policies.checkingFactor(topic, before, factor);
    if (refusal !== null) return refusal;
  }
  return null;
}

/** The other goals keep the replication factor of every partition. After a list, an operation still removes replicas for its goal. */
function* targetFactors(
  goal: OperationGoal,
  list: readonly Assignment[] | undefined,
  view: MetadataView,
) {
  if (goal.kind === "replication-factor") {
    const topic = view.topicById(goal.topicId)?.name ?? "";
    for (const { partition } of view.partitions(goal.topicId))
      yield { topic, partition, factor: goal.replicationFactor };
  }
  if (goal.kind === "assignments" || goal.kind === "replication-factor") {
    for (const { topic, partitionIndex, replicas } of list ?? []) {
      const partition = view.partition(view.topicByName(topic)?.topicId ?? "", partitionIndex);
      yield { topic, partition, factor: replicas.length };
    }
  }
}
