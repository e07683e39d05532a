// Generated from the gateway's OpenAPI document by `npm run generate`. Do not edit.

import type { LogRecordData } from "./records.ts";

export type LogRecordType = keyof LogRecordData;

/** A record of the metadata log. A check of its type narrows its data. */
export type LogRecord<T extends LogRecordType = LogRecordType> = {
  [K in T]: Omit<UntypedLogRecord, "type" | "data"> & {
    readonly type: K;
    readonly data: LogRecordData[K];
  };
}[T];

export interface KafkaCluster {
  readonly kind: "KafkaCluster";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly controller: { readonly related: string };
  readonly acls: { readonly related: string };
  readonly brokers: { readonly related: string };
  readonly broker_configs: { readonly related: string };
  readonly consumer_groups: { readonly related: string };
  readonly topics: { readonly related: string };
  readonly partition_reassignments: { readonly related: string };
  readonly quorum: { readonly related: string };
  readonly log: { readonly related: string };
  /** Absent in lists. */
  readonly controller_id?: number | undefined;
  /** Absent in lists. */
  readonly features?: { readonly [name: string]: number } | undefined;
  /**
   * The operations for which the caller is authorized (KIP-430). Only with
   * include_authorized_operations.
   */
  readonly authorized_operations?: readonly string[] | undefined;
}

export interface KafkaClusterList {
  readonly kind: "KafkaClusterList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaCluster[];
}

export interface KafkaClusterCreated {
  readonly kind: "KafkaCluster";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  /** Only in a deployment with a registry. */
  readonly name?: string | undefined;
  /** The base URL of the cluster's API. */
  readonly url?: string | undefined;
  readonly bridge_command?: string | undefined;
  readonly voters: readonly {
    readonly controller_id: number;
    readonly directory_id: string;
    readonly host: string;
    readonly port: number;
  }[];
  readonly features: { readonly [name: string]: number };
  /** The first access token. Repeating the request returns it again while it is valid. */
  readonly access_token?: string | undefined;
}

export interface RestoreProgress {
  readonly controller_ids: readonly number[];
  readonly has_authorizer: boolean;
  readonly is_authentication_required: boolean;
  /** Those that are not restored yet. */
  readonly empty_controller_ids: readonly number[];
}

export interface RestoredCluster {
  readonly cluster_id: string;
  /** The epoch of the records that follow the snapshot. */
  readonly epoch: number;
  /** A new token of the administrator; null without authentication, and once it is revoked. */
  readonly access_token: string | null;
}

export interface MetadataId {
  readonly id: string;
  readonly scope: {
    readonly path: readonly string[];
    readonly clusters: { readonly "kafka-cluster": string };
  };
}

export interface Health {
  readonly status: "ok";
  /** The active controller; only in the response of /readyz. */
  readonly controller_id?: number | undefined;
}

export interface KafkaBroker {
  readonly kind: "KafkaBroker";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly broker_id: number;
  /** The host of the first listener. */
  readonly host: string | null;
  /** The port of the first listener. */
  readonly port: number | null;
  readonly rack: string | null;
  readonly broker_epoch: number;
  readonly incarnation_id: string;
  readonly is_fenced: boolean;
  readonly is_in_controlled_shutdown: boolean;
  /** Absent without a maintenance. The broker can be stopped in the state drained. */
  readonly maintenance?:
    | {
        readonly state: "draining" | "drained" | "recovering" | "returning";
        readonly holder: string;
      }
    | undefined;
  readonly listeners: readonly {
    readonly name: string;
    readonly host: string;
    readonly port: number;
    readonly security_protocol: string;
  }[];
  readonly features: readonly {
    readonly name: string;
    readonly min_version: number;
    readonly max_version: number;
  }[];
  /**
   * Only with include_heartbeat_age. The time since the last heartbeat, or since the election
   * of the active controller if that is shorter; null without a session.
   */
  readonly heartbeat_age_ms?: number | null | undefined;
  /**
   * Only with include_heartbeat_age. Whether the active controller could prove a crash of the
   * broker at its listeners. Null for a fenced broker, for one without a Kafka connection, and
   * if early fencing is off.
   */
  readonly can_check_listeners?: boolean | null | undefined;
  readonly log_dirs: readonly string[];
  readonly configs: { readonly related: string };
  readonly partition_replicas: { readonly related: string };
}

export interface KafkaBrokerList {
  readonly kind: "KafkaBrokerList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaBroker[];
}

export interface KafkaBrokerRegistration {
  readonly kind: "KafkaBrokerRegistration";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly broker_id: number;
  readonly broker_epoch: number;
  readonly incarnation_id: string;
  readonly log_dirs: readonly string[];
}

export interface KafkaBrokerUnregistration {
  readonly cluster_id: string;
  readonly broker_id: number;
}

export interface KafkaBrokerHeartbeat {
  readonly kind: "KafkaBrokerHeartbeat";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly is_caught_up: boolean;
  readonly is_fenced: boolean;
  readonly should_shut_down: boolean;
}

export interface KafkaController {
  readonly kind: "KafkaController";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly controller_id: number;
  readonly incarnation_id: string;
  readonly listeners: readonly {
    readonly name: string;
    readonly host: string;
    readonly port: number;
    readonly security_protocol: string;
  }[];
  readonly features: readonly {
    readonly name: string;
    readonly min_version: number;
    readonly max_version: number;
  }[];
}

export interface KafkaControllerList {
  readonly kind: "KafkaControllerList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaController[];
}

export interface KafkaFeature {
  readonly kind: "KafkaFeature";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly feature_name: string;
  /** 0 when the feature is not finalized. */
  readonly finalized_level: number;
  readonly min_supported_level: number | null;
  readonly max_supported_level: number | null;
}

export interface KafkaFeatureList {
  readonly kind: "KafkaFeatureList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaFeature[];
}

export interface QuorumReplica {
  readonly replica_id: number;
  readonly directory_id: string;
  readonly is_leader: boolean;
  /** -1 when unknown to the leader. */
  readonly log_end_offset: number;
  /** The number of records behind the leader. */
  readonly lag: number;
  /** -1 when the replica never fetched. */
  readonly last_fetch_timestamp_ms: number;
  /** -1 when it never caught up. */
  readonly last_caught_up_timestamp_ms: number;
}

export interface ControllerFault {
  readonly name:
    | "state-damaged"
    | "log-damaged"
    | "storage-lost"
    | "storage-copied"
    | "repair-blocked"
    | "committed-records-lost"
    | "state-diverged"
    | "record-rejected"
    | "commit-stalled"
    | "clock-skewed"
    | "properties-differ"
    | "peer-refused"
    | "quorum-conflict"
    | "broker-ahead"
    | "brokers-silent"
    | "disk-full"
    | "disk-read-only"
    | "disk-failed"
    | "restart-loop"
    | "timers-stopped"
    | "controller-down";
  /** What was observed, for example the damaged row. */
  readonly detail: string;
  /** When the fault was first observed. */
  readonly since_ms: number;
}

export interface KafkaQuorum {
  readonly kind: "KafkaQuorum";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly leader_id: number;
  readonly leader_epoch: number;
  readonly high_watermark: number;
  /** The number of elections in the log. */
  readonly election_count: number;
  /** The last ten, newest first. */
  readonly elections: readonly {
    readonly leader_id: number;
    readonly leader_epoch: number;
    /** The first offset of this epoch. */
    readonly offset: number;
    readonly timestamp_ms: number;
  }[];
  /** The last change of the leader as the responding controller has seen it. */
  readonly last_leader_change: {
    readonly leader_id: number;
    readonly leader_epoch: number;
    /**
     * Why the controller lost the previous leader: started, leader-unreachable, leader-silent,
     * fetch-timeout, leader-resigned, transfer, no-majority, commit-stalled, record-rejected or
     * higher-epoch.
     */
    readonly cause: string;
    readonly timestamp_ms: number;
    /** How long the previous leader had been silent; null if that is unknown. */
    readonly since_contact_ms: number | null;
  } | null;
  readonly voters: readonly QuorumReplica[];
  readonly observers: readonly QuorumReplica[];
  readonly endpoints: readonly {
    readonly controller_id: number;
    readonly host: string;
    readonly port: number;
  }[];
  /**
   * On Cloudflare and under `quorate start`: the first voters. Their addresses lead to the
   * quorum also after their removal. Empty with `quorate controller`.
   */
  readonly bootstrap_endpoints: readonly {
    readonly controller_id: number;
    readonly host: string;
    readonly port: number;
  }[];
}

