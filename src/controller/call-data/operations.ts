/** Plans and operations that move replicas, as the gateway and the controller exchange them. */

import * as v from "valibot";
import { isUuid } from "../../base/uuid.ts";
import {
  flag,
  int32,
  integer,
  listOf,
  natural,
  shortText,
  withKind,
  withWhat,
} from "../../limits/call-input.ts";
import type { OperationStatus } from "../../state/operations/operation-status.ts";
import { type Move, type Plan, RISKS, type Risk } from "../../state/planning/plan.ts";

/**
 * Limits the topics that an operation can name, because every OperationRecord repeats the names.
 */
export const MAX_SCOPE_TOPICS = 100;
const TOPIC_NAMES = v.pipe(
  listOf(v.pipe(v.string(), v.maxLength(249))),
  v.maxLength(MAX_SCOPE_TOPICS),
);
const DESTINATIONS = { toBrokerIds: v.optional(listOf(int32)) };
const SCOPE = {
  topics: v.optional(TOPIC_NAMES),
  excludeTopics: v.optional(TOPIC_NAMES),
  ...DESTINATIONS,
};

/** A goal of the planner, with the name of a topic in place of its id. */
export const PLAN_GOAL = v.variant("kind", [
  withKind("decommission", { brokerIds: listOf(int32), ...SCOPE }),
  withKind("rebalance", SCOPE),
  withKind("repair", SCOPE),
  withKind("replication-factor", {
    topic: shortText,
    replicationFactor: integer(1, 2 ** 15 - 1),
    ...DESTINATIONS,
  }),
]);
export type PlanGoal = v.InferOutput<typeof PLAN_GOAL>;

const ASSIGNMENT = v.object({ topic: shortText, partitionIndex: int32, replicas: listOf(int32) });
const REQUESTED_GOAL = v.variant("kind", [
  ...PLAN_GOAL.options,
  withKind("assignments", { partitions: listOf(ASSIGNMENT) }),
]);
export type RequestedGoal = v.InferOutput<typeof REQUESTED_GOAL>;

/** An `OperationChange` with the name of a topic in place of its id. */
export const REQUESTED_CHANGE = v.variant("what", [
  withWhat("start", {
    operationId: v.pipe(v.string(), v.check(isUuid)),
    goal: REQUESTED_GOAL,
    assignments: v.optional(listOf(ASSIGNMENT)),
    hasMore: flag,
    accept: v.optional(listOf(v.picklist(RISKS))),
    rateBytesPerSecond: v.optional(natural),
    maxMovesPerBroker: v.optional(int32),
    validateOnly: flag,
  }),
  v.object({ what: v.picklist(["pause", "resume", "cancel"]) }),
  withWhat("rate", { rateBytesPerSecond: natural }),
  withWhat("recommission", { brokerIds: listOf(int32) }),
]);
export type RequestedChange = v.InferOutput<typeof REQUESTED_CHANGE>;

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
export interface PlanSummary extends Omit<Plan, "moveAt" | "blocked" | "skipped" | "risks"> {
  readonly skipped: readonly VisiblePartition[];
  readonly risks: readonly (Omit<Risk, "partitions"> & {
    readonly partitions: readonly VisiblePartition[];
  })[];
  readonly blockers: readonly Blocker[];
}

/** An operation without the names of topics that the caller may not describe. */
export interface VisibleOperation extends Omit<OperationStatus, "moves"> {
  readonly moves: readonly (Omit<OperationStatus["moves"][number], keyof VisiblePartition> &
    VisiblePartition)[];
}

/**
 * Whether a move has a known obstacle, or a running operation cannot start any of its remaining
 * moves.
 */
export function isStalled({ state, moves, blockedCount }: VisibleOperation): boolean {
  if (moves.length === 0) return state === "running" && blockedCount > 0;
  return moves.some(({ stallReason }) => stallReason !== null);
}
