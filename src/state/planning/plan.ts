/** The goal that an operator gives the planner, and the plan that reaches it. */

import type { Uuid } from "../../base/uuid.ts";

/** Limits a plan. An absent or empty list sets no limit. */
export interface Scope {
  /** The names of the only topics that may change. */
  readonly topics?: readonly string[] | undefined;
  readonly excludeTopics?: readonly string[] | undefined;
  /** The only brokers that may get new replicas. If one is away, its moves wait. */
  readonly toBrokerIds?: readonly number[] | undefined;
}

export type Goal = Scope & Purpose;

type Purpose =
  /**
   * Moves all replicas off the brokers, which may be fenced or unregistered. Other replicas stay.
   */
  | { readonly kind: "decommission"; readonly brokerIds: readonly number[] }
  /** Repairs rack violations, and evens out replicas and preferred leaders. */
  | { readonly kind: "rebalance" }
  /**
   * Replaces the replicas in log directories that have failed or are missing. Other replicas stay.
   */
  | { readonly kind: "repair" }
  /** Adds or removes replicas of one topic. Other replicas stay. */
  | {
      readonly kind: "replication-factor";
      readonly topicId: Uuid;
      readonly replicationFactor: number;
    };

export interface PlanOptions {
  /**
   * The `destinationIds` of an earlier plan for the same goal. Those that are still registered
   * remain the destinations, so that the restart of a broker does not change the result of an
   * operation.
   */
  readonly destinationIds?: readonly number[];
}

/** The change of one partition. It can add several replicas, or only change their order. */
export interface Move {
  readonly topicId: Uuid;
  readonly partitionIndex: number;
  /** The replicas once a running reassignment has finished. */
  readonly from: readonly number[];
  /** The preferred leader is first. */
  readonly to: readonly number[];
}

/** A broker's replicas and preferred leaderships, before and after the plan. */
export interface BrokerCounts {
  readonly brokerId: number;
  readonly rack: string | null;
  /** Whether the plan may give it new replicas. */
  readonly canReceive: boolean;
  readonly replicasBefore: number;
  readonly replicasAfter: number;
  readonly leadersBefore: number;
  readonly leadersAfter: number;
}

/** A partition that the goal has to change, but that cannot change now. It has no move. */
export interface BlockedPartition {
  readonly topicId: Uuid;
  readonly topicName: string;
  readonly partitionIndex: number;
  readonly reason: "no-leader" | "out-of-sync";
  /** Sentences with the reason and the remedy. */
  readonly message: string;
  /** How many replicas the goal gives it. */
  readonly plannedReplicas: number;
}

export const MAX_LISTED_PARTITIONS = 1000;

export interface NamedPartition {
  readonly topic: string;
  readonly partitionIndex: number;
}

export const RISKS = ["outage", "rack-spread", "mixed-racks"] as const;
export type RiskName = (typeof RISKS)[number];

/** Harm that the moves of a plan would do. */
export interface Risk {
  readonly risk: RiskName;
  /** Sentences with the harm and the way to avoid it. They name no topic. */
  readonly message: string;
  /** 0 for `mixed-racks`, which concerns the brokers. */
  readonly partitionCount: number;
  /** The affected partitions, up to `MAX_LISTED_PARTITIONS`. */
  readonly partitions: readonly NamedPartition[];
}

/** The planner's result. It holds no reference to the view, so it can be kept for long. */
export interface Plan {
  readonly moveCount: number;
  /** Decodes one move. Indexes run from 0 to `moveCount - 1`, by topic name and partition index. */
  moveAt(index: number): Move;
  /** All brokers that are registered or have replicas, by id. */
  readonly brokers: readonly BrokerCounts[];
  /** The brokers whose counts the plan evens out. */
  readonly destinationIds: readonly number[];
  /** The replicas that the moves add to partitions. */
  readonly copies: number;
  /** Any plan with equally even counts needs at least this many copies, and possibly more. */
  readonly copiesLowerBound: number;
  /** How many partitions are badly spread over the racks (see `RackRule.isViolation`). */
  readonly rackViolationsBefore: number;
  readonly rackViolationsAfter: number;
  readonly blockedCount: number;
  /** The blocked partitions, up to `MAX_LISTED_PARTITIONS`. */
  readonly blocked: readonly BlockedPartition[];
  /**
   * The partitions that a rebalance leaves alone, because a copy would make them refuse producers.
   */
  readonly skippedCount: number;
  /** The skipped partitions, up to `MAX_LISTED_PARTITIONS`. */
  readonly skipped: readonly NamedPartition[];
  readonly risks: readonly Risk[];
  /**
   * Sentences for the operator. The first says that the plan knows neither sizes nor free space.
   */
  readonly warnings: readonly string[];
  /** The memory that the moves occupy. */
  readonly memoryBytes: number;
}