export interface KafkaQuorumElectionList {
  readonly kind: "KafkaQuorumElectionList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly {
    readonly leader_id: number;
    readonly leader_epoch: number;
    /** The first offset of this epoch. */
    readonly offset: number;
    readonly timestamp_ms: number;
    readonly voter_ids: readonly number[];
    readonly granting_voter_ids: readonly number[];
    readonly cause?: Cause | undefined;
  }[];
}

export interface KafkaQuorumVoterSetList {
  readonly kind: "KafkaQuorumVoterSetList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly {
    /** Below log_start_offset for the voters of the snapshot at which the log starts. */
    readonly offset: number;
    readonly timestamp_ms: number;
    readonly voter_ids: readonly number[];
    readonly change?: VoterSetChange | undefined;
    readonly cause?: Cause | undefined;
  }[];
  readonly log_start_offset: number;
}

export interface KafkaQuorumMemberList {
  readonly kind: "KafkaQuorumMemberList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly {
    readonly controller_id: number;
    /** Null when the controller does not respond. */
    readonly state: {
      /**
       * leader, follower, candidate, prospective, unattached, resigned, unformatted or recovering.
       * apache stands for a running Apache controller, whose other fields are unknown.
       */
      readonly role: string;
      /** -1 when the controller knows no leader. */
      readonly leader_id: number;
      readonly leader_epoch: number;
      /** -1 when it has not voted in this epoch. */
      readonly voted_id: number;
      /** -1 when unknown. */
      readonly high_watermark: number;
      readonly log_end_offset: number;
      readonly log_end_epoch: number;
      /**
       * Why the voter withholds its candidacy or its vote, for example start-wait. Absent when it
       * does not.
       */
      readonly withhold_reason?: string | undefined;
    } | null;
    /** The current faults. */
    readonly faults: readonly ControllerFault[];
  }[];
  /** The number of voters that an election needs. */
  readonly majority: number;
  /** Only from `quorate follow`, which lists itself as the only member. */
  readonly follower?:
    | {
        /** The copy has every record that was committed this long ago. Null until there is a copy. */
        readonly staleness_ms: number | null;
        /** False after 10 s. */
        readonly is_current: boolean;
      }
    | undefined;
}

export interface KafkaClusterCounts {
  readonly kind: "KafkaClusterCounts";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly topics: number;
  readonly partitions: number;
  /**
   * True if topics and partitions are lower bounds, which needs allow_partial. The other
   * counts are always exact.
   */
  readonly is_partial: boolean;
  readonly offline_partitions: number;
  /** Without offline partitions. */
  readonly under_replicated_partitions: number;
  /**
   * Without offline partitions. Null only with allow_partial, if more than 1,000 partitions
   * are under-replicated or reassigning.
   */
  readonly at_min_isr_partitions: number | null;
  /**
   * Without offline partitions. Null only with allow_partial, if more than 1,000 partitions
   * are under-replicated or reassigning.
   */
  readonly under_min_isr_partitions: number | null;
  /** Without offline partitions. */
  readonly non_preferred_leader_partitions: number;
  readonly reassigning_partitions: number;
  readonly active_brokers: number;
  readonly fenced_brokers: number;
  readonly shutting_down_brokers: number;
}

export interface KafkaQuorumLeader {
  readonly kind: "KafkaQuorumLeader";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly leader_id: number;
  readonly leader_epoch: number;
}

export interface KafkaQuorumVoterList {
  readonly kind: "KafkaQuorumVoterList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly QuorumReplica[];
}

export interface KafkaStopCheck {
  readonly kind: "KafkaStopCheck";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly broker_ids: readonly number[];
  readonly is_ok: boolean;
  /** Those that would lose their leader. */
  readonly offline_partitions: number;
  /** Those that would keep a leader, but refuse acks=all. */
  readonly under_min_isr_partitions: number;
  /** Those of both kinds that have too few other replicas, so that waiting does not help. */
  readonly unavoidable_partitions: number;
  /**
   * Of topics that the caller may describe: at most 500 avoidable ones, then as many
   * unavoidable ones.
   */
  readonly partitions: readonly {
    readonly topic_name: string;
    readonly partition_id: number;
    readonly effect: "offline" | "under_min_isr";
    readonly is_unavoidable: boolean;
    readonly replica_ids: readonly number[];
    readonly isr: readonly number[];
    /** The ISR without the checked and the absent brokers. */
    readonly remaining_isr: readonly number[];
    /** Null without DESCRIBE_CONFIGS on the topic. */
    readonly min_isr: number | null;
  }[];
  /** The other brokers that count as stopped. */
  readonly absent_brokers: readonly {
    readonly broker_id: number;
    readonly reason: "maintenance" | "fenced" | "stopping" | "silent";
    /** Of its maintenance. */
    readonly holder: string | null;
  }[];
  /**
   * The age of the oldest heartbeat of the brokers that count as running, or of the copy of
   * `quorate follow`. A more recent failure may be unknown. 0 if the leader of a mixed quorum
   * is an Apache controller.
   */
  readonly age_ms: number;
  /**
   * False if the controller knows no min.insync.replicas for all topics, and assumes 1. It
   * cannot read the files of brokers.
   */
  readonly has_min_isr_default: boolean;
}

export interface KafkaReplicaCounts {
  readonly kind: "KafkaReplicaCounts";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  /** The registered brokers, by id. */
  readonly brokers: readonly {
    readonly broker_id: number;
    readonly rack: string | null;
    readonly replicas: number;
    readonly leaders: number;
    readonly preferred_leaders: number;
    readonly out_of_sync_replicas: number;
  }[];
  /** The partitions whose replicas could be spread more evenly over the racks. */
  readonly rack_violations: number;
}

export interface KafkaTopic {
  readonly kind: "KafkaTopic";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly topic_name: string;
  /** A Kafka UUID; null with validate_only. */
  readonly topic_id: string | null;
  readonly is_internal: boolean;
  /** The number of replicas of partition 0, as in Kafka's tools. */
  readonly replication_factor: number;
  /**
   * The distinct factors of all partitions, ascending, without replicas that a reassignment is
   * adding. Only with include_replication_factors.
   */
  readonly replication_factors?: readonly number[] | undefined;
  readonly partitions_count: number;
  readonly partitions: { readonly related: string };
  readonly configs: { readonly related: string };
  readonly partition_reassignments: { readonly related: string };
  /**
   * The operations for which the caller is authorized (KIP-430). Only with
   * include_authorized_operations.
   */
  readonly authorized_operations?: readonly string[] | undefined;
}

export interface KafkaTopicList {
  readonly kind: "KafkaTopicList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaTopic[];
}

export interface KafkaPartition {
  readonly kind: "KafkaPartition";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly topic_name: string;
  readonly partition_id: number;
  readonly leader?: { readonly related: string } | undefined;
  readonly replicas: { readonly related: string };
  readonly reassignment: { readonly related: string };
  /** -1 when the partition has no leader. */
  readonly leader_id: number;
  readonly leader_epoch: number;
  readonly partition_epoch: number;
  readonly replica_ids: readonly number[];
  readonly isr: readonly number[];
  /**
   * Present if the partition has a leader, and its ISR is incomplete and not above
   * min.insync.replicas.
   */
  readonly min_isr_state?: "at_min_isr" | "under_min_isr" | undefined;
  readonly elr: readonly number[];
  readonly adding_replicas: readonly number[];
  readonly removing_replicas: readonly number[];
}

