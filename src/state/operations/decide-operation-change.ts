/**
 * Decides an operator's requests to start, pause, resume or cancel an operation, to change its
 * rate, or to recommission brokers. An operation is a long task that moves replicas, such as a
 * rebalance (docs/internals/operations.md). These decisions only change its stored state, and
 * `decide-operation-progress.ts` does the moving.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import { type Uuid, ZERO_UUID } from "../../base/uuid.ts";
import { clipMessage, type Decision, responseOnly } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import {
  isExtendable,
  isInProgress,
  type OperationState,
  operationRecord,
  type Target,
} from "../model/operation-state.ts";
import { COMMANDS } from "../model/operator-commands.ts";
import type { PolicyGuard } from "../model/topic-policy.ts";
import { brokersText } from "../partitions/obstacles.ts";
import { checkGoal, namingPartition } from "../planning/check-goal.ts";
import { GoalRules } from "../planning/goal-rules.ts";
import { RISKS, type RiskName, type Scope } from "../planning/plan.ts";
import { riskRefusal } from "../planning/risks.ts";
import {
  checkingAssignments,
  findingTargetRisks,
  pageCount,
  targetRecords,
} from "./assignments.ts";
import { inheritedState } from "./extension.ts";
import { checkingGoalFactors } from "./goal-factors.ts";
import { MAX_ACTIVE_MOVES, without } from "./move-steps.ts";
import { APACHE_ADVICE, type Assignment, type OperationGoal } from "./operation.ts";
import { type OperationStatus, statusOf } from "./operation-status.ts";

export const DEFAULT_RATE_BYTES_PER_SECOND = 50 * 2 ** 20;
export const DEFAULT_MOVES_PER_BROKER = 5;

interface Start {
  readonly what: "start";
  /** Chosen by the caller, so that a retry does not start a second operation. */
  readonly operationId: Uuid;
  /**
   * If a decommission starts while another is running, this goal replaces the running goal. The
   * caller must therefore combine the two with `extendedGoal` first.
   */
  readonly goal: OperationGoal;
  /** A plan that was made in advance. If it is absent, the controller plans the moves itself. */
  readonly assignments?: readonly Assignment[] | undefined;
  /** True if another request with the same ID will continue the list. No move starts until then. */
  readonly hasMore?: boolean | undefined;
  readonly accept?: readonly RiskName[] | undefined;
  /** The replication throttle for each broker and direction, or 0 for none. */
  readonly rateBytesPerSecond?: number | undefined;
  /** The most copies that one broker sends at a time, and the most that it receives. */
  readonly maxMovesPerBroker?: number | undefined;
}

type Control =
  | { readonly what: "pause" | "resume" | "cancel" }
  | { readonly what: "rate"; readonly rateBytesPerSecond: number }
  | { readonly what: "recommission"; readonly brokerIds: readonly number[] };

export type OperationChange = Start | Control;

export interface OperationContext {
  readonly principal: string;
  /** The current time by the quorum's clock. */
  readonly timeMs: number;
  /** The Raft epoch of the active controller. */
  readonly epoch: number;
  /** If some voters are Apache controllers, a phrase that names them in errors. Otherwise null. */
  readonly mixedQuorum: string | null;
  readonly policies?: PolicyGuard | undefined;
  /** Whether a refusal may name a topic. */
  readonly mayDescribe: (topic: string) => boolean;
}

const NO_OPERATION = new Refusal(
  ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
  "No operation is in progress.",
);
const NONE_DECOMMISSIONED = new Refusal(
  ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
  "No broker has been decommissioned.",
);
const NOT_BLOCKED = { blockedCount: 0, blockers: [] } as const;

/**
 * Returns the operation's status after the change. Every change is safe to retry. Error codes:
 * INVALID_REQUEST, REASSIGNMENT_IN_PROGRESS, NO_REASSIGNMENT_IN_PROGRESS, POLICY_VIOLATION (mixed
 * quorum, a policy, or a risk that is not accepted), and those for an impossible goal.
 */
export function* decideOperationChange(
  change: OperationChange,
  view: MetadataView,
  context: OperationContext,
): Steps<Decision<OperationStatus | Refusal>> {
  const refusal = requestRefusal(change, context);
  if (refusal !== null) return responseOnly(refusal);
  if (change.what === "start") return yield* decideStart(change, view, context);
  const operation = view.operation();
  const missing = change.what === "recommission" ? NONE_DECOMMISSIONED : NO_OPERATION;
  const next = operation === null ? missing : changed(operation, change, context);
  if (next instanceof Refusal) return responseOnly(next);
  const records = next === operation ? [] : [operationRecord(next)];
  return { records, atomic: true, response: statusOf(next, view, context.timeMs) };
}

