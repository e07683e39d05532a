// What `quorate doctor` collects. The checks are pure functions of it.

import type {
  KafkaAccessToken,
  KafkaBroker,
  KafkaClusterCounts,
  KafkaController,
  KafkaQuorum,
  KafkaQuorumDiagnostics,
  KafkaQuorumMemberList,
  KafkaReplicaCounts,
} from "../../client/generated/types.ts";
import type { FailedRead } from "../../client/http/unavailable.ts";
import type { NamedFault } from "../../client/sentences/faults.ts";
import type { BrokerFacts, PartitionCounts } from "../../client/sentences/health.ts";
import type { StalledPartition } from "../../client/sentences/min-isr.ts";

export type Diagnostics = Omit<KafkaQuorumDiagnostics, "kind" | "metadata" | "cluster_id">;
export type Probe = NonNullable<Diagnostics["voters"][number]["probe"]>;

/** A fact that could not be collected. */
export class Missing {
  /** Why the fact is missing, as a full sentence. */
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

export interface QuorumFacts {
  /** Null without an active controller. */
  readonly leaderId: number | null;
  /** The host at which the quorum calls each voter; none without an active controller. */
  readonly hosts: ReadonlyMap<number, string>;
  /** The registered controllers; absent if they could not be read. */
  readonly controllers?: readonly Pick<KafkaController, "controller_id" | "listeners">[];
  readonly uptimesMs: ReadonlyMap<number, number>;
  /** Why the cluster is not ready; null if it is. */
  readonly stall: string | null;
  readonly faults: readonly NamedFault[];
  /** Null if no controller can list them. */
  readonly members: KafkaQuorumMemberList | null;
  /** Null without an active controller. */
  readonly description: KafkaQuorum | null;
  readonly failedReads?: readonly FailedRead[];
}

export interface Certificate {
  /** For example "the keystore of CONTROLLER at controller 1". */
  readonly name: string;
  /** In ms since 1970, like all times here. */
  readonly expiryMs: number;
}

export interface CertificateFacts {
  readonly found: readonly (Certificate | Missing)[];
  /** The controllers whose stores are in `found`. Each shows them only through its own gateway. */
  readonly controllerIds: readonly number[];
}

export type BrokerToken = Pick<
  KafkaAccessToken,
  "token_id" | "principal" | "expiration_timestamp_ms"
>;

/** The newest intact backup of the cluster at the path of `--backup`. */
export interface BackupFiles {
  readonly path: string;
  readonly newestMs: number | null;
  /** One sentence for each file that is damaged or unreadable. */
  readonly rejected: readonly string[];
}

export interface InternalTopic {
  readonly name: string;
  readonly isProtected: boolean;
  /** The fewest replicas that a partition has, without those that are being added. */
  readonly factor: number;
  /** Its own min.insync.replicas: null if it has none, undefined if it is hidden from us. */
  readonly ownMinIsr: number | null | undefined;
}

export interface PartitionFacts {
  readonly counts: PartitionCounts & Pick<KafkaClusterCounts, "partitions">;
  readonly brokers: readonly (BrokerFacts &
    Pick<KafkaBroker, "rack" | "can_check_listeners" | "slow_heartbeat_interval_ms"> &
    Partial<Pick<KafkaBroker, "features">>)[];
  readonly stalledPartitions?: readonly StalledPartition[] | undefined;
  /** The highest metadata.version that the active controller supports. */
  readonly maxMetadataVersion?: number | null | undefined;
  /** The cluster-wide min.insync.replicas: null if it is not set, absent if it is hidden. */
  readonly minIsr?: number | null | undefined;
  /** The finalized feature levels, by name. */
  readonly features?: Readonly<Record<string, number>>;
  /** Absent if they were not needed, or could not be read. */
  readonly replicaCounts?: KafkaReplicaCounts["brokers"];
  /**
   * The number of partitions that are spread unevenly over the racks. 0 with fewer than two racks.
   */
  readonly rackViolations: number | Missing;
  /** The internal topics that exist; absent if the caller may not describe them. */
  readonly internalTopics?: readonly InternalTopic[] | undefined;
}

export interface Facts {
  /** Whether the API requires the local token, although access tokens are off. */
  readonly hasLocalToken?: boolean;
  readonly url: string;
  readonly clusterId: string;
  readonly quorum: QuorumFacts;
  readonly partitions: PartitionFacts | Missing;
  readonly diagnostics: Diagnostics | Missing;
  /** The clock of this machine before and after the request for `diagnostics`. */
  readonly sentMs: number;
  readonly receivedMs: number;
  readonly certificates: CertificateFacts;
  /** The access tokens of brokers and bridges. */
  readonly brokerTokens: readonly BrokerToken[] | Missing;
  /** Null without `--backup`. */
  readonly backupFiles: BackupFiles | Missing | null;
  readonly maxBackupAgeMs: number;
}

/** The input of the checks that need the measurements. */
export type MeasuredFacts = Facts & { readonly diagnostics: Diagnostics };
