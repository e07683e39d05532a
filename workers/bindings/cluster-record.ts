// What the registry of a deployment knows about each of its clusters, and the requests that change
// it.

import type { ControllerEndpoint } from "../../src/controller/call-data/controller-facts.ts";

/** The cluster at the base URL of the gateway. Every cluster is also below `/clusters/<name>`. */
export const DEFAULT_CLUSTER = "default";
export const CLUSTER_NAME_PATTERN = /^[a-z0-9][a-z0-9-]{0,62}$/;
export const JURISDICTIONS = ["eu", "us", "fedramp"] as const;
/** The key under which each Durable Object of a cluster stores the record. */
export const RECORD_KEY = "cluster-record";

export interface ClusterRecord {
  readonly name: string;
  /** The random prefix of the names of its objects. */
  readonly key: string;
  /** Grows with each change in the registry, also across clusters with the same name. */
  readonly version: number;
  /** The controllers of a deleted cluster do not run. Those of a purged one have no storage. */
  readonly state: "active" | "deleted" | "purged";
  /** The first voters. */
  readonly controllerIds: readonly number[];
  /** The location hints of the first voters, in the same order; empty without hints. */
  readonly regions: readonly string[];
  readonly jurisdiction: (typeof JURISDICTIONS)[number] | null;
  /** They take precedence over those of the deployment. */
  readonly properties: Readonly<Record<string, string>>;
  /** The other ids that have had an object. */
  readonly addedIds: readonly number[];
  /** Those of them that have neither become voters nor been deleted since their last request. */
  readonly joining: readonly { readonly id: number; readonly requestedMs: number }[];
  /** Where a gateway begins its search after a change of the voters; empty before. */
  readonly voters: readonly ControllerEndpoint[];
  readonly createdMs: number;
  /** When an active cluster is deleted, or a deleted one is purged; null for never. */
  readonly dueMs: number | null;
}

/** Absent fields get the defaults of the deployment, or stay as they are. */
export interface ClusterSettings {
  readonly size?: number | undefined;
  readonly controllerIds?: readonly number[] | undefined;
  readonly regions?: readonly string[] | undefined;
  readonly jurisdiction?: ClusterRecord["jurisdiction"] | undefined;
  readonly properties?: ClusterRecord["properties"] | undefined;
  readonly expiresInMs?: number | null | undefined;
}

export type RegistryChange =
  /** Creates empty controllers, unless the cluster exists with these settings. */
  | { readonly kind: "register"; readonly settings: ClusterSettings }
  | { readonly kind: "update"; readonly settings: ClusterSettings }
  /** With `createdMs`, it spares a later cluster of the same name. */
  | { readonly kind: "delete"; readonly purges: boolean; readonly createdMs?: number | undefined }
  | { readonly kind: "undelete" }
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
  readonly status: 400 | 404 | 409 | 503;
  readonly message: string;
}

/** The record of one cluster, and the names of all active ones. */
export interface Lookup {
  readonly record: ClusterRecord | null;
  /** That of the last change of any cluster. */
  readonly version: number;
  /** Null if the caller has those of this version. */
  readonly names: readonly string[] | null;
}

/** The RPC methods of the registry. */
export interface RegistryRpc {
  find(name: string): Promise<ClusterRecord | null>;
  lookUp(name: string, knownVersion: number): Promise<Lookup>;
  /** Up to `limit` clusters whose names follow `after`, in order. */
  list(after: string, limit: number): Promise<readonly ClusterRecord[]>;
  change(name: string, change: RegistryChange): Promise<ClusterRecord | RegistryRefusal>;
}

/**
 * The RPC methods of the object with a copy of the active records, which gateways read while the
 * registry is down.
 */
export interface RegistryCopyRpc extends Pick<RegistryRpc, "lookUp"> {
  /** Stores an active record, and removes any other. */
  copy(record: ClusterRecord): Promise<void>;
}

/** The RPC method by which a Durable Object of a cluster gets its record. */
export interface RecordRpc {
  configure(record: ClusterRecord): Promise<void>;
}