export interface KafkaPartitionList {
  readonly kind: "KafkaPartitionList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaPartition[];
}

export interface KafkaReplica {
  readonly kind: "KafkaReplica";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly topic_name: string;
  readonly partition_id: number;
  readonly broker_id: number;
  readonly is_leader: boolean;
  readonly is_in_sync: boolean;
  readonly directory_id: string | null;
  readonly broker: { readonly related: string };
}

export interface KafkaReplicaList {
  readonly kind: "KafkaReplicaList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaReplica[];
}

export interface KafkaReassignment {
  readonly kind: "KafkaReassignment";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly topic_name: string;
  readonly partition_id: number;
  readonly adding_replicas: readonly number[];
  readonly removing_replicas: readonly number[];
  readonly replicas: { readonly related: string };
}

export interface KafkaReassignmentList {
  readonly kind: "KafkaReassignmentList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaReassignment[];
}

export interface KafkaTopicConfig {
  readonly kind: "KafkaTopicConfig";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly topic_name: string;
  readonly name: string;
  /** Null for a sensitive config. */
  readonly value: string | null;
  readonly is_default: boolean;
  readonly is_read_only: boolean;
  readonly is_sensitive: boolean;
  readonly source:
    | "DYNAMIC_TOPIC_CONFIG"
    | "DYNAMIC_BROKER_CONFIG"
    | "DYNAMIC_DEFAULT_BROKER_CONFIG"
    | "STATIC_BROKER_CONFIG"
    | "DEFAULT_CONFIG"
    | "DYNAMIC_BROKER_LOGGER_CONFIG"
    | "CLIENT_METRICS_CONFIG"
    | "GROUP_CONFIG"
    | "UNKNOWN";
  /** The configured values and the default, in order of precedence. */
  readonly synonyms: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly source:
      | "DYNAMIC_TOPIC_CONFIG"
      | "DYNAMIC_BROKER_CONFIG"
      | "DYNAMIC_DEFAULT_BROKER_CONFIG"
      | "STATIC_BROKER_CONFIG"
      | "DEFAULT_CONFIG"
      | "DYNAMIC_BROKER_LOGGER_CONFIG"
      | "CLIENT_METRICS_CONFIG"
      | "GROUP_CONFIG"
      | "UNKNOWN";
  }[];
}

export interface KafkaTopicConfigList {
  readonly kind: "KafkaTopicConfigList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaTopicConfig[];
}

export interface KafkaBrokerConfig {
  readonly kind: "KafkaBrokerConfig";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly broker_id: number;
  readonly name: string;
  /** Null for a sensitive config. */
  readonly value: string | null;
  readonly is_default: boolean;
  readonly is_read_only: boolean;
  readonly is_sensitive: boolean;
  readonly source:
    | "DYNAMIC_TOPIC_CONFIG"
    | "DYNAMIC_BROKER_CONFIG"
    | "DYNAMIC_DEFAULT_BROKER_CONFIG"
    | "STATIC_BROKER_CONFIG"
    | "DEFAULT_CONFIG"
    | "DYNAMIC_BROKER_LOGGER_CONFIG"
    | "CLIENT_METRICS_CONFIG"
    | "GROUP_CONFIG"
    | "UNKNOWN";
  /** The configured values and the default, in order of precedence. */
  readonly synonyms: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly source:
      | "DYNAMIC_TOPIC_CONFIG"
      | "DYNAMIC_BROKER_CONFIG"
      | "DYNAMIC_DEFAULT_BROKER_CONFIG"
      | "STATIC_BROKER_CONFIG"
      | "DEFAULT_CONFIG"
      | "DYNAMIC_BROKER_LOGGER_CONFIG"
      | "CLIENT_METRICS_CONFIG"
      | "GROUP_CONFIG"
      | "UNKNOWN";
  }[];
}

export interface KafkaBrokerConfigList {
  readonly kind: "KafkaBrokerConfigList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaBrokerConfig[];
}

export interface KafkaClusterConfig {
  readonly kind: "KafkaClusterConfig";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly config_type: "BROKER";
  readonly name: string;
  /** Null for a sensitive config. */
  readonly value: string | null;
  readonly is_default: boolean;
  readonly is_read_only: boolean;
  readonly is_sensitive: boolean;
  readonly source:
    | "DYNAMIC_TOPIC_CONFIG"
    | "DYNAMIC_BROKER_CONFIG"
    | "DYNAMIC_DEFAULT_BROKER_CONFIG"
    | "STATIC_BROKER_CONFIG"
    | "DEFAULT_CONFIG"
    | "DYNAMIC_BROKER_LOGGER_CONFIG"
    | "CLIENT_METRICS_CONFIG"
    | "GROUP_CONFIG"
    | "UNKNOWN";
  /** The configured values and the default, in order of precedence. */
  readonly synonyms: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly source:
      | "DYNAMIC_TOPIC_CONFIG"
      | "DYNAMIC_BROKER_CONFIG"
      | "DYNAMIC_DEFAULT_BROKER_CONFIG"
      | "STATIC_BROKER_CONFIG"
      | "DEFAULT_CONFIG"
      | "DYNAMIC_BROKER_LOGGER_CONFIG"
      | "CLIENT_METRICS_CONFIG"
      | "GROUP_CONFIG"
      | "UNKNOWN";
  }[];
}

export interface KafkaClusterConfigList {
  readonly kind: "KafkaClusterConfigList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaClusterConfig[];
}

export interface TopicConfigFailures {
  readonly failures: readonly {
    readonly topic_name: string;
    readonly error_code: number;
    readonly message: string;
  }[];
}

export interface KafkaElectionResultList {
  readonly kind: "KafkaElectionResultList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly {
    readonly topic_name: string;
    readonly partition_id: number;
    readonly error: string | null;
    readonly error_code: number | null;
    readonly message: string | null;
  }[];
}

export interface KafkaReassignmentResultList {
  readonly kind: "KafkaReassignmentResultList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly {
    readonly topic_name: string;
    readonly partition_id: number;
    readonly error: string | null;
    readonly error_code: number | null;
    readonly message: string | null;
  }[];
}

export interface KafkaOperation {
  readonly kind: "KafkaOperation";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly operation_id: string;
  readonly goal: "decommission" | "rebalance" | "replication-factor" | "assignments";
  readonly broker_ids: readonly number[];
  /** Null without a topic that the caller may describe. */
  readonly topic_name: string | null;
  readonly replication_factor: number | null;
  readonly state: "running" | "paused" | "cancelling" | "completed" | "cancelled";
  readonly pause_reason: string | null;
  /** Whether a move makes no progress, or all remaining ones are blocked. */
  readonly is_stalled: boolean;
  readonly principal: string;
  readonly started_timestamp_ms: number;
  readonly ended_timestamp_ms: number | null;
  /** For each broker; 0 without a throttle. */
  readonly rate_bytes_per_second: number;
  readonly max_moves_per_broker: number;
  readonly finished_moves: number;
  /** Includes those in progress. Null until the controller has a plan. */
  readonly remaining_moves: number | null;
  /** The moves in progress. */
  readonly moves: readonly {
    /** Null without a topic that the caller may describe. */
    readonly topic_name: string | null;
    readonly partition_id: number | null;
    readonly from_replicas: readonly number[];
    readonly to_replicas: readonly number[];
    readonly age_ms: number;
    readonly stall_reason: string | null;
  }[];
  readonly blocked_count: number;
  /** The first of the partitions that cannot move now. */
  readonly blockers: readonly {
    /** Null without a topic that the caller may describe. */
    readonly topic_name: string | null;
    readonly partition_id: number | null;
    readonly reason: string;
  }[];
  /** The brokers that get no new replicas, because of this or an earlier decommission. */
  readonly leaving_broker_ids: readonly number[];
}

export interface KafkaOperationList {
  readonly kind: "KafkaOperationList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaOperation[];
}

