/** A decommission that starts during another one extends it. Options that the new request omits keep their values. */

import { isExtendable, type OperationState } from "../model/operation-state.ts";
import type { Goal } from "../planning/plan.ts";
import { without } from "./move-steps.ts";

type Decommission = Extract<Goal, { kind: "decommission" }>;

interface Limits {
  readonly rateBytesPerSecond?: number | undefined;
  readonly maxMovesPerBroker?: number | undefined;
}

/** The goal of both requests, for the plan and for the start. Returns `goal` itself if it extends nothing. */
export function extendedGoal(last: OperationState | null, goal: Decommission): Decommission {
  if (!isExtendable(last) || goal.brokerIds.length === 0) return goal;
  const brokerIds = [...last.brokerIds, ...without(goal.brokerIds, last.brokerIds)];
  const hasTopics = Boolean(goal.topics?.length || goal.excludeTopics?.length);
  return {
    ...goal,
    ...(!hasTopics && { topics: last.topics, excludeTopics: last.excludeTopics }),
    ...(!goal.toBrokerIds?.length && { toBrokerIds: without(last.toBrokerIds, brokerIds) }),
    brokerIds,
  };
}

/** What the operation keeps. Its goal, its destinations and its accepted risks are those of the new request. */
export function inheritedState(last: OperationState, limits: Limits): Partial<OperationState> {
  const { operationId, startedMs, state, pauseReason, epoch } = last;
  const { finishedMoves, moves, throttledTopics, throttledBrokers } = last;
  return {
    ...{ operationId, startedMs, state, pauseReason, epoch },
    ...{ finishedMoves, moves, throttledTopics, throttledBrokers },
    rateBytesPerSecond: limits.rateBytesPerSecond ?? last.rateBytesPerSecond,
    maxMovesPerBroker: limits.maxMovesPerBroker ?? last.maxMovesPerBroker,
  };
}
