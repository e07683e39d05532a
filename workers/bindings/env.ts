// The bindings of the Worker. They determine the layout of the deployment. By default all controllers are Durable Objects of
// this Worker; CONTROLLER_<id> binds one of another Worker. With CONTROLLER_ID this process runs one controller, and the
// DIALER leads to the others.

import type { GatewayCall, GatewayReply } from "../../src/controller/node-event.ts";
import { type Access, addressHeaderIn, isAuthenticationRequired } from "../gateway/auth/access.ts";
import type { ClusterRecord } from "./cluster-record.ts";
import type { Dialer } from "./dial.ts";
import type { LifecycleReply, LifecycleRequest } from "./lifecycle.ts";

/** The RPC methods of a controller, for the gateway and for its peers. */
export interface ControllerRpc {
  api(request: GatewayCall): Promise<GatewayReply>;
  /** Several reads in one call. Replies that exceed the size of a call are missing at the end (`batched-reads.ts`). */
  reads(requests: readonly GatewayCall[]): Promise<readonly GatewayReply[]>;
  fetch(request: Request): Promise<Response>;
}

/** The stub of a Durable Object. */
export interface ControllerStub extends ControllerRpc {
  resign(): Promise<void>;
}

/** The RPC method that creates and deletes a controller. */
export interface LifecycleRpc {
  lifecycle(request: LifecycleRequest): Promise<LifecycleReply>;
}

/** One call of a `ControllerRpc` as data, for a controller in another process. */
export type RelayedCall =
  | { readonly method: "api"; readonly request: GatewayCall }
  | { readonly method: "reads"; readonly requests: readonly GatewayCall[] };

/** The only controller of a process, which owns the Kafka connections to the others. */
export interface Relay {
  relay(controllerId: number, call: RelayedCall): Promise<unknown>;
}

/** The reply to a call or the message of its error, with the controllers that can be called by now. */
export type CallResult = { readonly controllerIds: readonly number[] } & (
  | { readonly reply: unknown }
  | { readonly error: string }
);

/** The process with the controller, for a gateway in a process of its own (`gateway-entrypoint.ts`). */
export interface ControllerProcess {
  controllerIds(): Promise<readonly number[]>;
  /** Calls the controller of the process, or relays the call to another one. */
  call(controllerId: number, call: RelayedCall): Promise<CallResult>;
}

/** The cluster to which bindings are restricted (`cluster-env.ts`). */
export interface ClusterScope {
  /** The bindings of the Worker. */
  readonly deployment: Env;
  /** Null for a name without an active cluster. */
  readonly record: ClusterRecord | null;
  /** Set when an object has replied that its cluster does not exist. */
  isStale: boolean;
}

export interface Env {
  /** The registry of the clusters. Absent on local hosts, which have one cluster. */
  REGISTRY?: DurableObjectNamespace;
  /** No binding: `clusterEnv` adds it. */
  CLUSTER?: ClusterScope;
  /** For how long a deleted cluster can be brought back. Default: 7 days. */
  DELETION_GRACE_SECONDS?: string;
  CONTROLLER?: DurableObjectNamespace;
  [controller: `CONTROLLER_${number}`]: DurableObjectNamespace;
  /** Cloudflare's location hints in the order of the controller ids, separated by commas. */
  CONTROLLER_LOCATIONS?: string;
  /** Receives the scheduled backups. */
  BACKUPS?: R2Bucket;
  /** The number of scheduled backups to keep. Default: 168. */
  BACKUP_COUNT?: string;
  /** The controller of this process; absent when one Worker runs all controllers. */
  CONTROLLER_ID?: string;
  /** The number of the first voters. Default: 3. */
  CONTROLLER_COUNT?: string;
  /** Their node ids, separated by commas. Replaces CONTROLLER_COUNT, which stands for the ids from 1 upwards. */
  CONTROLLER_IDS?: string;
  /** Kafka properties (`server.properties`) for all controllers. */
  CONTROLLER_PROPERTIES?: Record<string, string>;
  /** More properties, as a JSON object that may contain secrets. The gateway does not read them. */
  SECRET_PROPERTIES?: string;
  /** `delegation.token.secret.key`, as a secret of the Worker. */
  DELEGATION_TOKEN_SECRET_KEY?: string;
  /** The secret that authorizes the creation and the management of clusters while authentication is required. At least 32 characters. */
  BOOTSTRAP_TOKEN?: string;
  /** "true" when each line of the output is one log entry, so that several requests can be logged with one write. */
  LOG_LINES_TOGETHER?: string;
  /** A JSON object that says, by controller id, why a local host has replaced a database with an empty one. */
  LOST_STORAGE?: string;
  /** "true" for `NodeOptions.isStorageComplete` at the first start of the controller in this process. */
  IS_STORAGE_COMPLETE?: string | null;
  /** A JSON object that says, by controller id, for which `Damage` a local host has just copied a database. Absent on other hosts. */
  QUARANTINED_LOGS?: string;
  /** A JSON object with `NodeOptions.salvaged` by controller id. */
  SALVAGED?: string | null;
  /** The format document of a controller that was formatted alone, as JSON (`NodeOptions.document`). */
  FORMAT_DOCUMENT?: string;
  /** How the listeners of `quorate controller` are open to the network, for `quorate doctor`. */
  NETWORK_WARNINGS?: readonly string[];
  /** "true" under `quorate start`, where one local process runs all controllers. */
  IS_SINGLE_PROCESS?: string;
  /** Opens Kafka connections to the other controllers, on a host that runs one controller per machine. */
  DIALER?: Dialer;
  /** Only in the gateway process of that host, which has no Durable Object and no dialer. */
  PROCESS_OF_CONTROLLER?: ControllerProcess;
  /** "true" in the gateway process of `quorate follow`. */
  IS_FOLLOWER?: string;
}

