/**
 * The inputs and failure replies that several gateway calls share. The calls themselves are listed
 * in `call-table.ts`. Everything here crosses an RPC boundary, so it must be plain data that
 * survives a structured clone.
 */

import * as v from "valibot";
import type { ErrorName } from "../../base/error-code.ts";
import type { Uuid } from "../../base/uuid.ts";
import {
  int32,
  integer,
  listOf,
  MAX_CALL_ITEMS,
  shortText,
  withKind,
} from "../../limits/call-input.ts";
import type { ApiName } from "../../protocol/apis.ts";
import type { OffsetAndEpoch } from "./offset-and-epoch.ts";
import type { ClusterResult } from "./read-result.ts";
import type { ResultJson } from "./result-json.ts";
import type { WatchPart } from "./watch.ts";

/** The changes that the gateway sends as Kafka requests, in their newest version. */
export const WRITE_API = v.picklist([
  "createTopics",
  "deleteTopics",
  "createPartitions",
  "incrementalAlterConfigs",
  "createAcls",
  "deleteAcls",
  "alterPartitionReassignments",
  "electLeaders",
  "updateFeatures",
  "alterClientQuotas",
  "alterUserScramCredentials",
  "brokerRegistration",
  "brokerHeartbeat",
  "alterPartition",
  "allocateProducerIds",
  "assignReplicasToDirs",
  "unregisterBroker",
  "unregisterController",
  "addRaftVoter",
  "removeRaftVoter",
]);
export type WriteApi = v.InferOutput<typeof WRITE_API>;

/** A page of a long list: at most `limit` items after a position. */
export const PAGE = v.object({
  /** The position from the previous page; null for the first page. */
  after: v.nullable(v.string()),
  limit: integer(1, MAX_CALL_ITEMS),
});
export type Page = v.InferOutput<typeof PAGE>;

/**
 * A resource with configs. The name of a broker is its id; an empty name stands for the defaults of
 * all brokers.
 */
export const CONFIG_RESOURCE = v.object({
  type: v.picklist(["topic", "broker", "group", "client-metrics"]),
  name: v.string(),
});
export type ConfigResourceRef = v.InferOutput<typeof CONFIG_RESOURCE>;

/** Refuses a change unless the resource has one of these ETags. "*" matches any ETag. */
export const PRECONDITION = v.object({
  resource: v.variant("kind", [
    withKind("topic", { name: shortText }),
    withKind("configs", { resource: CONFIG_RESOURCE }),
  ]),
  etags: listOf(shortText),
});
export type Precondition = v.InferOutput<typeof PRECONDITION>;

/** A resource with an ETag. */
export type TaggedResource = Precondition["resource"];

/**
 * Which state a read sees:
 * - `committed`: the latest committed state, confirmed by a read barrier (linearizable).
 * - `min-offset`: any committed state that includes `offset`.
 * - `at-offset`: the state at exactly `offset`, which must be the last offset of a batch.
 */
export const CONSISTENCY = v.variant("kind", [
  withKind("committed", {}),
  v.object({
    kind: v.picklist(["min-offset", "at-offset"]),
    offset: integer(-1),
    /**
     * Whether a controller that is not active may answer. It waits up to a second for an offset
     * that it does not have yet.
     */
    anywhere: v.boolean(),
  }),
]);
export type Consistency = v.InferOutput<typeof CONSISTENCY>;

/** Selects records of the log. Null matches all. */
export const LOG_FILTER = v.object({
  /** Type names of the API, for example "TOPIC_RECORD". */
  types: v.nullable(listOf(shortText)),
  topic: v.nullable(shortText),
  brokerId: v.nullable(int32),
});
export type LogFilter = v.InferOutput<typeof LOG_FILTER>;

/**
 * The reply to a `write`. `body` is the decoded Kafka response (`ResponseOf` the API), including
 * its error codes. The reply to an accepted heartbeat with a `watch` also carries the watch's next
 * events.
 */
