/**
 * Advances the operation in progress by one batch. `OperationExecutor` calls this when the metadata
 * has changed, with the moves that `MoveQueue` has selected. The batch ends finished moves, starts
 * new ones, adjusts the throttles and stores the progress, all atomically.
 */

import type { Steps } from "../../base/steps.ts";
import { encodeRecord, type NewRecord } from "../../protocol/metadata-record.ts";
import type { Decision } from "../model/decision.ts";
import { type MetadataView, NO_LEADER, type PartitionState } from "../model/metadata-view.ts";
import {
  type ActiveMove,
  type Blocker,
  type OperationState,
  operationRecord,
} from "../model/operation-state.ts";
import { decideHolds } from "../partitions/min-isr-hold.ts";
import {
  isSameList,
  type PartitionChange,
  type PartitionTarget,
  partitionChange,
} from "../partitions/partition-change.ts";
import { reassignmentTo } from "../partitions/partition-reassignment.ts";
import { defaultDirectory } from "../partitions/replica-assignment.ts";
import { TopicRuleCache } from "../partitions/topic-rules.ts";
import { finalReplicas } from "../planning/rack-spread.ts";
import { targetRecords } from "./assignments.ts";
import { acceptedSteps } from "./move-order.ts";
import type { Selection } from "./move-queue.ts";
import { CopySlots, partitionKey, progressOf } from "./move-steps.ts";
import { operationCause } from "./operation.ts";
import { decideThrottles } from "./throttles.ts";

const OVERRIDDEN = "Another client has cancelled or replaced a reassignment of the operation.";

interface ProgressContext {
  readonly timeMs: number;
  readonly epoch: number;
  /** Why a running operation has to pause; null if it may continue. */
  readonly pauseReason: string | null;
  /** The moves to start, if any. They may be from an older state, so each is checked again. */
  readonly selection: Selection | null;
  /** False in a mixed quorum, which has no holds of min.insync.replicas. */
  readonly mayHold: boolean;
}

/** The batch while it is being decided. */
interface Draft {
  readonly view: MetadataView;
  readonly rules: TopicRuleCache;
  readonly slots: CopySlots;
  /** The operation after this batch. */
  readonly next: { -readonly [K in keyof OperationState]: OperationState[K] };
  /** The moves that are still copying after this batch. This is the same array as `next.moves`. */
  readonly moves: ActiveMove[];
  /** The partition records, keyed by `partitionKey` so that no partition is changed twice. */
  readonly changes: Map<string, PartitionChange>;
}

interface Outcome {
  /** The selected moves whose last step starts. */
  readonly startedIndexes: readonly number[];
  readonly isRunning: boolean;
}

/** The operation must be in progress. The decision has no records if nothing has changed. */
export function* decideOperationProgress(
  operation: OperationState,
  view: MetadataView,
  { timeMs, epoch, pauseReason, selection, mayHold }: ProgressContext,
): Steps<Decision<Outcome>> {
  const draft = newDraft(operation, view);
  const { next } = draft;
  if (pauseReason !== null) pause(draft, pauseReason);
  if (next.state === "running") next.epoch = epoch;
  for (const move of operation.moves) {
    updateMove(draft, move);
    yield;
  }

  const mayStartMoves = next.state === "running" && selection !== null;
  const startedIndexes = mayStartMoves ? yield* startingMoves(draft, selection, timeMs) : [];
  const { records: throttleRecords, ...throttles } = yield* decideThrottles(view, next);
  const needsNoMoreMoves = mayStartMoves ? selection.isGoalReached : next.state === "cancelling";
  const hasCleanedUp = next.moves.length === 0 && throttles.throttledTopics.length === 0;
  const isEnding = needsNoMoreMoves && hasCleanedUp;
  // End the holds here too, so that nobody sees a finished operation with a hold.
  const ended = operation.moves.filter((move) => !next.moves.includes(move));
  const endedIds = ended.map(({ topicId }) => topicId);
  const holds = mayHold ? yield* decideHolds(view, draft.changes.values(), endedIds) : [];
  const records = [...throttleRecords, ...holds, ...draft.changes.values()];
  if (isEnding) records.push(...endOperation(draft, timeMs));

  const record = operationRecord({ ...next, ...throttles });
  const isUnchanged = isSameList(encodeRecord(record), encodeRecord(operationRecord(operation)));
  if (!isUnchanged) records.push(record);
  const response = { startedIndexes, isRunning: next.state === "running" };
  return { records, atomic: true, response, cause: operationCause(operation) };
}

/** A draft without moves. `updateMove` adds those that continue. */
function newDraft(operation: OperationState, view: MetadataView): Draft {
  const moves: ActiveMove[] = [];
  return {
    view,
    rules: new TopicRuleCache(view),
    slots: new CopySlots(operation.maxMovesPerBroker),
    next: { ...operation, moves },
    moves,
    changes: new Map(),
  };
}

function pause({ next }: Draft, reason: string, blockers: readonly Blocker[] = []): void {
  if (next.state !== "running") return;
  next.state = "paused";
  next.pauseReason = reason;
  next.blockers = blockers;
  next.blockedCount = blockers.length;
}

