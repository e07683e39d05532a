/**
 * Requests of the gateway to a controller, and the replies. All are plain data that survives a structured clone, because
 * they cross an RPC boundary. Changes are Kafka requests; reads have a form of their own. Replies contain the offset and the
 * epoch as of which they are valid.
 */

import type { ErrorName } from "../../base/error-code.ts";
import type { ApiName } from "../../protocol/apis.ts";
import type { Snapshot } from "../../raft/storage/snapshot-store.ts";
import type { AclFilter } from "../../state/acls/acl-filter.ts";
import type { AuthorizedAction } from "../../state/acls/authorizer.ts";
import type { MaintenanceChange } from "../../state/brokers/decide-maintenance.ts";
import type {
  BrokerState,
  ConfigResource,
  PartitionMark,
} from "../../state/model/metadata-view.ts";
import type { MinIsrState } from "../../state/partitions/min-isr.ts";
import type { AccessTokenFacts, TokenChange } from "./access-tokens.ts";
import type { ControllerFacts, MemberState } from "./controller-facts.ts";
import type { ControllerStatus } from "./controller-status.ts";
import type { FormatDocument } from "./format-document.ts";
import type { Idempotency } from "./idempotency.ts";
import type { LogRecordJson } from "./log-record.ts";
import type { PlanGoal, RequestedChange, VisibleOperation } from "./operations.ts";
import type { ProbeRequest } from "./probe.ts";
import type { ImageItem, ReadResult } from "./read-result.ts";
import type { RequestIdentity } from "./request-identity.ts";
import type { CopyPart, CopyRange, SnapshotPart } from "./restore.ts";
import type { ResultJson } from "./result-json.ts";
import type { SnapshotAction, StorageFacts } from "./snapshots.ts";
import type { VerificationReport } from "./verification.ts";

/** The changes that the gateway sends as Kafka requests, in their newest version. */
export type WriteApi =
  | "createTopics"
  | "deleteTopics"
  | "createPartitions"
  | "incrementalAlterConfigs"
  | "createAcls"
  | "deleteAcls"
  | "alterPartitionReassignments"
  | "electLeaders"
  | "updateFeatures"
  | "alterClientQuotas"
  | "alterUserScramCredentials"
  | "brokerRegistration"
  | "brokerHeartbeat"
  | "unregisterBroker"
  | "unregisterController"
  | "addRaftVoter"
  | "removeRaftVoter";

/** A page of a long list: at most `limit` items after a position. */
export interface Page {
  /** The position from the previous page; null for the first page. */
  readonly after: string | null;
  readonly limit: number;
}

/** A resource with configs. The name of a broker is its id; an empty name stands for the defaults of all brokers. */
export interface ConfigResourceRef {
  readonly type: "topic" | "broker" | "group" | "client-metrics";
  readonly name: string;
}

/** A resource with an ETag. */
export type TaggedResource =
  | { readonly kind: "topic"; readonly name: string }
  | ({ readonly kind: "configs" } & { readonly resource: ConfigResourceRef });

/** Refuses a change unless the resource has one of these ETags. "*" matches any ETag. */
export interface Precondition {
  readonly resource: TaggedResource;
  readonly etags: readonly string[];
}

/** A resource with its configs, or only one partition or config of it. The empty name of a broker stands for all. */
export interface HistoryResource {
  readonly type: keyof typeof ConfigResource;
  readonly name: string;
  readonly partitionIndex: number | null;
  readonly configName: string | null;
}

/** Reads of the log and of earlier states. A null offset stands for the newest one. */
export type PastRead =
  | { readonly what: "history"; readonly resource: HistoryResource; readonly page: Page }
  | {
      readonly what: "diff";
      readonly fromOffset: number;
      readonly toOffset: number;
      /** Null for all kinds. */
      readonly kinds: readonly ImageItem["kind"][] | null;
      /** Leaves out the partitions of topics that exist at only one of the offsets. */
      readonly omitsImplied?: boolean;
      readonly page: Page;
    }
  | {
      readonly what: "log-batch";
      readonly offset: number | null;
      readonly timestampMs: number | null;
    }
  | {
      readonly what: "timeline";
      readonly fromOffset: number;
      readonly toOffset: number | null;
      readonly samples: number;
    }
  | { readonly what: "elections"; readonly page: Page }
  | { readonly what: "voter-sets"; readonly page: Page };

