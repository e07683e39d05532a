/** The goals that an operation can have, and the causes that we record for its batches. */

import type { BatchCause } from "../../protocol/batch-cause.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import type { OperationState } from "../model/operation-state.ts";
import { OPTIONS } from "../model/operator-commands.ts";
import type { Goal } from "../planning/plan.ts";

/** An entry of the JSON file of `kafka-reassign-partitions.sh`. */
export interface Assignment {
  readonly topic: string;
  readonly partitionIndex: number;
  readonly replicas: readonly number[];
}

export type OperationGoal =
  Goal | { readonly kind: "assignments"; readonly partitions: readonly Assignment[] };

/** The remedy where Quorate can plan an operation, but cannot execute it. */
export const APACHE_ADVICE = `Save the plan with ${OPTIONS.savePlan}, and execute it with kafka-reassign-partitions.sh.`;

export function operationCause({ description, principal }: OperationState): BatchCause {
  return { reason: "operation", operation: description, principal };
}

/**
 * If the records complete reassignments that all belong to the operation, returns that as their
 * batch's cause.
 */
export function completionCause(
  view: MetadataView,
  records: readonly NewRecord[],
): BatchCause | undefined {
  const ended = records.flatMap(({ type, data }) =>
    type === "partitionChange" && (data.addingReplicas ?? data.removingReplicas) ? data : [],
  );
  const operation = ended.length === 0 ? null : view.operation();
  if (operation === null) return undefined;
  const isOwn = ended.every(({ topicId, partitionId }) =>
    operation.moves.some((move) => move.topicId === topicId && move.partitionIndex === partitionId),
  );
  return isOwn ? { reason: "move-completed", operation: operation.description } : undefined;
}
