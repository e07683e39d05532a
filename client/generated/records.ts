// Generated from the schemas in src/protocol/records by `npm run generate`. Do not edit.

/**
 * The fields of each record type. A field is optional if some versions of the record lack it, or if
 * it is omitted while it has its default. UUIDs and bytes are base64, and secrets are "[hidden]".
 */
export interface LogRecordData {
  readonly LEADER_CHANGE: {
    readonly version: number;
    readonly leaderId: number;
    readonly voters: readonly { readonly voterId: number; readonly voterDirectoryId?: string }[];
    readonly grantingVoters: readonly {
      readonly voterId: number;
      readonly voterDirectoryId?: string;
    }[];
  };
  readonly SNAPSHOT_HEADER: {
    readonly version: number;
    readonly lastContainedLogTimestamp: number;
  };
  readonly SNAPSHOT_FOOTER: { readonly version: number };
  readonly KRAFT_VERSION: { readonly version: number; readonly kRaftVersion: number };
  readonly KRAFT_VOTERS: {
    readonly version: number;
    readonly voters: readonly {
      readonly voterId: number;
      readonly voterDirectoryId: string;
      readonly endpoints: readonly {
        readonly name: string;
        readonly host: string;
        readonly port: number;
      }[];
      readonly kRaftVersionFeature: {
        readonly minSupportedVersion: number;
        readonly maxSupportedVersion: number;
      };
    }[];
  };
  readonly REGISTER_BROKER_RECORD: {
    readonly brokerId: number;
    readonly isMigratingZkBroker?: boolean;
    readonly incarnationId: string;
    readonly brokerEpoch: number;
    readonly endPoints: readonly {
      readonly name: string;
      readonly host: string;
      readonly port: number;
      readonly securityProtocol: number;
    }[];
    readonly features: readonly {
      readonly name: string;
      readonly minSupportedVersion: number;
      readonly maxSupportedVersion: number;
    }[];
    readonly rack: string | null;
    readonly fenced: boolean;
    readonly inControlledShutdown?: boolean;
    readonly logDirs?: readonly string[];
    readonly cordonedLogDirs?: readonly string[] | null;
  };
  readonly UNREGISTER_BROKER_RECORD: { readonly brokerId: number; readonly brokerEpoch: number };
  readonly TOPIC_RECORD: { readonly name: string; readonly topicId: string };
  readonly PARTITION_RECORD: {
    readonly partitionId: number;
    readonly topicId: string;
    readonly replicas: readonly number[];
    readonly isr: readonly number[];
    readonly removingReplicas: readonly number[];
    readonly addingReplicas: readonly number[];
    readonly leader: number;
    readonly leaderRecoveryState?: number;
    readonly leaderEpoch: number;
    readonly partitionEpoch: number;
    readonly directories?: readonly string[];
    readonly eligibleLeaderReplicas?: readonly number[] | null;
    readonly lastKnownElr?: readonly number[] | null;
  };
  readonly CONFIG_RECORD: {
    readonly resourceType: number;
    readonly resourceName: string;
    readonly name: string;
    readonly value: string | null;
  };
  readonly PARTITION_CHANGE_RECORD: {
    readonly partitionId: number;
    readonly topicId: string;
    readonly isr?: readonly number[] | null;
    readonly leader?: number;
    readonly replicas?: readonly number[] | null;
    readonly removingReplicas?: readonly number[] | null;
    readonly addingReplicas?: readonly number[] | null;
    readonly leaderRecoveryState?: number;
    readonly directories?: readonly string[] | null;
    readonly eligibleLeaderReplicas?: readonly number[] | null;
    readonly lastKnownElr?: readonly number[] | null;
  };
  readonly FENCE_BROKER_RECORD: { readonly id: number; readonly epoch: number };
  readonly UNFENCE_BROKER_RECORD: { readonly id: number; readonly epoch: number };
  readonly REMOVE_TOPIC_RECORD: { readonly topicId: string };
  readonly DELEGATION_TOKEN_RECORD: {
    readonly owner: string;
    readonly requester: string;
    readonly renewers: readonly string[];
    readonly issueTimestamp: number;
    readonly maxTimestamp: number;
    readonly expirationTimestamp: number;
    readonly tokenId: string;
  };
  readonly USER_SCRAM_CREDENTIAL_RECORD: {
    readonly name: string;
    readonly mechanism: number;
    readonly salt: string;
    readonly storedKey: string;
    readonly serverKey: string;
    readonly iterations: number;
  };
  readonly FEATURE_LEVEL_RECORD: { readonly name: string; readonly featureLevel: number };
  readonly CLIENT_QUOTA_RECORD: {
    readonly entity: readonly { readonly entityType: string; readonly entityName: string | null }[];
    readonly key: string;
    readonly value: number;
    readonly remove: boolean;
  };
  readonly PRODUCER_IDS_RECORD: {
    readonly brokerId: number;
    readonly brokerEpoch: number;
    readonly nextProducerId: number;
  };
  readonly BROKER_REGISTRATION_CHANGE_RECORD: {
    readonly brokerId: number;
    readonly brokerEpoch: number;
    readonly fenced?: number;
    readonly inControlledShutdown?: number;
    readonly logDirs?: readonly string[];
    readonly cordonedLogDirs?: readonly string[] | null;
  };
  readonly ACCESS_CONTROL_ENTRY_RECORD: {
    readonly id: string;
    readonly resourceType: number;
    readonly resourceName: string;
    readonly patternType: number;
    readonly principal: string;
    readonly host: string;
    readonly operation: number;
    readonly permissionType: number;
  };
  readonly REMOVE_ACCESS_CONTROL_ENTRY_RECORD: { readonly id: string };
  readonly NO_OP_RECORD: Readonly<Record<string, never>>;
  readonly ZK_MIGRATION_STATE_RECORD: { readonly zkMigrationState: number };
  readonly REMOVE_USER_SCRAM_CREDENTIAL_RECORD: {
    readonly name: string;
    readonly mechanism: number;
  };
  readonly BEGIN_TRANSACTION_RECORD: { readonly name?: string | null };
  readonly END_TRANSACTION_RECORD: Readonly<Record<string, never>>;
  readonly ABORT_TRANSACTION_RECORD: { readonly reason?: string | null };
  readonly REMOVE_DELEGATION_TOKEN_RECORD: { readonly tokenId: string };
  readonly REGISTER_CONTROLLER_RECORD: {
    readonly controllerId: number;
    readonly incarnationId: string;
    readonly zkMigrationReady: boolean;
    readonly endPoints: readonly {
      readonly name: string;
      readonly host: string;
      readonly port: number;
      readonly securityProtocol: number;
    }[];
    readonly features: readonly {
      readonly name: string;
      readonly minSupportedVersion: number;
      readonly maxSupportedVersion: number;
    }[];
  };
  readonly CLEAR_ELR_RECORD: { readonly topicName: string };
  readonly UNREGISTER_CONTROLLER_RECORD: { readonly controllerId: number };
  readonly ACCESS_TOKEN_RECORD: {
    readonly tokenId: string;
    readonly principal: string;
    readonly secretHash: string;
    readonly description: string;
    readonly createdTimestamp: number;
    readonly expirationTimestamp: number;
    readonly previousSecretHash?: string | null;
    readonly previousExpirationTimestamp?: number;
  };
  readonly REMOVE_ACCESS_TOKEN_RECORD: { readonly tokenId: string };
  readonly REMEMBERED_ANSWER_RECORD: {
    readonly principal: string;
    readonly key: string;
    readonly fingerprint: string;
    readonly apiKey: number;
    readonly apiVersion: number;
    readonly answer: string;
    readonly expirationTimestamp: number;
    readonly offset?: number;
    readonly epoch?: number;
  };
  readonly FORGET_ANSWERS_RECORD: {
    readonly throughTimestamp: number;
    readonly maxAnswers: number;
  };
  readonly OPERATION_RECORD: {
    readonly operationId: string;
    readonly requestId: string;
    readonly kind: string;
    readonly description: string;
    readonly brokerIds: readonly number[];
    readonly topicId: string;
    readonly replicationFactor: number;
    readonly targetPages: number;
    readonly principal: string;
    readonly startedMs: number;
    readonly endedMs: number;
    readonly state: string;
    readonly pauseReason: string | null;
    readonly epoch: number;
    readonly rateBytesPerSecond: number;
    readonly maxMovesPerBroker: number;
    readonly destinationIds: readonly number[];
    readonly leavingBrokerIds: readonly number[];
    readonly finishedMoves: number;
    readonly waitingMoves: number;
    readonly moves: readonly {
      readonly topicId: string;
      readonly partitionIndex: number;
      readonly from: readonly number[];
      readonly to: readonly number[];
      readonly isLastStep: boolean;
      readonly startedMs: number;
    }[];
    readonly throttledTopics: readonly {
      readonly topicId: string;
      readonly isLeader: boolean;
      readonly entries: readonly string[];
      readonly wasSet: boolean;
    }[];
    readonly throttledBrokers: readonly {
      readonly brokerId: number;
      readonly isLeader: boolean;
      readonly value: string;
      readonly previous: string | null;
    }[];
    readonly blockedCount: number;
    readonly blockers: readonly {
      readonly topicId: string;
      readonly partitionIndex: number;
      readonly reason: string;
    }[];
    readonly topics?: readonly string[];
    readonly excludeTopics?: readonly string[];
    readonly toBrokerIds?: readonly number[];
    readonly acceptedRisks?: readonly string[];
    readonly awaitsTargets?: boolean;
  };
  readonly OPERATION_TARGETS_RECORD: {
    readonly page: number;
    readonly targets: readonly {
      readonly topicId: string;
      readonly partitionIndex: number;
      readonly replicas: readonly number[];
    }[];
  };
  readonly BROKER_MAINTENANCE_RECORD: {
    readonly brokerId: number;
    readonly state: string;
    readonly holder: string;
  };
  readonly TOPIC_POLICY_RECORD: {
    readonly name: string;
    readonly patternType: string;
    readonly pattern: string;
    readonly action: string;
    readonly deletionProtection: boolean;
    readonly bounds: readonly {
      readonly name: string;
      readonly min: string | null;
      readonly max: string | null;
      readonly allowed: readonly string[];
    }[];
    readonly namePrefixes: readonly string[];
  };
  readonly REMOVE_TOPIC_POLICY_RECORD: { readonly name: string };
  readonly TOPIC_EXEMPTION_RECORD: { readonly topicId: string; readonly expirationMs: number };
  readonly LOG_GAP_RECORD: {
    readonly sourceEndOffset: number;
    readonly sourceEpoch: number;
    readonly endOffset: number;
  };
  readonly KEPT_PROPERTIES_RECORD: {
    readonly properties: readonly { readonly name: string; readonly value: string | null }[];
    readonly removalTimestamp: number;
  };
}
