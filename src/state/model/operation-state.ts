/**
 * The stored state of the operation that moves replicas (docs/internals/operations.md). It stays
 * until the next one starts.
 */

import type { Uuid } from "../../base/uuid.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";

interface OfPartition {
  readonly topicId: Uuid;
  readonly partitionIndex: number;
}

/** The replicas that an operator has listed for a partition. */
export interface Target extends OfPartition {
  readonly replicas: readonly number[];
}

/** A reassignment that the operation has started. It adds exactly one replica. */
export interface ActiveMove extends OfPartition {
  readonly from: readonly number[];
  readonly to: readonly number[];
  /** False if the partition needs a further reassignment. */
  readonly isLastStep: boolean;
  readonly startedMs: number;
}

/**
 * What the operation has added to `leader.` or `follower.replication.throttled.replicas` of a
 * topic.
 */
export interface ThrottledTopic {
  readonly topicId: Uuid;
  readonly isLeader: boolean;
  /** Each is `partition:broker`. */
  readonly entries: readonly string[];
  /** Whether the topic had the config before. */
  readonly wasSet: boolean;
}

/** A `leader.` or `follower.replication.throttled.rate` that the operation has set on a broker. */
export interface ThrottledBroker {
  readonly brokerId: number;
  readonly isLeader: boolean;
  readonly value: string;
  /** The broker's own config, never the default of the cluster. */
  readonly previous: string | null;
}

/** Why a partition cannot move now. The index is -1 if the reason concerns the whole operation. */
export interface Blocker extends OfPartition {
  readonly reason: string;
}

export interface OperationState {
  readonly operationId: Uuid;
  /**
   * Of the request that has set the goal. It differs from `operationId` after the extension of a
   * decommission.
   */
  readonly requestId: Uuid;
  readonly kind: "decommission" | "rebalance" | "repair" | "replication-factor" | "assignments";
  /** For the history, for example "the decommission of broker 3". */
  readonly description: string;
  /** Of a decommission. */
  readonly brokerIds: readonly number[];
  /** Both of a change of the replication factor. */
  readonly topicId: Uuid;
  readonly replicationFactor: number;
  /** The scope of the goal. An empty list sets no limit. */
  readonly topics: readonly string[];
  readonly excludeTopics: readonly string[];
  readonly toBrokerIds: readonly number[];
  /** A move with another risk does not start, also if a later plan has it. */
  readonly acceptedRisks: readonly string[];
  /**
   * The number of pages with the targets that the operator has listed. Without any, the controller
   * plans the moves.
   */
  readonly targetPages: number;
  /** Whether a further request has to complete that list. */
  readonly awaitsTargets: boolean;
  readonly principal: string;
  readonly startedMs: number;
  /** -1 until the end. */
  readonly endedMs: number;
  readonly state: "running" | "paused" | "cancelling" | "completed" | "cancelled";
  readonly pauseReason: string | null;
  /** The last Raft epoch in which the operation ran. A large gap reveals a restore. */
  readonly epoch: number;
  /** For each broker and direction; 0 for no throttle. */
  readonly rateBytesPerSecond: number;
  readonly maxMovesPerBroker: number;
  /**
   * The brokers that could get replicas at the start. Later plans use the same, also while one of
   * them restarts.
   */
  readonly destinationIds: readonly number[];
  /**
   * The brokers of this and of earlier decommissions, until they are unregistered or
   * recommissioned.
   */
  readonly leavingBrokerIds: readonly number[];
  readonly finishedMoves: number;
  /** The planned moves whose last step has not started; -1 before the first plan. */
  readonly waitingMoves: number;
  readonly moves: readonly ActiveMove[];
  readonly throttledTopics: readonly ThrottledTopic[];
  readonly throttledBrokers: readonly ThrottledBroker[];
  readonly blockedCount: number;
  /** The first ones. */
  readonly blockers: readonly Blocker[];
}

export function isInProgress({ state }: OperationState): boolean {
  return state !== "completed" && state !== "cancelled";
}

/** Whether a further decommission would extend this operation. */
export function isExtendable(operation: OperationState | null): operation is OperationState {
  if (operation?.kind !== "decommission") return false;
  return operation.state === "running" || operation.state === "paused";
}

export function operationRecord(data: OperationState): NewRecord {
  return { type: "operation", version: 0, data };
}
