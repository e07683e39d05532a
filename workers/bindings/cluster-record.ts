// The registry is the Durable Object that lists a deployment's clusters. This file defines the
// record that it keeps for each cluster, and its RPC interface. The implementation is in
// `workers/gateway/registry`.

import type { ControllerEndpoint } from "../../src/controller/call-data/controller-facts.ts";

export interface KeptValue {
  /** Null if the operator has removed the property. */
  readonly value: string | null;
  /** When it was noted. It is 0 for a value from the source of a restore. */
  readonly namedMs: number;
}

export type KeptValues = Readonly<Record<string, KeptValue>>;

/** The key of a `ClusterScope` in `env`. It is a symbol, because any name could be a user's. */
export const SCOPE = Symbol("cluster");

/** The cluster at the gateway's base URL. Every cluster is also served under `/clusters/<name>`. */
export const DEFAULT_CLUSTER = "default";
export const CLUSTER_NAME_PATTERN = /^[a-z0-9][a-z0-9-]{0,62}$/;
export const JURISDICTIONS = ["eu", "us", "fedramp"] as const;
/** The key under which each Durable Object of a cluster stores the record. */
export const RECORD_KEY = "cluster-record";

export interface ClusterRecord {
  readonly name: string;
  /** A random prefix for the names of the cluster's Durable Objects. */
  readonly key: string;
  /**
   * Grows with every change, and is at least the time of the last change that a caller made. A new
   * cluster has a higher version than an earlier cluster with the same name.
   */
  readonly version: number;
  /** A deleted cluster is stopped but keeps its storage. Purging it erases the storage too. */
  readonly state: "active" | "deleted" | "purged";
  /**
   * True until a creation or a restore has formatted all controllers. After that, an empty
   * controller has lost its storage. The records of earlier builds lack this field, and count as
   * formatted, because the opposite mistake would let an empty cluster replace a lost one.
   */
  readonly isUnformatted?: boolean;
  /** Kafka's ID of the cluster. Absent until a gateway has read it from the controllers. */
  readonly clusterId?: string;
  /** The node IDs of the initial voters. */
  readonly controllerIds: readonly number[];
  /** The location hint for each of `controllerIds`, or an empty list if there are no hints. */
  readonly regions: readonly string[];
  /** The region nearest to the request that created the cluster. Absent if that is unknown. */
  readonly origin?: string | undefined;
  readonly jurisdiction: (typeof JURISDICTIONS)[number] | null;
  /** Read them with `ownProperties`. */
  readonly properties: Readonly<Record<string, string>>;
  /** See `kept-values.ts`. */
  readonly kept?: KeptValues;
  /** The IDs of the controllers that were added later, including any that were removed again. */
  readonly addedIds: readonly number[];
  /** The location hints of `addedIds`, as far as they are known. Gateways estimate distances. */
  readonly addedRegions?: Readonly<Record<number, string>>;
  /**
   * The added controllers that have neither become voters nor been deleted yet, each with the time
   * of the latest request to add it.
   */
  readonly joining: readonly { readonly id: number; readonly requestedMs: number }[];
  /**
   * The last reported voters, where a gateway begins its search for the leader. Empty if the voters
   * have never changed.
   */
  readonly voters: readonly ControllerEndpoint[];
  readonly createdMs: number;
  /** When an active cluster will be deleted, or a deleted cluster purged. Null means never. */
  readonly dueMs: number | null;
}

/** False once a cluster has expired, even if the registry has not deleted it yet. */
export function isServing({ state, dueMs }: ClusterRecord, nowMs: number): boolean {
  return state === "active" && (dueMs === null || nowMs < dueMs);
}

/** The settings of a new cluster. Omitted fields get the deployment's defaults. */
export interface ClusterSettings {
  readonly size?: number | undefined;
  readonly controllerIds?: readonly number[] | undefined;
  readonly regions?: readonly string[] | undefined;
  readonly jurisdiction?: ClusterRecord["jurisdiction"] | undefined;
  readonly properties?: ClusterRecord["properties"] | undefined;
  readonly expiresInMs?: number | null | undefined;
}

/** Whatever an update does not name stays as it is. Null removes a property or the expiry. */
export interface ClusterUpdate {
  readonly properties?: Readonly<Record<string, string | null>> | undefined;
  readonly expiresInMs?: number | null | undefined;
}

export type RegistryChange =
  /**
   * Creates empty controllers, unless the cluster exists with these settings. The origin is not a
   * setting, so that the request can be retried from another place.
   */
  | ({ readonly kind: "register"; readonly settings: ClusterSettings } & Pick<
      ClusterRecord,
      "origin"
    >)
  | { readonly kind: "update"; readonly settings: ClusterUpdate }
  /** `createdMs` protects a newer cluster with the same name from being deleted by mistake. */
  | { readonly kind: "delete"; readonly purges: boolean; readonly createdMs?: number | undefined }
  | { readonly kind: "undelete" }
  /** The key stops a delayed request from marking a newer cluster with the same name. */
  | { readonly kind: "mark-formatted"; readonly key: string }
  /** Gives an unformatted cluster the kept properties of the source that is being restored. */
  | {
      readonly kind: "restore";
      readonly key: string;
      readonly properties: ClusterRecord["properties"];
    }
  /**
   * These three come from a cluster's own administrator, so they apply only to the cluster with
   * this key.
   */
  | {
      readonly kind: "add-controller";
      readonly key: string;
      readonly id: number;
      readonly region: string | undefined;
    }
  | { readonly kind: "remove-controller"; readonly key: string; readonly id: number }
  | { readonly kind: "set-voters"; readonly key: string; readonly voters: ClusterRecord["voters"] };

export interface RegistryRefusal {
  /** 500 means that a variable of the deployment is invalid. */
  readonly status: 400 | 404 | 409 | 500 | 503;
  readonly message: string;
}

/** The record of one cluster, and the names of all active clusters. */
export interface Lookup {
  readonly record: ClusterRecord | null;
  /** The version of the latest change to any cluster. */
  readonly version: number;
  /** Null if the caller already has the names as of this version. */
  readonly names: readonly string[] | null;
}

/** The RPC methods of the registry. */
export interface RegistryRpc {
  find(name: string): Promise<ClusterRecord | null>;
  lookUp(name: string, knownVersion: number): Promise<Lookup>;
  /** Up to `limit` clusters whose names follow `after`, in order. */
  list(after: string, limit: number): Promise<readonly ClusterRecord[]>;
  change(name: string, change: RegistryChange): Promise<ClusterRecord | RegistryRefusal>;
  /** Notes the cluster ID for later lookups, if the cluster with this key is formatted. */
  recordClusterId(name: string, key: string, clusterId: string): Promise<void>;
}

/**
 * The RPC methods of the object with a copy of the active records, which gateways read while the
 * registry is down.
 */
export interface RegistryCopyRpc extends Pick<RegistryRpc, "lookUp"> {
  /** Stores the record if its cluster is active, and otherwise removes it from the copy. */
  copy(record: ClusterRecord): Promise<void>;
}

/** The RPC method by which a Durable Object of a cluster gets its record. */
export interface RecordRpc {
  configure(record: ClusterRecord): Promise<void>;
}
