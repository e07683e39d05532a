/**
 * The types that appear in the results of metadata reads. All are plain data that survives a
 * structured clone.
 */

import type { Uuid } from "../../base/uuid.ts";
import type { BatchCause } from "../../protocol/batch-cause.ts";
import type { LeaderChange } from "../../raft/role-history.ts";
import type { StopRisk } from "../../state/brokers/stop-check.ts";
import type {
  AclState,
  BrokerState,
  ClientQuotaState,
  ConfigSetting,
  ControllerState,
  DelegationTokenState,
  PartitionState,
  TopicState,
} from "../../state/model/metadata-view.ts";
import type { MinIsrState } from "../../state/partitions/min-isr.ts";
import type { Candidate, DiskProblem } from "../../state/partitions/replica-problems.ts";
import type { ControllerEndpoint } from "./controller-facts.ts";
import type { BatchSummary } from "./log-record.ts";

export interface QuorumReplica {
  readonly replicaId: number;
  readonly directoryId: Uuid;
  readonly logEndOffset: number;
  /** -1 before the first fetch. */
  readonly lastFetchTimestampMs: number;
  readonly lastCaughtUpTimestampMs: number;
}

export interface QuorumDescription {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly elections: Elections;
  /** As the responding controller has seen it; null until it knows a leader. */
  readonly lastLeaderChange: LeaderChange | null;
  readonly voters: readonly QuorumReplica[];
  readonly observers: readonly QuorumReplica[];
  readonly endpoints: readonly ControllerEndpoint[];
  /** The first voters of a hosted quorum; none for any other. */
  readonly bootstrapEndpoints: readonly ControllerEndpoint[];
  /** False while a change of the voters can still be rolled back. */
  readonly hasCommittedVoters: boolean;
  /** Absent if no voter is preferred. `isChosen` means that an operator has chosen the leader. */
  readonly preference?: { readonly preferredId: number; readonly isChosen: boolean } | undefined;
}

export interface NextPage {
  /** The position after which the next page begins; null on the last page. */
  readonly next: string | null;
}

/**
 * A page of a list from which we have removed the items that the caller may not see. If many items
 * were hidden, the page ends early, and `next` differs from `shown`. The gateway then continues
 * from `next` itself. It never gives that position to the client, because it would reveal a hidden
 * item.
 */
export interface VisiblePage extends NextPage {
  /** The position of the last visible item; null for a page without items. */
  readonly shown: string | null;
}

export interface ListedTopic extends TopicState {
  /** The number of replicas of partition 0. */
  readonly replicationFactor: number;
  /**
   * The distinct factors of all partitions, ascending. Replicas that a reassignment is adding do
   * not count.
   */
  readonly replicationFactors?: readonly number[];
  /** Bit n is set if the caller may perform ACL operation n (KIP-430). */
  readonly authorizedOperations?: number;
}

export interface DescribedPartition extends PartitionState {
  /** Absent in the image and its history. */
  readonly minIsrState?: MinIsrState;
  /** These two fields are also absent when they would be empty. */
  readonly diskProblems?: readonly { readonly brokerId: number; readonly problem: DiskProblem }[];
  readonly candidates?: readonly Candidate[];
}

export interface ReplicaCounts {
  readonly brokerId: number;
  replicas: number;
  leaders: number;
  preferredLeaders: number;
  outOfSyncReplicas: number;
  /** How many of the `outOfSyncReplicas` are being added by a reassignment. */
  copyingReplicas: number;
  /** The number of replicas with each disk problem. Absent if there are none. */
  diskProblems?: Partial<Record<DiskProblem, number>>;
}

export interface NamedRisk extends Omit<StopRisk, "minIsr">, NamedPartition {
  /** Null without the permission to describe the configs of the topic. */
  readonly minIsr: number | null;
}

/**
 * The check before a broker is stopped names up to this many partitions for which waiting can help,
 * and up to this many others.
 */
export const MAX_NAMED_RISKS = 500;

interface NamedPartition {
  readonly topic: string;
  readonly index: number;
  readonly partition: DescribedPartition;
}

export interface FoundPartitions extends VisiblePage {
  /** False when the broker or topic does not exist. */
  readonly found: boolean;
  readonly partitions: readonly NamedPartition[];
}

/**
 * A SCRAM credential without its keys. `mechanism` is 1 for SCRAM-SHA-256 and 2 for SCRAM-SHA-512.
 */
export interface ScramCredentialFacts {
  readonly name: string;
  readonly mechanism: number;
  readonly iterations: number;
}

/** A delegation token for JSON, in which times beyond 2^53 are rounded. */
export interface ListedDelegationToken
  extends Omit<DelegationTokenState, "maxTimestampMs" | "expirationTimestampMs"> {
  readonly maxTimestampMs: number;
  readonly expirationTimestampMs: number;
}

/** A config. Its value is null when it is a secret. */
export interface ImageSetting extends Omit<ConfigSetting, "value"> {
  readonly value: string | null;
}

/** One item of the metadata image, without secrets. */
export type ImageItem =
  | { readonly kind: "feature"; readonly name: string; readonly level: number }
  | { readonly kind: "controller"; readonly controller: ControllerState }
  | { readonly kind: "broker"; readonly broker: BrokerState }
  | { readonly kind: "topic"; readonly topic: TopicState }
  | ({ readonly kind: "partition"; readonly topicId: TopicState["topicId"] } & NamedPartition)
  | { readonly kind: "config"; readonly type: string; readonly setting: ImageSetting }
  | { readonly kind: "quota"; readonly quota: ClientQuotaState }
  | { readonly kind: "scram-credential"; readonly credential: ScramCredentialFacts }
  | { readonly kind: "delegation-token"; readonly token: ListedDelegationToken }
  | { readonly kind: "acl"; readonly acl: AclState }
  | { readonly kind: "producer-ids"; readonly nextProducerId: string };

/**
 * An item before and after a change, or null where it did not exist. `offset` is the last offset of
 * the batch that wrote its row.
 */
export interface MetadataChange {
  readonly offset: number;
  readonly before: ImageItem | null;
  readonly after: ImageItem | null;
}

/** The changes of a resource in one batch. */
export interface HistoryEntry {
  readonly offset: number;
  readonly changes: readonly MetadataChange[];
  /** Null when the batch is no longer in the log. */
  readonly batch: BatchSummary | null;
}

/** The result of the read `cluster`, which a parked controller stores. */
export interface ClusterResult {
  readonly what: "cluster";
  readonly clusterId: string;
  readonly controllerId: number;
  readonly metadataVersion: number;
  readonly features: Readonly<Record<string, number>>;
  /** The operations that the caller is authorized for (KIP-430): bit n stands for operation n. */
  readonly authorizedOperations: number;
}

export interface Election {
  readonly leaderId: number;
  readonly epoch: number;
  /** The start offset of the epoch. */
  readonly offset: number;
  readonly timestampMs: number;
}

export interface ElectionDetails extends Election {
  readonly voterIds: readonly number[];
  readonly grantingVoterIds: readonly number[];
  readonly cause: BatchCause | undefined;
}

export interface Elections {
  /** The number of elections in the log. */
  readonly count: number;
  /** The last ten, newest first. */
  readonly newest: readonly Election[];
}