export interface KafkaReassignmentPlan {
  readonly kind: "KafkaReassignmentPlan";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly {
    readonly topic_name: string;
    readonly partition_id: number;
    readonly from_replicas: readonly number[];
    readonly to_replicas: readonly number[];
  }[];
  /** The partitions that change, also in topics that the caller may not describe. */
  readonly move_count: number;
  /** The replicas that brokers have to copy. */
  readonly copies: number;
  /** No plan with equally even counts has fewer copies. The optimum can be higher. */
  readonly copies_lower_bound: number;
  readonly rack_violations_before: number;
  readonly rack_violations_after: number;
  readonly brokers: readonly {
    readonly broker_id: number;
    readonly rack: string | null;
    readonly replicas_before: number;
    readonly replicas_after: number;
    readonly preferred_leaders_before: number;
    readonly preferred_leaders_after: number;
  }[];
  readonly blocked_count: number;
  /** The first of the partitions that cannot move now. */
  readonly blockers: readonly {
    /** Null without a topic that the caller may describe. */
    readonly topic_name: string | null;
    readonly partition_id: number | null;
    readonly reason: string;
  }[];
  readonly warnings: readonly string[];
}

export interface KafkaBrokerRemoval {
  readonly kind: "KafkaBrokerRemoval";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly broker_id: number;
  readonly broker: { readonly related: string };
  readonly broker_task: { readonly related: string };
}

export interface KafkaBrokerRemovalList {
  readonly kind: "KafkaBrokerRemovalList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaBrokerRemoval[];
}

export interface KafkaBrokerTask {
  readonly kind: "KafkaBrokerTask";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly broker_id: number;
  readonly task_type: "remove-broker";
  readonly task_status: "IN_PROGRESS" | "SUCCESS" | "FAILED";
  readonly shutdown_scheduled: boolean;
  readonly sub_task_statuses: {
    readonly partition_reassignment_status: "IN_PROGRESS" | "COMPLETED" | "CANCELED";
  };
  readonly created_at: string;
  readonly updated_at: string;
  readonly broker: { readonly related: string };
}

export interface KafkaBrokerTaskList {
  readonly kind: "KafkaBrokerTaskList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaBrokerTask[];
}

export interface KafkaGroupConfig {
  readonly kind: "KafkaGroupConfig";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly group_id: string;
  readonly name: string;
  /** Null for a sensitive config. */
  readonly value: string | null;
  readonly is_default: boolean;
  readonly is_read_only: boolean;
  readonly is_sensitive: boolean;
  readonly source:
    | "DYNAMIC_TOPIC_CONFIG"
    | "DYNAMIC_BROKER_CONFIG"
    | "DYNAMIC_DEFAULT_BROKER_CONFIG"
    | "STATIC_BROKER_CONFIG"
    | "DEFAULT_CONFIG"
    | "DYNAMIC_BROKER_LOGGER_CONFIG"
    | "CLIENT_METRICS_CONFIG"
    | "GROUP_CONFIG"
    | "UNKNOWN";
  /** The configured values and the default, in order of precedence. */
  readonly synonyms: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly source:
      | "DYNAMIC_TOPIC_CONFIG"
      | "DYNAMIC_BROKER_CONFIG"
      | "DYNAMIC_DEFAULT_BROKER_CONFIG"
      | "STATIC_BROKER_CONFIG"
      | "DEFAULT_CONFIG"
      | "DYNAMIC_BROKER_LOGGER_CONFIG"
      | "CLIENT_METRICS_CONFIG"
      | "GROUP_CONFIG"
      | "UNKNOWN";
  }[];
}

export interface KafkaGroupConfigList {
  readonly kind: "KafkaGroupConfigList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaGroupConfig[];
}

export interface KafkaGroupList {
  readonly kind: "KafkaGroupList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly {
    readonly group_id: string;
    readonly configs: { readonly related: string };
  }[];
}

export interface KafkaClientMetricsConfig {
  readonly kind: "KafkaClientMetricsConfig";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly subscription_name: string;
  readonly name: string;
  /** Null for a sensitive config. */
  readonly value: string | null;
  readonly is_default: boolean;
  readonly is_read_only: boolean;
  readonly is_sensitive: boolean;
  readonly source:
    | "DYNAMIC_TOPIC_CONFIG"
    | "DYNAMIC_BROKER_CONFIG"
    | "DYNAMIC_DEFAULT_BROKER_CONFIG"
    | "STATIC_BROKER_CONFIG"
    | "DEFAULT_CONFIG"
    | "DYNAMIC_BROKER_LOGGER_CONFIG"
    | "CLIENT_METRICS_CONFIG"
    | "GROUP_CONFIG"
    | "UNKNOWN";
  /** The configured values and the default, in order of precedence. */
  readonly synonyms: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly source:
      | "DYNAMIC_TOPIC_CONFIG"
      | "DYNAMIC_BROKER_CONFIG"
      | "DYNAMIC_DEFAULT_BROKER_CONFIG"
      | "STATIC_BROKER_CONFIG"
      | "DEFAULT_CONFIG"
      | "DYNAMIC_BROKER_LOGGER_CONFIG"
      | "CLIENT_METRICS_CONFIG"
      | "GROUP_CONFIG"
      | "UNKNOWN";
  }[];
}

export interface KafkaClientMetricsConfigList {
  readonly kind: "KafkaClientMetricsConfigList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaClientMetricsConfig[];
}

export interface KafkaClientMetricsList {
  readonly kind: "KafkaClientMetricsList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly {
    readonly subscription_name: string;
    readonly configs: { readonly related: string };
  }[];
}

export interface KafkaAcl {
  readonly kind: "KafkaAcl";
  readonly metadata: { readonly self: string };
  readonly cluster_id: string;
  readonly resource_type: string;
  readonly resource_name: string;
  readonly pattern_type: string;
  readonly principal: string;
  readonly host: string;
  readonly operation: string;
  readonly permission: string;
}

export interface KafkaAclList {
  readonly kind: "KafkaAclList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaAcl[];
}

export interface KafkaAclsDeleted {
  readonly data: readonly KafkaAcl[];
}

export interface AclFailures {
  readonly failures: readonly {
    /** The index of the entry in the request. */
    readonly index: number;
    readonly error_code: number;
    readonly message: string;
  }[];
}

/** A quota's entity. A null name means the default entity of its type. */
export interface QuotaEntity {
  readonly user?: string | null | undefined;
  readonly "client-id"?: string | null | undefined;
  readonly ip?: string | null | undefined;
}

export interface KafkaScramCredential {
  readonly kind: "KafkaScramCredential";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly user_name: string;
  readonly mechanism: "SCRAM-SHA-256" | "SCRAM-SHA-512";
  readonly iterations: number;
}

export interface KafkaScramCredentialList {
  readonly kind: "KafkaScramCredentialList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaScramCredential[];
}

export interface KafkaClientQuotaList {
  readonly kind: "KafkaClientQuotaList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly {
    readonly kind: "KafkaClientQuota";
    readonly cluster_id: string;
    readonly entity: QuotaEntity;
    readonly quota_name: string;
    readonly value: number;
  }[];
}

export interface KafkaAccessToken {
  readonly kind: "KafkaAccessToken";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly token_id: string;
  readonly principal: string;
  readonly description: string;
  readonly created_timestamp_ms: number;
  /** Null when the token does not expire. */
  readonly expiration_timestamp_ms: number | null;
  /**
   * The time until which the secret before the last rotation is valid; null when it is
   * invalid.
   */
  readonly previous_expiration_timestamp_ms: number | null;
}

export interface KafkaAccessTokenList {
  readonly kind: "KafkaAccessTokenList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaAccessToken[];
}

export interface KafkaAccessTokenShown {
  readonly kind: "KafkaAccessToken";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly token_id: string;
  readonly principal: string;
  readonly description: string;
  readonly created_timestamp_ms: number;
  /** Null when the token does not expire. */
  readonly expiration_timestamp_ms: number | null;
  /**
   * The time until which the secret before the last rotation is valid; null when it is
   * invalid.
   */
  readonly previous_expiration_timestamp_ms: number | null;
  /** The access token for the Authorization header. Only this response contains it. */
  readonly access_token: string;
}