/** The props of a socket for Kafka connections. They come from the configuration of workerd, so no client can set them. */
export interface KafkaSocketProps {
  readonly controllerId: number;
  /** Whether the connections come from the front of `quorate controller`, and begin with a `ConnectionHeader`. */
  readonly isBehindFront: boolean;
}

/** The authentication settings of the deployment. */
export function accessOf(env: Env): Access {
  return {
    ...(env.IS_FOLLOWER === "true" && { isFollower: true }),
    hasAuthorizer: String(env.CONTROLLER_PROPERTIES?.["authorizer.class.name"] ?? "").trim() !== "",
    isRequired: isAuthenticationRequired(env.CONTROLLER_PROPERTIES ?? {}),
    addressHeader: addressHeaderIn(env.CONTROLLER_PROPERTIES ?? {}),
    bootstrapToken: env.BOOTSTRAP_TOKEN ?? null,
    clusterKey: clusterKeyOf(env),
    clusterName: clusterField(env).cluster,
  };
}

/** The prefix of the names of the cluster's objects. Empty on local hosts. */
export function clusterKeyOf(env: Env): string {
  return env.CLUSTER?.record?.key ?? "";
}

/** The field that names the cluster in log lines; none without a registry. */
export function clusterField(env: Env): { readonly cluster?: string } {
  const name = env.CLUSTER?.record?.name;
  return name === undefined ? {} : { cluster: name };
}

/** Whether the controllers park: on Cloudflare and under Miniflare. */
export function canPark(env: Env): boolean {
  return env.IS_SINGLE_PROCESS === undefined && env.CONTROLLER_ID === undefined;
}

/** Whether a number is a node id: a non-negative int32. */
export function isControllerId(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value < 2 ** 31;
}

/** Brokers reach Cloudflare over the internet, so the silence of all of them is more likely a lost link than a failure. */
const CLOUDFLARE_DEFAULTS = { "quorate.broker.silence.hold.ms": "900000" };

/** The Kafka properties of a controller, including secrets. */
export function controllerProperties(env: Env): Record<string, string> {
  const secret = env.DELEGATION_TOKEN_SECRET_KEY;
  const properties = {
    ...(canPark(env) && CLOUDFLARE_DEFAULTS),
    ...env.CONTROLLER_PROPERTIES,
    ...JSON.parse(env.SECRET_PROPERTIES ?? "{}"),
  };
  if (secret === undefined) return properties;
  return { ...properties, "delegation.token.secret.key": secret };
}

/** Why a local host has replaced the database of a controller with an empty one; undefined if it has not. */
export function lostStorageOf(env: Env, controllerId: number): string | undefined {
  return JSON.parse(env.LOST_STORAGE ?? "{}")[controllerId];
}