export interface WrittenReply extends OffsetAndEpoch, Partial<WatchPart> {
  readonly kind: "written";
  readonly api: ApiName;
  readonly body: unknown;
  /** True for a stored response to an earlier request with the same idempotency key. */
  readonly replayed?: boolean;
  /** For a registration with `keepsLogDirs`: the directories that the broker got. */
  readonly logDirs?: readonly Uuid[];
}

/** The reply to a `read`. */
export interface ResultReply<Result> extends OffsetAndEpoch {
  readonly kind: "result";
  readonly result: Result;
  /** The cache key of the result, where it is known already. */
  readonly json?: ResultJson;
}

/** What a parked controller can answer without waking. See `parked.ts`. */
export type ParkedReply = ApiFailure | ResultReply<ClusterResult>;

/** The failures that any call can get instead of its normal reply. */
export type ApiFailure =
  /**
   * Not executed: credentials are missing or invalid. The message does not reveal whether the token
   * exists.
   */
  | {
      readonly kind: "unauthenticated";
      readonly message: string;
      readonly reason?: "replaced-secret";
    }
  /**
   * Not executed: the idempotency key was used for another request, or the quorum has Apache
   * voters.
   */
  | { readonly kind: "key-reused" | "key-unsupported"; readonly message: string }
  /** Not executed: the principal exceeds its request rate. */
  | { readonly kind: "throttled"; readonly retryAfterMs: number }
  /** Not executed: the resource has another ETag, which is in the reply. */
  | {
      readonly kind: "precondition-failed";
      readonly replayed?: boolean;
      readonly etag: string;
      readonly offset: number;
      readonly epoch: number;
    }
  /** The offset of a read is not committed yet, or there is no state at exactly this offset. */
  | {
      readonly kind: "offset-refused";
      /** True for a position from a lost history (`lost-position.ts`). */
      readonly isLost?: boolean;
      readonly message: string;
      readonly offset: number;
      readonly epoch: number;
    }
  /**
   * This controller does not have the offset yet, or cannot authorize the caller. The gateway tries
   * another one.
   */
  | { readonly kind: "behind"; readonly endOffset: number; readonly epoch: number }
  /** Not executed: this controller is not active. `leaderId` is -1 while it knows no leader. */
  | {
      readonly kind: "not-controller";
      readonly leaderId: number;
      readonly epoch: number;
      /**
       * Set by a parked controller. `reply` is valid if a majority of `voterIds` gives it
       * (`parked.ts`).
       */
      readonly parked?: { readonly voterIds: readonly number[]; readonly reply: ParkedReply };
      /**
       * Set if the controller woke a few seconds ago. It may be waiting for a voter that is down.
       */
      readonly isWaking?: true;
      /**
       * Set by the transport if it reached an Apache controller, which cannot serve gateway calls.
       */
      readonly isApache?: true;
    }
  /** Not executed: the read has `requiresProgress`, and the controller is not making progress. */
  | { readonly kind: "stalled"; readonly reason: string }
  /** Not executed: the controller is not formatted. */
  | { readonly kind: "not-formatted" }
  /**
   * A Kafka error. After NOT_CONTROLLER and REQUEST_TIMED_OUT the outcome is unknown: the change
   * may be committed, also later.
   */
  | { readonly kind: "refused"; readonly error: ErrorName; readonly message: string };

const FAILURES: Readonly<Record<ApiFailure["kind"], true>> = {
  unauthenticated: true,
  "key-reused": true,
  "key-unsupported": true,
  throttled: true,
  "precondition-failed": true,
  "offset-refused": true,
  behind: true,
  "not-controller": true,
  stalled: true,
  "not-formatted": true,
  refused: true,
};

export function isFailure(reply: { readonly kind: string }): reply is ApiFailure {
  return Object.hasOwn(FAILURES, reply.kind);
}

/** Whether a failure refuses the token of the sender, or its permissions. */
export function isDenial(failure: ApiFailure): boolean {
  if (failure.kind === "refused") return failure.error.endsWith("_AUTHORIZATION_FAILED");
  return failure.kind === "unauthenticated";
}
