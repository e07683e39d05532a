/**
 * Only one operation runs at a time, but a second decommission need not wait: it adds its brokers
 * to the running one. Options that the new request omits keep their values.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { isExtendable, type OperationState } from "../model/operation-state.ts";
import { brokersText } from "../partitions/obstacles.ts";
import type { Goal, Scope } from "../planning/plan.ts";
import { without } from "./move-steps.ts";

type Decommission = Extract<Goal, { kind: "decommission" }>;

interface Limits {
  readonly rateBytesPerSecond?: number | undefined;
  readonly maxMovesPerBroker?: number | undefined;
}

/**
 * Combines a new goal with the running decommission's goal. Returns `goal` itself if no
 * decommission is running or paused. Error code: INVALID_REQUEST.
 */
export function extendedGoal(
  last: OperationState | null,
  goal: Decommission,
): Decommission | Refusal {
  if (!isExtendable(last) || goal.brokerIds.length === 0) return goal;
  const brokerIds = [...last.brokerIds, ...without(goal.brokerIds, last.brokerIds)];
  const hasTopics = Boolean(goal.topics?.length || goal.excludeTopics?.length);
  const unnamedIds = without(last.brokerIds, goal.brokerIds);
  // A new list of topics would also limit the first decommission, whose command would then report
  // success although its brokers still have replicas.
  if (hasTopics && unnamedIds.length > 0 && topicsKey(goal) !== topicsKey(last)) {
    const message = `These topic filters would also apply to the running decommission of ${brokersText(unnamedIds)}. Omit them, or name all brokers.`;
    return new Refusal(ErrorCode.INVALID_REQUEST, message);
  }
  return {
    ...goal,
    ...(!hasTopics && { topics: last.topics, excludeTopics: last.excludeTopics }),
    ...(!goal.toBrokerIds?.length && { toBrokerIds: without(last.toBrokerIds, brokerIds) }),
    brokerIds,
  };
}

function topicsKey({ topics = [], excludeTopics = [] }: Scope): string {
  return JSON.stringify([topics.toSorted(), excludeTopics.toSorted()]);
}

/**
 * The state that an extended operation keeps. Its goal, destinations and accepted risks come from
 * the new request.
 */
export function inheritedState(last: OperationState, limits: Limits): Partial<OperationState> {
  const { operationId, startedMs, state, pauseReason, epoch } = last;
  const { finishedMoves, moves, throttledTopics, throttledBrokers } = last;
  return {
    operationId,
    startedMs,
    state,
    pauseReason,
    epoch,
    finishedMoves,
    moves,
    throttledTopics,
    throttledBrokers,
    rateBytesPerSecond: limits.rateBytesPerSecond ?? last.rateBytesPerSecond,
    maxMovesPerBroker: limits.maxMovesPerBroker ?? last.maxMovesPerBroker,
  };
}