function requestRefusal(
  change: OperationChange,
  { mixedQuorum }: OperationContext,
): Refusal | null {
  if (mixedQuorum !== null && (change.what === "start" || change.what === "resume")) {
    const message = `${mixedQuorum}, which cannot continue an operation. ${APACHE_ADVICE}`;
    return new Refusal(ErrorCode.POLICY_VIOLATION, message);
  }
  const rate = "rateBytesPerSecond" in change ? (change.rateBytesPerSecond ?? 0) : 0;
  if (!Number.isSafeInteger(rate) || rate < 0) {
    const message = `Invalid rate ${rate}: use a whole number of bytes per second, or 0 for no throttle.`;
    return new Refusal(ErrorCode.INVALID_REQUEST, message);
  }
  const moves = change.what === "start" ? (change.maxMovesPerBroker ?? 1) : 1;
  if (Number.isInteger(moves) && moves >= 1 && moves <= MAX_ACTIVE_MOVES) return null;
  const message = `Invalid number of moves per broker ${moves}: use 1 to ${MAX_ACTIVE_MOVES}.`;
  return new Refusal(ErrorCode.INVALID_REQUEST, message);
}

function* decideStart(
  start: Start,
  view: MetadataView,
  context: OperationContext,
): Steps<Decision<OperationStatus | Refusal>> {
  const { goal, operationId } = start;
  const last = view.operation();
  // A request with a known ID either continues an incomplete list of assignments, or is a retry.
  if (last?.requestId === operationId && last.awaitsTargets && isInProgress(last)) {
    if (goal.kind === last.kind) return yield* decideTargets(start, last, 0, view, context);
    const message = `The operation with this id has the goal ${last.kind}.`;
    return responseOnly(new Refusal(ErrorCode.INVALID_REQUEST, message));
  }
  if (last?.operationId === operationId || last?.requestId === operationId)
    return responseOnly(statusOf(last, view, context.timeMs));
  const extended = goal.kind === "decommission" && isExtendable(last) ? last : null;
  if (extended === null && last !== null && isInProgress(last)) return responseOnly(busy(last));
  const risks = goal.kind === "assignments" ? [] : yield* checkGoal(view, goal);
  if (risks instanceof Refusal) return responseOnly(namingPartition(risks, context.mayDescribe));
  const refusal = riskRefusal(risks, start.accept ?? [], context.mayDescribe);
  if (refusal !== null) return responseOnly(refusal);
  const operation = {
    ...newOperation(start, view, context),
    ...(extended && inheritedState(extended, start)),
  };
  return yield* decideTargets(start, operation, extended?.targetPages ?? 0, view, context);
}

/**
 * Stores the operation, and appends the request's assignments to its stored list of targets
 * (`assignments.ts`). If that list replaces an older list, `oldPages` is the older list's length in
 * pages, so that leftover pages can be deleted.
 */
function* decideTargets(
  { goal, assignments, hasMore = false, accept = [] }: Start,
  before: OperationState,
  oldPages: number,
  view: MetadataView,
  { mayDescribe, timeMs, policies }: OperationContext,
): Steps<Decision<OperationStatus | Refusal>> {
  const isPlan = goal.kind !== "assignments";
  const list = isPlan ? assignments : goal.partitions;
  const storedPages = before.targetPages;
  const targets = yield* checkingAssignments(list ?? [], view, { isPlan, storedPages });
  if (targets instanceof Refusal) return responseOnly(targets);
  const violation = policies && (yield* checkingGoalFactors(before, list ?? [], view, policies));
  if (violation) return responseOnly(violation);
  // If a target contradicted the goal, the executor would add and remove a replica forever.
  const isOther = ({ topicId, replicas }: Target) =>
    topicId !== before.topicId || replicas.length !== before.replicationFactor;
  if (before.kind === "replication-factor" && targets.some(isOther)) {
    const message = `Each assignment must be for the topic of the goal, and have ${before.replicationFactor} replicas.`;
    return responseOnly(new Refusal(ErrorCode.INVALID_REQUEST, message));
  }
  const refusal = riskRefusal(yield* findingTargetRisks(targets, view), accept, mayDescribe);
  if (refusal !== null) return responseOnly(refusal);
  const targetPages = storedPages + (list === undefined ? 0 : pageCount(targets));
  const operation = { ...before, ...NOT_BLOCKED, targetPages, awaitsTargets: hasMore };
  const pages = targetRecords(targets, storedPages, Math.max(targetPages, oldPages));
  const response = statusOf(operation, view, timeMs);
  return { records: [...pages, operationRecord(operation)], atomic: true, response };
}

function busy({ kind, state, description }: OperationState): Refusal {
  // The description of a replication factor change names the topic, which the caller may not be
  // allowed to see.
  const name = kind === "replication-factor" ? "a change of a replication factor" : description;
  const cancel = `or cancel it with ${COMMANDS.cancelOperation}.`;
  const remedy =
    state === "paused"
      ? `Continue it with ${COMMANDS.resumeOperation}, ${cancel}`
      : `Wait for it to finish with ${COMMANDS.awaitOperation}${state === "running" ? `, ${cancel}` : "."}`;
  const message = `Another operation is ${state}: ${name}. ${remedy}`;
  return new Refusal(ErrorCode.REASSIGNMENT_IN_PROGRESS, message);
}