export interface KafkaCaller {
  readonly kind: "KafkaCaller";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly principal: string;
  /** Null when authentication is not required. */
  readonly token_id: string | null;
}

/** Why the active controller wrote a batch. */
export interface Cause {
  /**
   * For example session-expired, leader-balance, leader-unreachable, http-request or
   * kafka-request.
   */
  readonly reason: string;
  readonly broker_id?: number | undefined;
  /** How long the broker or the previous leader had been silent. */
  readonly since_contact_ms?: number | undefined;
  readonly principal?: string | undefined;
  /** The name of a Kafka API. */
  readonly request?: string | undefined;
  /** For example: the decommission of broker 3. */
  readonly operation?: string | undefined;
}

/** How a voter set differs from the previous one. */
export interface VoterSetChange {
  readonly added_ids: readonly number[];
  readonly removed_ids: readonly number[];
  /** The voters with other endpoints. */
  readonly moved_ids: readonly number[];
}

/** A LogRecord whose data is not narrowed by its type, for code that treats all types alike. */
export interface UntypedLogRecord {
  readonly offset: number;
  readonly batch_base_offset: number;
  /** The value of at_offset for the state after this record. */
  readonly batch_last_offset: number;
  readonly epoch: number;
  readonly timestamp_ms: number;
  readonly control: boolean;
  readonly type: string;
  readonly version: number;
  /** The name that belongs to data.topicId. */
  readonly topic_name?: string | undefined;
  readonly cause?: Cause | undefined;
  readonly voter_change?: VoterSetChange | undefined;
  /**
   * The fields of the record as Kafka's tools print them. Bytes are base64; secrets are
   * [hidden].
   */
  readonly data: { readonly [name: string]: unknown };
}

export interface KafkaMetadataRecordList {
  readonly kind: "KafkaMetadataRecordList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly LogRecord[];
  /** The offset from which to continue reading. */
  readonly next_offset: number;
  readonly high_watermark: number;
  /** The offset of the first record in the log. */
  readonly log_start_offset: number;
}

export type MetadataItem =
  | { readonly type: "FEATURE"; readonly feature_name: string; readonly level: number }
  | {
      readonly type: "CONTROLLER";
      readonly controller_id: number;
      readonly incarnation_id: string;
      readonly listeners: readonly {
        readonly name: string;
        readonly host: string;
        readonly port: number;
        readonly security_protocol: string;
      }[];
      readonly features: readonly {
        readonly name: string;
        readonly min_version: number;
        readonly max_version: number;
      }[];
    }
  | {
      readonly type: "BROKER";
      readonly broker_id: number;
      /** The host of the first listener. */
      readonly host: string | null;
      /** The port of the first listener. */
      readonly port: number | null;
      readonly rack: string | null;
      readonly broker_epoch: number;
      readonly incarnation_id: string;
      readonly is_fenced: boolean;
      readonly is_in_controlled_shutdown: boolean;
      /** Absent without a maintenance. The broker can be stopped in the state drained. */
      readonly maintenance?:
        | {
            readonly state: "draining" | "drained" | "recovering" | "returning";
            readonly holder: string;
          }
        | undefined;
      readonly listeners: readonly {
        readonly name: string;
        readonly host: string;
        readonly port: number;
        readonly security_protocol: string;
      }[];
      readonly features: readonly {
        readonly name: string;
        readonly min_version: number;
        readonly max_version: number;
      }[];
      readonly log_dirs: readonly string[];
    }
  | {
      readonly type: "TOPIC";
      readonly topic_name: string;
      readonly topic_id: string;
      readonly partitions_count: number;
    }
  | {
      readonly type: "PARTITION";
      readonly topic_name: string;
      readonly partition_id: number;
      readonly replica_ids: readonly number[];
      readonly directory_ids: readonly string[];
      readonly isr: readonly number[];
      readonly elr: readonly number[];
      readonly last_known_elr: readonly number[];
      readonly adding_replicas: readonly number[];
      readonly removing_replicas: readonly number[];
      readonly leader_id: number;
      readonly leader_recovery_state: number;
      readonly leader_epoch: number;
      readonly partition_epoch: number;
    }
  | {
      readonly type: "CONFIG";
      readonly resource_type: string;
      readonly resource_name: string;
      readonly name: string;
      readonly value: string | null;
    }
  | {
      readonly type: "CLIENT_QUOTA";
      readonly entity: QuotaEntity;
      readonly quota_name: string;
      readonly value: number;
    }
  | {
      readonly type: "SCRAM_CREDENTIAL";
      readonly user_name: string;
      readonly mechanism: "SCRAM-SHA-256" | "SCRAM-SHA-512";
      readonly iterations: number;
    }
  | {
      readonly type: "DELEGATION_TOKEN";
      readonly token_id: string;
      readonly owner: string;
      readonly requester: string;
      readonly renewers: readonly string[];
      readonly issue_timestamp_ms: number;
      readonly max_timestamp_ms: number;
      readonly expiration_timestamp_ms: number;
    }
  | {
      readonly type: "ACL";
      readonly resource_type: string;
      readonly resource_name: string;
      readonly pattern_type: string;
      readonly principal: string;
      readonly host: string;
      readonly operation: string;
      readonly permission: string;
    }
  | { readonly type: "PRODUCER_IDS"; readonly next_producer_id: string };

export type ImageLine =
  | {
      readonly type: "IMAGE";
      readonly cluster_id: string;
      readonly offset: number;
      readonly epoch: number;
    }
  | MetadataItem
  | {
      readonly type: "END";
      /** The number of lines between IMAGE and END. */
      readonly items: number;
    };

export interface KafkaLogBatch {
  readonly kind: "KafkaLogBatch";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  readonly base_offset: number;
  readonly last_offset: number;
  readonly epoch: number;
  readonly timestamp_ms: number;
  /** The last readable offset up to the given offset or time; at least oldest_offset. */
  readonly at_offset: number;
  /** The lowest value of at_offset. */
  readonly oldest_offset: number;
  /** The highest value of at_offset. */
  readonly newest_offset: number;
  /** The offset of the first record in the log. */
  readonly log_start_offset: number;
}

export interface KafkaLogTimeline {
  readonly kind: "KafkaLogTimeline";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly {
    readonly base_offset: number;
    readonly last_offset: number;
    readonly epoch: number;
    readonly timestamp_ms: number;
  }[];
  /** The lowest value of at_offset. */
  readonly oldest_offset: number;
  /** The highest value of at_offset. */
  readonly newest_offset: number;
  /** The offset of the first record in the log. */
  readonly log_start_offset: number;
}

export interface MetadataChange {
  readonly change: "ADDED" | "REMOVED" | "CHANGED";
  /**
   * The last offset of the batch that changed the item. In a diff, a partition can have that
   * of a later change of its topic.
   */
  readonly offset: number;
  readonly before: MetadataItem | null;
  readonly after: MetadataItem | null;
}

export interface HistoryEntry {
  readonly offset: number;
  readonly changes: readonly MetadataChange[];
  /** Null when the batch is no longer in the log. */
  readonly batch: {
    readonly base_offset: number;
    readonly last_offset: number;
    readonly epoch: number;
    readonly timestamp_ms: number;
    readonly cause?: Cause | undefined;
    /** The number of PartitionChangeRecords in the batch. */
    readonly partition_changes: number;
    /** The first ten records that change a broker's registration. */
    readonly broker_records: readonly LogRecord[];
  } | null;
}

export interface KafkaHistory {
  readonly kind: "KafkaHistory";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly HistoryEntry[];
  /** Changes up to this offset are not retained. */
  readonly oldest_offset: number;
}

export interface KafkaMetadataDiff {
  readonly kind: "KafkaMetadataDiff";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly MetadataChange[];
  /** The records that this and the earlier pages cover. */
  readonly examined_records: number;
  /** The records between the two offsets. */
  readonly total_records: number;
}

