/** Describes the operation for operators: its progress, its active moves, and what keeps it from ending. */

import type { MetadataView, PartitionState } from "../model/metadata-view.ts";
import { NO_LEADER } from "../model/metadata-view.ts";
import type { ActiveMove, OperationState } from "../model/operation-state.ts";
import { isDirectoryOnline } from "../partitions/leader-election.ts";
import { configuredMinIsr } from "../partitions/min-isr.ts";
import { LEADERLESS } from "../planning/plan.ts";
import { canRevert } from "./decide-operation-progress.ts";
import { absenceReason, progressOf } from "./move-steps.ts";

/** The controller sees no offsets of replicas, so only its age tells that a copy between healthy brokers may be stuck. */
const SLOW_MOVE_MINUTES = 10;

export interface MoveStatus extends Pick<ActiveMove, "partitionIndex" | "from" | "to"> {
  readonly topic: string;
  readonly ageMs: number;
  /** Why the move needs attention, without the name of the topic; null if it does not. */
  readonly stallReason: string | null;
}

/** The topic and the index are null if the reason concerns the whole operation. */
export interface BlockerStatus {
  readonly topic: string | null;
  readonly partitionIndex: number | null;
  readonly reason: string;
}

type Stored =
  | "operationId"
  | "kind"
  | "brokerIds"
  | "toBrokerIds"
  | "acceptedRisks"
  | "state"
  | "pauseReason"
  | "principal"
  | "startedMs"
  | "rateBytesPerSecond"
  | "maxMovesPerBroker"
  | "finishedMoves"
  | "blockedCount"
  | "leavingBrokerIds";

export interface OperationStatus extends Pick<OperationState, Stored> {
  /** Both are null unless the operation changes a replication factor; the topic also after its deletion. */
  readonly topic: string | null;
  readonly replicationFactor: number | null;
  /** Whether the scope leaves out topics. A decommission then does not empty its brokers. */
  readonly isLimitedToTopics: boolean;
  readonly endedMs: number | null;
  /** Includes active and blocked moves; null before the first plan. */
  readonly remainingMoves: number | null;
  readonly moves: readonly MoveStatus[];
  readonly blockers: readonly BlockerStatus[];
}

/** The operation in progress, or else the last one; null if the cluster never had one. */
export function describeOperation(view: MetadataView, timeMs: number): OperationStatus | null {
  const operation = view.operation();
  return operation && statusOf(operation, view, timeMs);
}

export function statusOf(
  operation: OperationState,
  view: MetadataView,
  timeMs: number,
): OperationStatus {
  const { kind, endedMs, waitingMoves, moves } = operation;
  const hasFactor = kind === "replication-factor";
  const lastSteps = moves.filter(({ isLastStep }) => isLastStep).length;
  return {
    operationId: operation.operationId,
    kind,
    brokerIds: operation.brokerIds,
    toBrokerIds: operation.toBrokerIds,
    isLimitedToTopics: operation.topics.length + operation.excludeTopics.length > 0,
    acceptedRisks: operation.acceptedRisks,
    topic: hasFactor ? (view.topicById(operation.topicId)?.name ?? null) : null,
    replicationFactor: hasFactor ? operation.replicationFactor : null,
    state: operation.state,
    pauseReason: operation.pauseReason,
    principal: operation.principal,
    startedMs: operation.startedMs,
    endedMs: endedMs < 0 ? null : endedMs,
    rateBytesPerSecond: operation.rateBytesPerSecond,
    maxMovesPerBroker: operation.maxMovesPerBroker,
    finishedMoves: operation.finishedMoves,
    remainingMoves: waitingMoves < 0 ? null : Math.max(waitingMoves + lastSteps, moves.length),
    moves: moves.flatMap((move) => moveStatus(move, view, timeMs) ?? []),
    blockedCount: operation.blockedCount,
    blockers: operation.blockers.flatMap<BlockerStatus>(({ topicId, partitionIndex, reason }) => {
      if (partitionIndex < 0) return { topic: null, partitionIndex: null, reason };
      const topic = view.topicById(topicId)?.name;
      return topic === undefined ? [] : { topic, partitionIndex, reason };
    }),
    leavingBrokerIds: operation.leavingBrokerIds,
  };
}

function moveStatus(move: ActiveMove, view: MetadataView, timeMs: number): MoveStatus | null {
  const { topicId, partitionIndex, from, to } = move;
  const topic = view.topicById(topicId)?.name;
  const partition = view.partition(topicId, partitionIndex);
  if (topic === undefined || partition === null) return null;
  const ageMs = Math.max(Math.round(timeMs - move.startedMs), 0);
  const isCopying = progressOf(move, partition) === "copying";
  const stallReason = isCopying ? stallReasonOf(move, partition, view, ageMs) : null;
  return { topic, partitionIndex, from, to, ageMs, stallReason };
}

function stallReasonOf(
  { topicId, from }: ActiveMove,
  partition: PartitionState,
  view: MetadataView,
  ageMs: number,
): string | null {
  const [id = -1] = partition.addingReplicas;
  if (partition.leader === NO_LEADER) return LEADERLESS;
  const absence = absenceReason(view, id);
  if (absence !== null) return absence;
  if (!isDirectoryOnline(view, partition, id))
    return `The new replica is in a failed log directory of broker ${id}. Repair and restart the broker, or cancel the operation.`;
  if (!canRevert(partition))
    return `An unclean election has chosen the new replica on broker ${id}. The move ends when another replica is in sync.`;
  if (from.length < configuredMinIsr(view, topicId))
    return `Producers with acks=all are refused until broker ${id} has caught up, because the partition had fewer replicas than min.insync.replicas. Lower that config, or raise the rate.`;
  if (ageMs < SLOW_MOVE_MINUTES * 60_000) return null;
  return `Broker ${id} has not caught up within ${SLOW_MOVE_MINUTES} minutes. The partition is large, or producers write faster than it is copied. Raise the rate.`;
}