/** Reads that pass over many partitions, in parts at one offset. `from` is the `next` of the previous part. */
export type SurveyRead = { readonly from: string | null } & (
  | { readonly what: "min-isr-counts" }
  /** A null id stands for all brokers. */
  | { readonly what: "replica-counts"; readonly brokerId: number | null }
  | {
      readonly what: "stop-risks";
      readonly brokerIds: readonly number[];
      readonly absentIds: readonly number[];
    }
);

export type ReadOf<W extends MetadataRead["what"]> = Extract<MetadataRead, { what: W }>;

export type MetadataRead =
  | PastRead
  | { readonly what: "counts"; readonly after: string | null }
  | SurveyRead
  | { readonly what: "heartbeats" }
  | { readonly what: "absent-brokers" }
  | {
      readonly what: "marked-partitions";
      readonly mark: PartitionMark | MinIsrState;
      readonly page: Page;
    }
  | { readonly what: "cluster" }
  | { readonly what: "features" }
  | { readonly what: "brokers" }
  | { readonly what: "broker"; readonly brokerId: number }
  | { readonly what: "controllers" }
  | {
      readonly what: "topics";
      readonly page: Page;
      readonly prefix?: string | undefined;
      /** Reads every partition, for `replicationFactors`. */
      readonly includesFactors?: boolean;
    }
  | {
      readonly what: "topic";
      readonly name: string;
      /** A range of partition indexes; all partitions when absent. */
      readonly partitions?: { readonly from: number; readonly limit: number };
    }
  | { readonly what: "configs"; readonly resource: ConfigResourceRef }
  | { readonly what: "all-topic-configs"; readonly page: Page }
  | { readonly what: "all-broker-configs"; readonly page: Page }
  | {
      /** The names of all resources of a type that have configs (KIP-1142). */
      readonly what: "config-resources";
      readonly type: "group" | "client-metrics";
      readonly page: Page;
    }
  | { readonly what: "replicas-of-broker"; readonly brokerId: number; readonly page: Page }
  | {
      readonly what: "reassignments";
      /** Null for the reassignments of all topics. */
      readonly topic: string | null;
      readonly page: Page;
    }
  | { readonly what: "plan"; readonly goal: PlanGoal; readonly page: Page }
  | { readonly what: "operation" }
  | { readonly what: "acls"; readonly filter: AclFilter; readonly page: Page }
  | { readonly what: "quotas"; readonly page: Page }
  | { readonly what: "scram-credentials"; readonly page: Page }
  | { readonly what: "access-tokens"; readonly page: Page }
  | { readonly what: "access-token"; readonly tokenId: string }
  | { readonly what: "image"; readonly page: Page }
  | { readonly what: "quorum" };

/**
 * The consistency of a read. `committed`: linearizable, by a read barrier of the active controller. `min-offset`: any
 * committed state that includes this offset. `at-offset`: the state at exactly this offset, which must be the last one of a
 * batch.
 */
export type Consistency =
  | { readonly kind: "committed" }
  | {
      readonly kind: "min-offset" | "at-offset";
      readonly offset: number;
      /**
       * Whether a controller that is not active may answer. It waits up to a second for an offset that it does not have yet.
       */
      readonly anywhere: boolean;
    };

/** Selects records of the log. Null matches all. */
export interface LogFilter {
  /** Type names of the API, for example "TOPIC_RECORD". */
  readonly types: readonly string[] | null;
  readonly topic: string | null;
  readonly brokerId: number | null;
}