export interface KafkaSnapshot {
  readonly kind: "KafkaSnapshot";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  /** The file name that Kafka's tools expect. */
  readonly name: string;
  /** The first offset that the snapshot does not contain. */
  readonly end_offset: number;
  readonly epoch: number;
  readonly size_bytes: number;
  /** The time of the last record that it contains. */
  readonly last_timestamp_ms: number;
  readonly created_timestamp_ms: number;
  readonly reason: "bytes" | "interval" | "request" | "new-broker" | "fetched" | "restored";
  readonly deleted_timestamp_ms: number | null;
  readonly deletion_reason: "retention-bytes" | "retention-time" | "count" | "replaced" | null;
}

export interface KafkaSnapshotList {
  readonly kind: "KafkaSnapshotList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly KafkaSnapshot[];
  readonly log_start_offset: number;
  readonly log_size_bytes: number;
  /** Reads with a lower at_offset are refused. */
  readonly oldest_readable_offset: number;
  /** Brokers with metadata that the quorum lacks. They get no further metadata. */
  readonly brokers_ahead: readonly {
    readonly broker_id: number;
    readonly end_offset: number;
    readonly epoch: number;
  }[];
}

export interface SnapshotCreation {
  /** The snapshot has at least this end offset. */
  readonly end_offset: number;
  /** Null while it is being written. */
  readonly snapshot: KafkaSnapshot | null;
}

export interface KafkaQuorumVerification {
  readonly kind: "KafkaQuorumVerification";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  /** The digests cover the records below this offset. */
  readonly end_offset: number;
  readonly is_complete: boolean;
  readonly voters: readonly {
    readonly controller_id: number;
    /**
     * In the end equal or differs (from the digest of the majority), undecided (no digest has a
     * majority), damaged, or unavailable.
     */
    readonly state:
      | "waiting"
      | "scrubbing"
      | "computing"
      | "computed"
      | "equal"
      | "differs"
      | "undecided"
      | "damaged"
      | "unavailable";
    /** How far the voter is, or why it has no digest. */
    readonly detail: string | null;
    readonly digest: string | null;
    /** The fault for whose repair the controller has last restarted, and how long ago. */
    readonly last_repair: { readonly fault: string; readonly age_ms: number } | null;
  }[];
}

export interface KafkaQuorumDiagnostics {
  readonly kind: "KafkaQuorumDiagnostics";
  readonly metadata: { readonly self: string; readonly resource_name: string };
  readonly cluster_id: string;
  /**
   * emulator is a deployment at a loopback address, start is `quorate start`, machines is
   * `quorate controller`.
   */
  readonly host: "cloudflare" | "emulator" | "start" | "machines";
  /** The controller to which this gateway belongs, if any. */
  readonly gateway_controller_id: number | null;
  /** The clock of the gateway before the measurements. */
  readonly received_timestamp_ms: number;
  /** The same afterwards. */
  readonly replied_timestamp_ms: number;
  readonly is_authentication_required: boolean;
  /** Whether the gateway and all running controllers have one. */
  readonly has_authorizer: boolean;
  readonly has_bootstrap_token: boolean;
  /** The backups in R2. Null without a bucket. */
  readonly backups: {
    /** Null without a backup, and with an error. */
    readonly newest_timestamp_ms: number | null;
    /**
     * The last scheduled run that was skipped, because the newest backup had the whole log. Null
     * without one.
     */
    readonly unchanged_timestamp_ms: number | null;
    /** Why the bucket cannot be listed. */
    readonly error: string | null;
  } | null;
  readonly voters: readonly {
    readonly controller_id: number;
    readonly probe: {
      /** Equal for the controllers in one isolate. */
      readonly isolate_id: string;
      /** The airport code of Cloudflare's data centre. Null on other hosts, and if it is unknown. */
      readonly location: string | null;
      /** The shortest of up to 5 calls to each other voter. Null if none has succeeded. */
      readonly round_trips: readonly {
        readonly controller_id: number;
        readonly duration_ms: number | null;
      }[];
      /** The median time of up to 5 writes until they are durable. */
      readonly flush_ms: number;
      /** How far its clock is ahead of that of the gateway. */
      readonly clock_offset: { readonly min_ms: number; readonly max_ms: number };
      /** How the listeners of `quorate controller` are open to the network. Null on other hosts. */
      readonly network_warnings: readonly string[] | null;
    } | null;
    /** Why probe is null. */
    readonly error: string | null;
  }[];
}

export interface RegisteredCluster {
  readonly kind: "RegisteredCluster";
  readonly name: string;
  /** The base URL of the cluster's API, for clients and bridges. */
  readonly url: string;
  readonly state: "active" | "deleted" | "purged";
  /** The voters, as last reported to the registry. */
  readonly controller_ids: readonly number[];
  /** The regions of the first voters. */
  readonly regions: readonly string[];
  readonly jurisdiction: string | null;
  readonly properties: { readonly [name: string]: string };
  readonly created_timestamp_ms: number;
  /** When an active cluster is deleted. */
  readonly expiry_timestamp_ms: number | null;
  /** When a deleted cluster loses its storage. */
  readonly purge_timestamp_ms: number | null;
}

export interface RegisteredClusterList {
  readonly kind: "RegisteredClusterList";
  readonly metadata: { readonly self: string; readonly next: string | null };
  readonly data: readonly RegisteredCluster[];
}

/**
 * The request body of createCluster ("Create a cluster"). Takes the token of the deployment.
 * The response has the base URL of the cluster and its first access token. Repeat an
 * interrupted request to finish it. If the response was lost, the same request returns the
 * same token, as long as that is valid.
 */
export interface CreateClusterRequest {
  /** Default: that in the URL, or `default`. */
  readonly name?: string | undefined;
  readonly size?: 1 | 3 | 5 | undefined;
  readonly controller_ids?: readonly number[] | undefined;
  readonly regions?:
    | readonly (
        | "wnam"
        | "enam"
        | "sam"
        | "weur"
        | "eeur"
        | "apac"
        | "apac-ne"
        | "apac-se"
        | "oc"
        | "afr"
        | "me"
      )[]
    | undefined;
  readonly jurisdiction?: "eu" | "us" | "fedramp" | undefined;
  readonly properties?: { readonly [name: string]: string } | undefined;
  /** The cluster is deleted after this time. */
  readonly expires_in_seconds?: number | undefined;
  readonly cluster_id?: string | undefined;
  readonly release?: string | undefined;
  readonly metadata_version?: number | string | undefined;
  /** The principal of the first access token. Default: User:admin. */
  readonly admin_principal?: string | undefined;
  readonly features?: { readonly [name: string]: number } | undefined;
  /**
   * In place of controllers: all controllers of the deployment, on 127.0.0.1 at this port and
   * the next ones.
   */
  readonly first_port?: number | undefined;
  readonly controllers?:
    | readonly { readonly id: number; readonly host: string; readonly port: number }[]
    | undefined;
}

/**
 * The request body of addVoter ("Add a voter"). On Cloudflare, the first request creates the
 * controller. With `quorate controller` it must run as an observer, and kraft.version must
 * be 1. Until it has caught up, the error code is 40905: repeat the request.
 */
export interface AddVoterRequest {
  readonly controller_id: number;
  /** Default: the directory id with which the controller has fetched last. */
  readonly directory_id?: string | undefined;
  /** Default: the listeners that the controller has registered. */
  readonly listeners?:
    | readonly { readonly name: string; readonly host: string; readonly port: number }[]
    | undefined;
  /** On Cloudflare: the location hint of the new object. */
  readonly region?:
    | "wnam"
    | "enam"
    | "sam"
    | "weur"
    | "eeur"
    | "apac"
    | "apac-ne"
    | "apac-se"
    | "oc"
    | "afr"
    | "me"
    | undefined;
  /**
   * On Cloudflare: the port for brokers at each bridge, one of the nine from the first port of
   * the cluster. Default: the lowest free one.
   */
  readonly port?: number | undefined;
}