/** Keeps a move that is still copying, and ends any other. */
function updateMove(draft: Draft, move: ActiveMove): void {
  const partition = draft.view.partition(move.topicId, move.partitionIndex);
  if (partition === null) return;
  const state = progressOf(move, partition);
  if (state === "overridden") pauseForOverride(draft, move, partition);
  else if (state === "finished") finishMove(draft, move, partition);
  else if (isUnwanted(draft.next, partition) && canRevert(partition))
    revertMove(draft, move, partition);
  else keepMove(draft, move, partition);
}

function pauseForOverride(draft: Draft, move: ActiveMove, partition: PartitionState): void {
  const { topicId, partitionIndex, to } = move;
  // Put the partition in a blocker, not in the text, so that it can be hidden from readers who may
  // not see the topic.
  const reason = `Another client has changed the target replicas from ${to.join()} to ${finalReplicas(partition).join()}.`;
  pause(draft, OVERRIDDEN, [{ topicId, partitionIndex, reason }]);
}

/** After the last step of a move, counts it and elects the preferred leader. */
function finishMove(draft: Draft, move: ActiveMove, partition: PartitionState): void {
  const { topicId, partitionIndex, isLastStep } = move;
  if (!isLastStep) return;
  draft.next.finishedMoves += 1;
  if (draft.next.state === "running" && partition.leader !== NO_LEADER)
    changePartition(draft, partition, { topicId, partitionIndex }, "preferred");
}

function revertMove(draft: Draft, move: ActiveMove, partition: PartitionState): void {
  const { topicId, partitionIndex, from } = move;
  const original = { replicas: from, addingReplicas: [], removingReplicas: [] };
  changePartition(draft, partition, { topicId, partitionIndex, ...original }, "online");
}

function keepMove(draft: Draft, move: ActiveMove, partition: PartitionState): void {
  const { topicId, partitionIndex, to } = move;
  // Normally the next ISR change completes a reassignment. But if an unclean election has chosen
  // the only target replica, there will be no such change, so we complete it here.
  if (isSameList(to, [partition.leader]))
    changePartition(draft, partition, { topicId, partitionIndex }, "online");
  draft.moves.push(move);
  draft.slots.add(partition);
}

/**
 * A move is unwanted after a cancellation, or if its destination has since been added to the
 * brokers that the operation empties.
 */
function isUnwanted(
  { state, brokerIds }: OperationState,
  { addingReplicas }: PartitionState,
): boolean {
  if (state === "running") return addingReplicas.some((id) => brokerIds.includes(id));
  return state === "cancelling";
}

/**
 * Reverting a move deletes the new replica. That is unsafe if an unclean election has chosen it,
 * and also while the partition has no leader: if the old replicas are lost, the incomplete copy is
 * the only one.
 */
export function canRevert(partition: PartitionState): boolean {
  const { leader, addingReplicas, isr, elr, lastKnownElr } = partition;
  if (leader === NO_LEADER) return false;
  return ![...isr, ...elr, ...lastKnownElr].some((id) => addingReplicas.includes(id));
}

/** Starts the next step of each selected move that is still ready. Returns `startedIndexes`. */
function* startingMoves(draft: Draft, selection: Selection, startedMs: number): Steps<number[]> {
  const { view, next, moves, slots, changes } = draft;
  const directoryOf = (replica: number) => defaultDirectory(view, replica);
  const nextStep = acceptedSteps(view, next);
  const started: number[] = [];
  for (const [index, move] of selection.moves) {
    yield;
    const step = nextStep(move);
    if (step.kind !== "ready" || changes.has(partitionKey(move)) || !slots.take(step)) continue;
    const { partition, to, destination } = step;
    const position = { topicId: move.topicId, partitionIndex: move.partitionIndex };
    const target = { ...position, ...reassignmentTo(partition, to), directoryOf };
    const isLastStep = isSameList(to, move.to);
    if (isLastStep) started.push(index);
    const needsCopy = destination !== undefined;
    changePartition(draft, partition, target, needsCopy ? "online" : "preferred");
    if (needsCopy) moves.push({ ...position, from: partition.replicas, to, isLastStep, startedMs });
    else next.finishedMoves += 1;
  }
  next.waitingMoves = selection.waitingMoves - started.length;
  next.blockedCount = selection.blockedCount;
  next.blockers = selection.blockers;
  return started;
}

/** Adds a partition's record. It never elects uncleanly, even if the topic's config allows that. */
function changePartition(
  { rules, changes }: Draft,
  partition: PartitionState,
  target: PartitionTarget,
  mode: "preferred" | "online",
): void {
  const changeRules = { ...rules.changeRules(target.topicId, partition), mode };
  const record = partitionChange(partition, target, changeRules);
  if (record !== null) changes.set(partitionKey(target), record);
}

/** Marks the operation as ended, and returns the records that delete its stored targets. */
function endOperation({ view, next }: Draft, timeMs: number): NewRecord[] {
  next.state = next.state === "cancelling" ? "cancelled" : "completed";
  next.endedMs = timeMs;
  next.leavingBrokerIds = next.leavingBrokerIds.filter((id) => view.broker(id) !== null);
  return targetRecords([], 0, next.targetPages);
}
