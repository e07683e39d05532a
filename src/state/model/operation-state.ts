/**
 * The stored state of an operation: a long task that moves replicas, such as a decommission or a
 * rebalance (docs/internals/operations.md). Only one runs at a time, and its state is kept until
 * the next one starts.
 */

import type { Uuid } from "../../base/uuid.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";

interface PartitionRef {
  readonly topicId: Uuid;
  readonly partitionIndex: number;
}

/** The replicas that an operator has listed for a partition. */
export interface Target extends PartitionRef {
  readonly replicas: readonly number[];
}

/** A reassignment that the operation has started. It adds exactly one replica. */
export interface ActiveMove extends PartitionRef {
  readonly from: readonly number[];
  readonly to: readonly number[];
  /** False if the partition needs another reassignment. */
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
  /** The value to restore: the broker's own earlier config, or null if it used the default. */
  readonly previous: string | null;
}

/** Why a partition cannot move now. The index is -1 if the reason concerns the whole operation. */
export interface Blocker extends PartitionRef {
  readonly reason: string;
}

export interface OperationState {
  readonly operationId: Uuid;
  /**
   * The ID of the request that set the current goal. It equals `operationId`, unless a later
   * request has added brokers to a decommission.
   */
  readonly requestId: Uuid;
  readonly kind: "decommission" | "rebalance" | "repair" | "replication-factor" | "assignments";
  /** How messages name the operation, for example "the decommission of broker 3". */
  readonly description: string;
  /** For a decommission, the brokers to empty. */
  readonly brokerIds: readonly number[];
  /** For a change of the replication factor, the topic. Its new factor is in the next field. */
  readonly topicId: Uuid;
  readonly replicationFactor: number;
  /** These three lists limit what may move, and where. An empty list sets no limit. */
  readonly topics: readonly string[];
  readonly excludeTopics: readonly string[];
  readonly toBrokerIds: readonly number[];
  /** The risks that the operator has accepted. A move with any other risk does not start. */
  readonly acceptedRisks: readonly string[];
  /**
   * How many pages of assignments the operator has listed. If 0, the controller plans the moves.
   */
  readonly targetPages: number;
  /** True while more of those assignments are still to come in another request. */
  readonly awaitsTargets: boolean;
  readonly principal: string;
  readonly startedMs: number;
  /** -1 until the operation ends. */
  readonly endedMs: number;
  readonly state: "running" | "paused" | "cancelling" | "completed" | "cancelled";
  readonly pauseReason: string | null;
  /** The last Raft epoch in which the operation ran. A large gap reveals a restore. */
  readonly epoch: number;
  /** The replication throttle for each broker and direction, or 0 for none. */
  readonly rateBytesPerSecond: number;
  readonly maxMovesPerBroker: number;
  /**
   * The brokers that could receive replicas when the operation began. Later plans keep using them,
   * even while one is restarting.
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
  /** The first few of the `blockedCount` blockers. */
  readonly blockers: readonly Blocker[];
}

export function isInProgress({ state }: OperationState): boolean {
  return state !== "completed" && state !== "cancelled";
}

/** Whether another decommission would extend this operation. */
export function isExtendable(operation: OperationState | null): operation is OperationState {
  if (operation?.kind !== "decommission") return false;
  return operation.state === "running" || operation.state === "paused";
}

export function operationRecord(data: OperationState): NewRecord {
  return { type: "operation", version: 0, data };
}