/** A null `sender` stands for the gateway itself, which has all permissions. */
export type ApiRequest =
  /** Any controller: its own state. Works without a leader. */
  | { readonly kind: "status" }
  /** Any controller: its metrics. */
  | { readonly kind: "metrics"; readonly sender: RequestIdentity | null }
  /** Any controller: its Raft state for a client. Works without a leader. The host serves `probe`. */
  | { readonly kind: "member"; readonly sender: RequestIdentity; readonly probe?: ProbeRequest }
  /** Any controller: a part of its snapshot or its log. Works without a leader. */
  | { readonly kind: "copy"; readonly sender: RequestIdentity; readonly range: CopyRange }
  /** Any controller: formats it. Idempotent for the same document; another one is refused. */
  | { readonly kind: "format"; readonly document: FormatDocument; readonly usesUpload?: boolean }
  /** An unformatted controller: stores a part of the snapshot for a `format` with `usesUpload`. */
  | { readonly kind: "upload-snapshot"; readonly part: SnapshotPart }
  /**
   * Any controller: resolves a release and feature levels to `format-levels`, or refuses them with the allowed values.
   * `release` is a name such as "4.0" or "4.0-IV3"; null stands for the default release.
   */
  | {
      readonly kind: "resolve-format";
      readonly release: string | null;
      readonly features: Readonly<Record<string, number>>;
    }
  /** Active controller: executes a Kafka request. `body` is the `RequestInit` of the API. */
  | {
      readonly kind: "write";
      readonly sender: RequestIdentity | null;
      readonly api: WriteApi;
      readonly body: unknown;
      readonly precondition?: Precondition;
      readonly idempotency?: Idempotency;
    }
  /** Active controller: creates, rotates or revokes an access token. */
  | {
      readonly kind: "change-token";
      readonly sender: RequestIdentity | null;
      readonly change: TokenChange;
    }
  /** Active controller: starts or controls the operation that moves replicas. Safe to repeat. */
  | {
      readonly kind: "change-operation";
      readonly sender: RequestIdentity | null;
      readonly change: RequestedChange;
    }
  /** Active controller: hands over to a voter and replies `not-controller`, so that the call is repeated at the successor. */
  | {
      readonly kind: "transfer-leadership";
      readonly sender: RequestIdentity;
      readonly controllerId: number;
    }
  /** Active controller: enables or disables the maintenance of a broker. */
  | {
      readonly kind: "change-maintenance";
      readonly sender: RequestIdentity;
      readonly change: MaintenanceChange;
    }
  /** Active controller: lists, creates or reads its snapshots. */
  | {
      readonly kind: "snapshot";
      readonly sender: RequestIdentity | null;
      readonly action: SnapshotAction;
    }
  /** Active controller: reports the last verification of all voters. With `starts` it begins one, unless one is running. */
  | { readonly kind: "verify"; readonly sender: RequestIdentity; readonly starts: boolean }
  /** Active controller: authenticates the sender and checks a permission. */
  | {
      readonly kind: "authenticate";
      readonly sender: RequestIdentity;
      readonly right: AuthorizedAction | null;
    }
  /** Committed metadata, from the active controller unless `consistency` permits others. */
  | {
      readonly kind: "read";
      readonly sender: RequestIdentity | null;
      readonly read: MetadataRead;
      readonly consistency?: Consistency;
      /**
       * False for a read that shares its call with others: the controller then replies `behind` instead of waiting for an
       * offset.
       */
      readonly waits?: boolean;
      /** True for the check of readiness: the active controller replies `stalled` while it cannot commit changes. */
      readonly requiresProgress?: boolean;
    }
  /** Active controller: the committed log from `fromOffset`. Waits up to `maxWaitMs` for the first record. */
  | {
      readonly kind: "log";
      readonly sender: RequestIdentity | null;
      readonly form: "records" | "raw";
      /** -1 for the start of the log. */
      readonly fromOffset: number;
      /** Reads the records below `fromOffset` instead, newest first. */
      readonly backwards?: boolean;
      readonly maxRecords: number;
      readonly maxWaitMs: number;
      /** Only for the form `records`. */
      readonly filter?: LogFilter;
      /**
       * Whether the read may share a call with equal reads. The replies to all of them, also refusals, then arrive together.
       */
      readonly together?: boolean;
    };

/** Whether a request can append metadata records. */
export function isChange({ kind }: ApiRequest): boolean {
  return kind === "write" || kind.startsWith("change-");
}

