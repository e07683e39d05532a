/** Plans and operations that move replicas, as the gateway and the controller exchange them. */

import type { OperationChange } from "../../state/operations/decide-operation-change.ts";
import type { OperationGoal } from "../../state/operations/operation.ts";
import type { OperationStatus } from "../../state/operations/operation-status.ts";
import type { Goal, Move, Plan } from "../../state/planning/plan.ts";

interface FactorGoal {
  readonly kind: "replication-factor";
  readonly topic: string;
  readonly replicationFactor: number;
}

/** A goal of the planner, with the name of a topic in place of its id. */
export type PlanGoal = Exclude<Goal, { kind: "replication-factor" }> | FactorGoal;

export type RequestedGoal = PlanGoal | Extract<OperationGoal, { kind: "assignments" }>;

export type RequestedChange =
  | Exclude<OperationChange, { what: "start" }>
  | (Omit<Extract<OperationChange, { what: "start" }>, "goal"> & {
      readonly goal: RequestedGoal;
      readonly validateOnly?: boolean;
    });

/** Both fields are null if the caller may not describe the topic. */
export interface VisiblePartition {
  readonly topic: string | null;
  readonly partitionIndex: number | null;
}

export interface Blocker extends VisiblePartition {
  readonly reason: string;
}

export interface PlannedMove extends Omit<Move, "topicId"> {
  readonly topic: string;
}

/** The numbers cover all topics, also those that the caller may not describe. */
export interface PlanSummary extends Omit<Plan, "moveAt" | "blocked"> {
  readonly blockers: readonly Blocker[];
}

/** An operation without the names of topics that the caller may not describe. */
export interface VisibleOperation extends Omit<OperationStatus, "moves"> {
  readonly moves: readonly (Omit<OperationStatus["moves"][number], keyof VisiblePartition> &
    VisiblePartition)[];
}

/** Whether a move makes no progress, or a running operation cannot start any of its remaining moves. */
export function isStalled({ state, moves, blockedCount }: VisibleOperation): boolean {
  if (moves.length === 0) return state === "running" && blockedCount > 0;
  return moves.some(({ stallReason }) => stallReason !== null);
}