function newOperation(
  { operationId, goal, accept = [], rateBytesPerSecond, maxMovesPerBroker }: Start,
  view: MetadataView,
  { principal, timeMs, epoch }: OperationContext,
): OperationState {
  const brokerIds = goal.kind === "decommission" ? ascending(goal.brokerIds) : [];
  const destinations = goal.kind === "assignments" ? [] : new GoalRules(view, goal).destinations;
  const scope: Scope = goal.kind === "assignments" ? {} : goal;
  const hasFactor = goal.kind === "replication-factor";
  return {
    operationId,
    requestId: operationId,
    kind: goal.kind,
    description: clipMessage(descriptionOf(goal, view)),
    brokerIds,
    topicId: hasFactor ? goal.topicId : ZERO_UUID,
    replicationFactor: hasFactor ? goal.replicationFactor : 0,
    targetPages: 0,
    awaitsTargets: false,
    topics: scope.topics ?? [],
    excludeTopics: scope.excludeTopics ?? [],
    toBrokerIds: ascending(scope.toBrokerIds ?? []),
    acceptedRisks: RISKS.filter((risk) => accept.includes(risk)),
    principal: clipMessage(principal),
    startedMs: timeMs,
    endedMs: -1,
    state: "running",
    pauseReason: null,
    epoch,
    rateBytesPerSecond: rateBytesPerSecond ?? DEFAULT_RATE_BYTES_PER_SECOND,
    maxMovesPerBroker: maxMovesPerBroker ?? DEFAULT_MOVES_PER_BROKER,
    destinationIds: destinations.map(({ brokerId }) => brokerId),
    leavingBrokerIds: ascending([...view.leavingBrokerIds(), ...brokerIds]),
    finishedMoves: 0,
    waitingMoves: -1,
    moves: [],
    throttledTopics: [],
    throttledBrokers: [],
    ...NOT_BLOCKED,
  };
}

function descriptionOf(goal: OperationGoal, view: MetadataView): string {
  switch (goal.kind) {
    case "decommission":
      return `the decommission of ${brokersText(ascending(goal.brokerIds))}`;
    case "rebalance":
      return "the rebalance";
    case "repair":
      return "the repair of replicas on failed disks";
    case "replication-factor":
      return `the change of topic ${view.topicById(goal.topicId)?.name} to replication factor ${goal.replicationFactor}`;
    case "assignments":
      return "the reassignment of listed partitions";
  }
}

/** Returns `operation` itself if nothing changes. */
function changed(
  operation: OperationState,
  change: Control,
  { principal, epoch }: OperationContext,
): OperationState | Refusal {
  const { state } = operation;
  if (change.what === "recommission") return recommissioned(operation, change.brokerIds);
  const isCancelled = state === "cancelling" || state === "cancelled";
  if (change.what === "cancel" && isCancelled) return operation;
  if (!isInProgress(operation)) return NO_OPERATION;
  if (change.what === "rate")
    return { ...operation, rateBytesPerSecond: change.rateBytesPerSecond };
  if (isCancelled) {
    const message = `Cannot ${change.what} the operation: it is being cancelled. Wait for it to finish with ${COMMANDS.awaitOperation}, and start a new one.`;
    return new Refusal(ErrorCode.INVALID_REQUEST, message);
  }
  switch (change.what) {
    case "pause": {
      const pauseReason = `${clipMessage(principal)} has paused the operation.`;
      if (state === "paused") return operation;
      return { ...operation, ...NOT_BLOCKED, state: "paused", pauseReason };
    }
    case "resume":
      return { ...operation, state: "running", pauseReason: null, epoch };
    case "cancel": {
      const leavingBrokerIds = without(operation.leavingBrokerIds, operation.brokerIds);
      return {
        ...operation,
        ...NOT_BLOCKED,
        waitingMoves: 0,
        leavingBrokerIds,
        state: "cancelling",
        pauseReason: null,
      };
    }
  }
}

function recommissioned(
  operation: OperationState,
  brokerIds: readonly number[],
): OperationState | Refusal {
  const leavingBrokerIds = without(operation.leavingBrokerIds, brokerIds);
  if (leavingBrokerIds.length === operation.leavingBrokerIds.length) return operation;
  const draining = operation.brokerIds.find((id) => brokerIds.includes(id));
  if (draining === undefined || !isInProgress(operation)) return { ...operation, leavingBrokerIds };
  const message = `The decommission of broker ${draining} is in progress. Cancel it with ${COMMANDS.cancelOperation}.`;
  return new Refusal(ErrorCode.REASSIGNMENT_IN_PROGRESS, message);
}

function ascending(ids: readonly number[]): number[] {
  return [...new Set(ids)].sort((a, b) => a - b);
}