export type ApiReply =
  | { readonly kind: "status"; readonly status: ControllerStatus }
  | { readonly kind: "metrics"; readonly controllerId: number; readonly facts: ControllerFacts }
  | {
      readonly kind: "member";
      readonly state: MemberState;
      readonly voterIds: readonly number[];
      /** True while the state is incomplete, so that it cannot authorize anybody. */
      readonly isRebuilding: boolean;
      /** Null when this controller authorizes the sender. */
      readonly refusal: ApiReply | null;
    }
  | ({ readonly kind: "copy" } & CopyPart)
  | { readonly kind: "formatted"; readonly already: boolean }
  | { readonly kind: "uploaded"; readonly sizeBytes: number }
  | {
      readonly kind: "format-levels";
      readonly metadataVersion: number;
      readonly features: Readonly<Record<string, number>>;
    }
  /** `body` is the decoded response (`ResponseOf` of the API), which contains Kafka's error codes. */
  | {
      readonly kind: "written";
      readonly api: ApiName;
      readonly body: unknown;
      readonly offset: number;
      readonly epoch: number;
      /** True for a stored response to an earlier request with the same idempotency key. */
      readonly replayed?: boolean;
    }
  | {
      readonly kind: "result";
      readonly result: ReadResult;
      /** The cache key of the result, where it is known already. */
      readonly json?: ResultJson;
      readonly offset: number;
      readonly epoch: number;
    }
  | {
      readonly kind: "log";
      readonly records: readonly LogRecordJson[];
      /** Whole batches, for `form: "raw"`. */
      readonly raw: Uint8Array;
      readonly nextOffset: number;
      readonly logStartOffset: number;
      readonly highWatermark: number;
      readonly epoch: number;
      /** The cache key of the reply, for requests with `together`. */
      readonly json?: ResultJson;
    }
  | {
      readonly kind: "token-changed";
      readonly token: AccessTokenFacts;
      readonly offset: number;
      readonly epoch: number;
    }
  | {
      readonly kind: "operation-changed";
      readonly operation: VisibleOperation;
      readonly offset: number;
      readonly epoch: number;
    }
  /** Without an error the requested voter leads in `epoch`. After REQUEST_TIMED_OUT the leader is unchanged. */
  | {
      readonly kind: "leadership";
      readonly errorCode: number;
      readonly errorMessage: string | null;
      readonly offset: number;
      readonly epoch: number;
    }
  | {
      readonly kind: "maintenance-changed";
      readonly broker: BrokerState;
      readonly offset: number;
      readonly epoch: number;
    }
  | { readonly kind: "snapshots"; readonly storage: StorageFacts }
  /** `report` is null if the active controller has not begun a verification since its election. */
  | { readonly kind: "verification"; readonly report: VerificationReport | null }
  | { readonly kind: "snapshot-part"; readonly snapshot: Snapshot; readonly bytes: Uint8Array }
  /** `tokenId` is null while authentication is off. */
  | {
      readonly kind: "authenticated";
      readonly principal: string;
      readonly tokenId: string | null;
      readonly offset: number;
      readonly epoch: number;
    }
  /** Not executed: credentials are missing or invalid. The message does not reveal whether the token exists. */
  | { readonly kind: "unauthenticated"; readonly message: string }
  /** Not executed: the idempotency key was used for another request, or the quorum has Apache voters. */
  | { readonly kind: "key-reused" | "key-unsupported"; readonly message: string }
  /** Not executed: the principal exceeds its request rate. */
  | { readonly kind: "throttled"; readonly retryAfterMs: number }
  /** Not executed: the resource has another ETag, which is in the reply. */
  | {
      readonly kind: "precondition-failed";
      readonly etag: string;
      readonly offset: number;
      readonly epoch: number;
    }
  /** The offset of a read is not committed yet, or there is no state at exactly this offset. */
  | {
      readonly kind: "offset-refused";
      readonly message: string;
      readonly offset: number;
      readonly epoch: number;
    }
  /** This controller does not have the offset yet, or cannot authorize the caller. The gateway tries another one. */
  | { readonly kind: "behind"; readonly endOffset: number; readonly epoch: number }
  /** Not executed: this controller is not active. `leaderId` is -1 while it knows no leader. */
  | {
      readonly kind: "not-controller";
      readonly leaderId: number;
      readonly epoch: number;
      /** From a parked controller: the reply that holds if a majority of these voters gives it (`parked.ts`). */
      readonly parked?: { readonly voterIds: readonly number[]; readonly reply: ApiReply };
      /** From a controller that was woken in the last seconds. It may be waiting for a voter that is down. */
      readonly isWaking?: true;
      /** From the transport, for an Apache controller. It serves no call. */
      readonly isApache?: true;
    }
  /** Not executed: the read has `requiresProgress`, and changes make none. */
  | { readonly kind: "stalled"; readonly reason: string }
  /** Not executed: the controller is not formatted. */
  | { readonly kind: "not-formatted" }
  /**
   * A Kafka error. After NOT_CONTROLLER and REQUEST_TIMED_OUT the outcome is unknown: the change may be committed, also
   * later.
   */
  | { readonly kind: "refused"; readonly error: ErrorName; readonly message: string };
