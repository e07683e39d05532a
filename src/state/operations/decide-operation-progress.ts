/**
 * One batch of the executor: ends finished moves, starts selected ones, adapts the throttles and
 * stores the progress.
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
import {
  isSameList,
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
  /** Can come from an earlier state, so each move is checked again. Null starts nothing. */
  readonly selection: Selection | null;
}

interface Progress {
  readonly view: MetadataView;
  readonly rules: TopicRuleCache;
  readonly slots: CopySlots;
  readonly next: { -readonly [K in keyof OperationState]: OperationState[K] };
  readonly moves: ActiveMove[];
  /** At most one for each partition. */
  readonly changes: Map<string, NewRecord>;
}

interface Outcome {
  /** The selected moves whose last step starts. */
  readonly startedIndexes: readonly number[];
  readonly isRunning: boolean;
}

/** For an operation in progress. Has no records if nothing has changed. */
export function* decideOperationProgress(
  operation: OperationState,
  view: MetadataView,
  { timeMs, epoch, pauseReason, selection }: ProgressContext,
): Steps<Decision<Outcome>> {
  const moves: ActiveMove[] = [];
  const next = { ...operation, moves };
  const slots = new CopySlots(operation.maxMovesPerBroker);
  const rules = new TopicRuleCache(view);
  const progress: Progress = { view, rules, slots, next, moves, changes: new Map() };
  if (pauseReason !== null) pause(progress, pauseReason);
  if (next.state === "running") next.epoch = epoch;
  for (const move of operation.moves) {
    follow(progress, move);
    yield;
  }
  const isStarting = next.state === "running" && selection !== null;
  const started = isStarting ? yield* starting(progress, selection, timeMs) : [];
  const isOver = isStarting ? selection.isGoalReached : next.state === "cancelling";
  const { records: configs, ...throttles } = yield* decideThrottles(view, next);
  const isClean = moves.length === 0 && throttles.throttledTopics.length === 0;
  const cleanup = isOver && isClean ? end(progress, timeMs) : [];
  const record = operationRecord({ ...next, ...throttles });
  const isSame = isSameList(encodeRecord(record), encodeRecord(operationRecord(operation)));
  const records = [...configs, ...progress.changes.values(), ...cleanup];
  if (!isSame) records.push(record);
  const response = { startedIndexes: started, isRunning: next.state === "running" };
  return { records, atomic: true, response, cause: operationCause(operation) };
}

function pause({ next }: Progress, reason: string, blockers: readonly Blocker[] = []): void {
  if (next.state !== "running") return;
  next.state = "paused";
  next.pauseReason = reason;
  next.blockers = blockers;
  next.blockedCount = blockers.length;
}

/** Keeps a move that is still copying, and ends any other. */
function follow(progress: Progress, move: ActiveMove): void {
  const { view, next, moves, slots } = progress;
  const { topicId, partitionIndex } = move;
  const partition = view.partition(topicId, partitionIndex);
  if (partition === null) return;
  const state = progressOf(move, partition);
  if (state === "overridden") {
    // Only a blocker can name the topic, because readers without the permission must not see it.
    const reason = `Another client has changed the target ${move.to.join()} to ${finalReplicas(partition).join()}.`;
    pause(progress, OVERRIDDEN, [{ topicId, partitionIndex, reason }]);
  } else if (state === "finished") {
    if (!move.isLastStep) return;
    next.finishedMoves += 1;
    if (next.state === "running" && partition.leader !== NO_LEADER)
      change(progress, partition, { topicId, partitionIndex }, "preferred");
  } else if (isUnwanted(next, partition) && canRevert(partition)) {
    const original = {
      topicId,
      partitionIndex,
      replicas: move.from,
      addingReplicas: [],
      removingReplicas: [],
    };
    change(progress, partition, original, "online");
  } else {
    // An unclean election of the only new replica leaves its reassignment pending, and no change of
    // the ISR follows.
    if (isSameList(move.to, [partition.leader]))
      change(progress, partition, { topicId, partitionIndex }, "online");
    moves.push(move);
    slots.add(partition);
  }
}

/** The extension of a decommission can include the destination of a move. */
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

function* starting(progress: Progress, selection: Selection, startedMs: number): Steps<number[]> {
  const { view, next, moves, slots, changes } = progress;
  const directoryOf = (replica: number) => defaultDirectory(view, replica);
  const stepOf = acceptedSteps(view, next);
  const started: number[] = [];
  for (const [index, move] of selection.moves) {
    yield;
    const step = stepOf(move);
    if (step.kind !== "ready" || changes.has(partitionKey(move)) || !slots.take(step)) continue;
    const { partition, to, destination } = step;
    const position = { topicId: move.topicId, partitionIndex: move.partitionIndex };
    const target = { ...position, ...reassignmentTo(partition, to), directoryOf };
    const isLastStep = isSameList(to, move.to);
    if (isLastStep) started.push(index);
    change(progress, partition, target, destination === undefined ? "preferred" : "online");
    if (destination === undefined) next.finishedMoves += 1;
    else moves.push({ ...position, from: partition.replicas, to, isLastStep, startedMs });
  }
  next.waitingMoves = selection.waitingMoves - started.length;
  next.blockedCount = selection.blockedCount;
  next.blockers = selection.blockers;
  return started;
}

/** An operation causes no unclean election, whatever the config of the topic. */
function change(
  { rules, changes }: Progress,
  partition: PartitionState,
  target: PartitionTarget,
  mode: "preferred" | "online",
): void {
  const changeRules = { ...rules.changeRules(target.topicId, partition), mode };
  const record = partitionChange(partition, target, changeRules);
  if (record !== null) changes.set(partitionKey(target), record);
}

/** Returns the records that delete the stored targets. */
function end({ view, next }: Progress, timeMs: number): NewRecord[] {
  next.state = next.state === "cancelling" ? "cancelled" : "completed";
  next.endedMs = timeMs;
  next.leavingBrokerIds = next.leavingBrokerIds.filter((id) => view.broker(id) !== null);
  return targetRecords([], 0, next.targetPages);
}
