/**
 * Describes the operation for operators: its progress, its active moves, and what keeps it from
 * ending.
 */

import type { MetadataView, PartitionState } from "../model/metadata-view.ts";
import { NO_LEADER } from "../model/metadata-view.ts";
import type { ActiveMove, OperationState } from "../model/operation-state.ts";
import { COMMANDS } from "../model/operator-commands.ts";
import { configuredMinIsr } from "../partitions/min-isr.ts";
import { leaderlessReason, offlineReason } from "../partitions/obstacles.ts";
import { canRevert } from "./decide-operation-progress.ts";
import { destinationRemedy, progressOf } from "./move-steps.ts";

/**
 * After this long, a move gets advice. The controller cannot see replicas' offsets, so it cannot
 * tell a large copy from one that will never catch up.
 */
const SLOW_MOVE_MINUTES = 10;

/**
 * A broker deletes an incomplete copy only when it learns of the cancellation. With a full disk it
 * never gets that far, so the operator has to help.
 */
const FULL_DISK =
  "If the copy has filled the disk, wait until the operation is cancelled, delete the folder <topic>-<partition> from the log directory of that broker, and then restart it.";

export interface MoveStatus extends Pick<ActiveMove, "partitionIndex" | "from" | "to"> {
  readonly topic: string;
  readonly ageMs: number;
  /** What is known to be holding up the move, or null. It never names the topic. */
  readonly stallReason: string | null;
  /** Advice for a move that is taking long for no known reason, or null. */
  readonly slowReason: string | null;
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
  /**
   * This and `replicationFactor` are set only if the operation changes a replication factor. The
   * topic is also null once it has been deleted.
   */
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
  const stallReason = isCopying ? stallReasonOf(move, partition, view) : null;
  const isSlow = isCopying && stallReason === null && ageMs >= SLOW_MOVE_MINUTES * 60_000;
  const slowReason = isSlow ? slowReasonOf(partition, view) : null;
  return { topic, partitionIndex, from, to, ageMs, stallReason, slowReason };
}

function stallReasonOf(
  { topicId, from }: ActiveMove,
  partition: PartitionState,
  view: MetadataView,
): string | null {
  const [id = -1] = partition.addingReplicas;
  if (partition.leader === NO_LEADER) return leaderlessReason(view, partition);
  const offline = offlineReason(view, partition, id);
  // This replica may hold the only data, so do not advise deleting it (`FULL_DISK`).
  if (!canRevert(partition))
    return (
      offline ??
      `An unclean election has chosen the new replica on broker ${id}. The move ends when the leader reports an ISR with that broker.`
    );
  if (offline !== null) return `${offline} ${destinationRemedy(view, id)} ${FULL_DISK}`;
  if (from.length >= configuredMinIsr(view, topicId)) return null;
  return `Producers with acks=all are refused, and consumers get no new messages, until broker ${id} has caught up, because the partition had fewer replicas than min.insync.replicas. Lower that config to ${from.length}, or raise the rate with ${COMMANDS.changeRate}.`;
}

/**
 * Advice for a slow move. A leader does not throttle its in-sync followers, but their traffic still
 * uses up its rate (KIP-73), so the rate may be too low to ever catch up.
 */
function slowReasonOf(
  { leader, replicas, addingReplicas }: PartitionState,
  view: MetadataView,
): string {
  const age = `Broker ${addingReplicas[0]} has been copying for more than ${SLOW_MOVE_MINUTES} minutes, which is normal for a large partition.`;
  if (view.operation()?.rateBytesPerSecond === 0) return age;
  const followers = replicas.length - 1;
  const factor = followers > 1 ? `${followers} times ` : "";
  return `${age} It catches up only if the rate exceeds ${factor}what producers write to the moving partitions of broker ${leader}. ${COMMANDS.changeRate} changes the rate.`;
}