/**
 * The request body of transferLeadership ("Transfer the leadership to a voter"). Changes
 * wait until the voter has the whole log and is elected. If it does not have the log within
 * 1 s, the leader stays and the error code is 40905.
 */
export interface TransferLeadershipRequest {
  readonly controller_id: number;
}

/**
 * The request body of enableMaintenance ("Reserve a broker for a restart, and move its
 * leaderships away"). The stop check and the reservation are one decision. The error code is
 * 40905 while partitions need the broker, or another holder has it. The broker can be
 * stopped when maintenance.state is drained.
 */
export interface EnableMaintenanceRequest {
  /** A name that no other client uses. */
  readonly holder: string;
  /**
   * Accept the effect on partitions that have too few other replicas, such as those with one
   * replica. Default: false.
   */
  readonly allow_unavoidable?: boolean | undefined;
  /** Skip the stop check. Default: false. */
  readonly force?: boolean | undefined;
}

/** The request body of setClusterConfig ("Set a config of all brokers"). */
export interface SetClusterConfigRequest {
  readonly value: string;
}

/**
 * The request body of alterClusterConfigs ("Alter configs of all brokers"). The changes are
 * atomic.
 */
export interface AlterClusterConfigsRequest {
  readonly data: readonly {
    /** The name of a config. */
    readonly name: string;
    readonly value?: string | null | undefined;
    /** Default: "SET". */
    readonly operation?: "SET" | "DELETE" | "APPEND" | "SUBTRACT" | undefined;
  }[];
  /** Default: false. */
  readonly validate_only?: boolean | undefined;
}

/** The request body of setBrokerConfig ("Set a config of a broker"). */
export type SetBrokerConfigRequest = SetClusterConfigRequest;

/**
 * The request body of alterBrokerConfigs ("Alter configs of a broker"). The changes are
 * atomic.
 */
export type AlterBrokerConfigsRequest = AlterClusterConfigsRequest;

/**
 * The request body of registerBroker ("Register a broker"). The broker is fenced until its
 * heartbeats report that it has read the log up to its registration. Registering the same
 * incarnation again returns the same broker epoch. The id must not be that of a voter.
 */
export interface RegisterBrokerRequest {
  readonly broker_id: number;
  /** A Kafka UUID, new for each start of the broker. Default: a random UUID. */
  readonly incarnation_id?: string | undefined;
  readonly listeners: readonly {
    readonly name: string;
    readonly host: string;
    readonly port: number;
    /** Default: "PLAINTEXT". */
    readonly security_protocol?: "PLAINTEXT" | "SSL" | "SASL_PLAINTEXT" | "SASL_SSL" | undefined;
  }[];
  readonly rack?: string | null | undefined;
  /** The ids of the log directories. Default: one random UUID. */
  readonly log_dirs?: readonly string[] | undefined;
  /** The supported features. Default: the finalized features of the cluster. */
  readonly features?:
    | readonly {
        readonly name: string;
        readonly min_version: number;
        readonly max_version: number;
      }[]
    | undefined;
}

/**
 * The request body of sendHeartbeat ("Send a broker heartbeat"). Send one every two seconds.
 * A broker without a heartbeat for broker.session.timeout.ms (default: 9000) is fenced.
 */
export interface SendHeartbeatRequest {
  readonly broker_epoch: number;
  /** The offset up to which the broker has read the metadata log. */
  readonly current_metadata_offset: number;
  /** Default: false. */
  readonly want_fence?: boolean | undefined;
  /** Default: false. */
  readonly want_shut_down?: boolean | undefined;
}

/**
 * The request body of alterConfigsOfTopics ("Alter configs of several topics"). The changes
 * of one topic are atomic. Each topic succeeds or fails on its own.
 */
export interface AlterConfigsOfTopicsRequest {
  readonly data: readonly {
    readonly topic_name: string;
    readonly configs: readonly {
      /** The name of a config. */
      readonly name: string;
      readonly value?: string | null | undefined;
      /** Default: "SET". */
      readonly operation?: "SET" | "DELETE" | "APPEND" | "SUBTRACT" | undefined;
    }[];
  }[];
  /** Default: false. */
  readonly validate_only?: boolean | undefined;
}

/** The request body of setTopicConfig ("Set a config of a topic"). */
export type SetTopicConfigRequest = SetClusterConfigRequest;

/**
 * The request body of alterTopicConfigs ("Alter configs of a topic"). The changes are
 * atomic.
 */
export type AlterTopicConfigsRequest = AlterClusterConfigsRequest;

/** The request body of setGroupConfig ("Set a config of a group"). */
export type SetGroupConfigRequest = SetClusterConfigRequest;

/**
 * The request body of alterGroupConfigs ("Alter configs of a group"). The changes are
 * atomic.
 */
export type AlterGroupConfigsRequest = AlterClusterConfigsRequest;

/**
 * The request body of setClientMetricsConfig ("Set a config of a client metrics
 * subscription").
 */
export type SetClientMetricsConfigRequest = SetClusterConfigRequest;

/**
 * The request body of alterClientMetricsConfigs ("Alter configs of a client metrics
 * subscription"). The changes are atomic.
 */
export type AlterClientMetricsConfigsRequest = AlterClusterConfigsRequest;

/**
 * The request body of alterReassignments ("Start or cancel partition reassignments"). Each
 * partition succeeds or fails on its own. Null replicas cancel a reassignment.
 */
export interface AlterReassignmentsRequest {
  readonly data: readonly {
    readonly topic_name: string;
    readonly partition_id: number;
    readonly replicas: readonly number[] | null;
  }[];
  /** Default: true. */
  readonly allow_replication_factor_change?: boolean | undefined;
}

/** The request body of startReassignment ("Reassign a partition"). */
export interface StartReassignmentRequest {
  readonly replicas: readonly number[];
}

/**
 * The request body of createTopic ("Create a topic"). Takes either partitions_count and
 * replication_factor or replicas_assignments. Absent values are the defaults of the cluster.
 */
export interface CreateTopicRequest {
  readonly topic_name: string;
  /** Default: -1. */
  readonly partitions_count?: number | undefined;
  /** Default: -1. */
  readonly replication_factor?: number | undefined;
  readonly replicas_assignments?: { readonly [name: string]: readonly number[] } | undefined;
  readonly configs?: readonly { readonly name: string; readonly value: string }[] | undefined;
  /** Default: false. */
  readonly validate_only?: boolean | undefined;
}

/** The request body of updateTopicPartitions ("Add partitions to a topic"). */
export interface UpdateTopicPartitionsRequest {
  /** The new total number of partitions. */
  readonly partitions_count: number;
  /** Default: false. */
  readonly validate_only?: boolean | undefined;
}

/**
 * The request body of electLeaders ("Elect leaders"). PREFERRED elects the preferred leader.
 * UNCLEAN elects any active replica of a partition without a leader and may lose records.
 * Without partitions, the election covers every partition that needs one.
 */
export interface ElectLeadersRequest {
  readonly election_type: "PREFERRED" | "UNCLEAN";
  readonly partitions?:
    | readonly { readonly topic_name: string; readonly partition_id: number }[]
    | null
    | undefined;
}

/**
 * The request body of startOperation ("Start an operation"). The goal decommission takes
 * broker_ids, replication-factor takes topic_name and replication_factor, and assignments
 * takes assignments. Refused during another operation, and in a quorum with Apache
 * controllers.
 */
export interface StartOperationRequest {
  readonly goal: "decommission" | "rebalance" | "replication-factor" | "assignments";
  readonly broker_ids?: readonly number[] | undefined;
  readonly topic_name?: string | undefined;
  readonly replication_factor?: number | undefined;
  readonly assignments?:
    | readonly {
        readonly topic_name: string;
        readonly partition_id: number;
        readonly replicas: readonly number[];
      }[]
    | undefined;
  /**
   * The replication throttle of each broker; 0 for none. An operation starts with 50 MiB/s by
   * default.
   */
  readonly rate_bytes_per_second?: number | undefined;
  /** The concurrent moves from and to each broker. Default: 5. */
  readonly max_moves_per_broker?: number | undefined;
  /**
   * A Kafka UUID. If the latest operation has this id, the request only describes it. Default:
   * a random UUID.
   */
  readonly operation_id?: string | undefined;
  /** Default: false. */
  readonly validate_only?: boolean | undefined;
}

/** The request body of throttleOperation ("Change the rate of the operation"). */
export interface ThrottleOperationRequest {
  /**
   * The replication throttle of each broker; 0 for none. An operation starts with 50 MiB/s by
   * default.
   */
  readonly rate_bytes_per_second: number;
}

/**
 * The request body of recommissionBrokers ("Let decommissioned brokers get replicas again").
 * Moves nothing. A rebalance fills them.
 */
export interface RecommissionBrokersRequest {
  readonly broker_ids: readonly number[];
}

/**
 * The request body of decommissionBrokers ("Decommission several brokers"). Starts an
 * operation that moves all replicas to other brokers. It neither stops nor unregisters a
 * broker.
 */
export type DecommissionBrokersRequest = RecommissionBrokersRequest;

/**
 * The request body of createAccessToken ("Create an access token"). The token has the
 * permissions of its principal. Only this response contains the token.
 */
export interface CreateAccessTokenRequest {
  /** The principal of the token. Default: the caller's principal. */
  readonly principal?: string | undefined;
  readonly description?: string | undefined;
  /** The lifetime in seconds. Null (the default): the token does not expire. */
  readonly expires_in_seconds?: number | null | undefined;
}

/**
 * The request body of rotateAccessToken ("Rotate an access token"). Only this response
 * contains the new token. No permission is needed for the caller's own token.
 */
export interface RotateAccessTokenRequest {
  /**
   * The seconds for which the previous secret stays valid, except for changes of tokens. Its
   * later use revokes the token. Default: 0.
   */
  readonly overlap_seconds?: number | undefined;
}

/** The request body of createAcl ("Create an ACL"). */
export interface CreateAclRequest {
  readonly resource_type:
    | "TOPIC"
    | "GROUP"
    | "CLUSTER"
    | "TRANSACTIONAL_ID"
    | "DELEGATION_TOKEN"
    | "USER";
  readonly resource_name: string;
  readonly pattern_type: "LITERAL" | "PREFIXED";
  readonly principal: string;
  readonly host: string;
  readonly operation:
    | "ALL"
    | "READ"
    | "WRITE"
    | "CREATE"
    | "DELETE"
    | "ALTER"
    | "DESCRIBE"
    | "CLUSTER_ACTION"
    | "DESCRIBE_CONFIGS"
    | "ALTER_CONFIGS"
    | "IDEMPOTENT_WRITE"
    | "CREATE_TOKENS"
    | "DESCRIBE_TOKENS"
    | "TWO_PHASE_COMMIT";
  readonly permission: "DENY" | "ALLOW";
}

/** The request body of createAcls ("Create ACLs"). Each entry succeeds or fails on its own. */
export interface CreateAclsRequest {
  readonly data: readonly {
    readonly resource_type:
      | "TOPIC"
      | "GROUP"
      | "CLUSTER"
      | "TRANSACTIONAL_ID"
      | "DELEGATION_TOKEN"
      | "USER";
    readonly resource_name: string;
    readonly pattern_type: "LITERAL" | "PREFIXED";
    readonly principal: string;
    readonly host: string;
    readonly operation:
      | "ALL"
      | "READ"
      | "WRITE"
      | "CREATE"
      | "DELETE"
      | "ALTER"
      | "DESCRIBE"
      | "CLUSTER_ACTION"
      | "DESCRIBE_CONFIGS"
      | "ALTER_CONFIGS"
      | "IDEMPOTENT_WRITE"
      | "CREATE_TOKENS"
      | "DESCRIBE_TOKENS"
      | "TWO_PHASE_COMMIT";
    readonly permission: "DENY" | "ALLOW";
  }[];
}

/**
 * The request body of setScramCredential ("Set a SCRAM credential of a user"). Takes either
 * a password, which the gateway salts and does not store, or a password that the client has
 * salted (PBKDF2).
 */
export interface SetScramCredentialRequest {
  readonly password?: string | undefined;
  readonly salted_password?: string | undefined;
  readonly salt?: string | undefined;
  /** Default: 8192. */
  readonly iterations?: number | undefined;
}

/**
 * The request body of alterClientQuotas ("Alter the quotas of an entity"). The changes are
 * atomic. A null value removes the quota.
 */
export interface AlterClientQuotasRequest {
  readonly entity: {
    readonly user?: string | null | undefined;
    readonly "client-id"?: string | null | undefined;
    readonly ip?: string | null | undefined;
  };
  readonly quotas: readonly { readonly name: string; readonly value: number | null }[];
  /** Default: false. */
  readonly validate_only?: boolean | undefined;
}

/**
 * The request body of updateFeatures ("Update feature levels"). The updates are atomic.
 * Level 0 disables a feature.
 */
export interface UpdateFeaturesRequest {
  readonly data: readonly {
    readonly feature_name: string;
    readonly level: number;
    /** Default: "UPGRADE". */
    readonly upgrade_type?: "UPGRADE" | "SAFE_DOWNGRADE" | "UNSAFE_DOWNGRADE" | undefined;
  }[];
  /** Default: false. */
  readonly validate_only?: boolean | undefined;
}

/**
 * The request body of finishRestore ("Create the cluster from the uploaded snapshot"). Takes
 * the bootstrap token. Formats all controllers, with new directory ids and a higher epoch.
 * It does not check the records of the snapshot or compare them with brokers, as `quorate
 * restore` does. A repeated request returns the same response, but no access token that was
 * revoked.
 */
export interface FinishRestoreRequest {
  readonly cluster_id: string;
  readonly end_offset: number;
  readonly epoch: number;
  readonly size_bytes: number;
  /** The highest epoch that a broker or a former controller has reached. Default: 0. */
  readonly highest_epoch?: number | undefined;
  /**
   * Whether each broker is known to have applied no record beyond end_offset. A broker with a
   * few more records is then told to truncate them. Default: false.
   */
  readonly is_complete?: boolean | undefined;
  readonly controllers: readonly {
    readonly id: number;
    readonly host: string;
    readonly port: number;
  }[];
  /** Default: "User:admin". */
  readonly admin_principal?: string | undefined;
}

/**
 * The request body of uploadRestorePart ("Upload a part of the snapshot to restore"). Takes
 * the bootstrap token. Send the checkpoint file of a backup in order, in parts of at most
 * 750 KiB. A controller that restarts loses its parts: begin again at position 0.
 */
export interface UploadRestorePartRequest {
  readonly end_offset: number;
  readonly epoch: number;
  /** The bytes, in base64. */
  readonly data: string;
}

/**
 * The request body of registerCluster ("Create empty controllers, as the target of a restore
 * or an import").
 */
export interface RegisterClusterRequest {
  readonly size?: 1 | 3 | 5 | undefined;
  readonly controller_ids?: readonly number[] | undefined;
  readonly regions?:
    | readonly (
        | "wnam"
        | "enam"
        | "sam"
        | "weur"
        | "eeur"
        | "apac"
        | "apac-ne"
        | "apac-se"
        | "oc"
        | "afr"
        | "me"
      )[]
    | undefined;
  readonly jurisdiction?: "eu" | "us" | "fedramp" | undefined;
  readonly properties?: { readonly [name: string]: string } | undefined;
  /** The cluster is deleted after this time. */
  readonly expires_in_seconds?: number | undefined;
}

/**
 * The request body of updateCluster ("Replace the properties or the expiry of a cluster").
 * Other properties restart all its controllers. A null removes the expiry.
 */
export interface UpdateClusterRequest {
  readonly properties?: { readonly [name: string]: string } | undefined;
  readonly expires_in_seconds?: number | null | undefined;
}
