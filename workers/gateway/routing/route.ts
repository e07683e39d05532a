/**
 * Routes as data. The router, the validation of requests, 405 responses, the OpenAPI document and
 * authorization are derived from the route table.
 */

import * as v from "valibot";
import type { AclOperation, ResourceType } from "../../../src/protocol/acl-vocabulary.ts";
import { IDEMPOTENCY_KEY } from "../quorum/idempotency.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { CLUSTER } from "./cluster-path.ts";
import { IF_NONE_MATCH } from "./etags.ts";
import type { Call } from "./route-context.ts";

export type Method = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";

/** The permission that a route requires, in the terms of Kafka's ACLs. */
export interface RoutePermission {
  readonly operation: keyof typeof AclOperation;
  readonly resourceType: keyof typeof ResourceType;
  /**
   * The parameter that names the resource; "cluster" for the cluster; "each" when the request or
   * response has several resources that are authorized separately.
   */
  readonly resource:
    | { readonly in: "path" | "body" | "query"; readonly name: string }
    | "cluster"
    | "each";
}

export const DESCRIBE_CLUSTER = {
  operation: "DESCRIBE",
  resourceType: "CLUSTER",
  resource: "cluster",
} as const;
export const ALTER_CLUSTER = {
  operation: "ALTER",
  resourceType: "CLUSTER",
  resource: "cluster",
} as const;
/** The permission to read all metadata without secrets. Brokers have it too. */
export const READ_CLUSTER = {
  operation: "READ",
  resourceType: "CLUSTER",
  resource: "cluster",
} as const;
/** The permission of brokers. */
export const CLUSTER_ACTION = {
  operation: "CLUSTER_ACTION",
  resourceType: "CLUSTER",
  resource: "cluster",
} as const;

/** A successful response. */
export interface RouteResponse {
  readonly description: string;
  /** Null without a body. For a stream of lines or events, the schema of one of them. */
  readonly schema: v.GenericSchema | null;
  /** application/json when absent. */
  readonly mediaType?: string;
  /** Headers in addition to the common ones, with their descriptions. */
  readonly headers?: Readonly<Record<string, string>>;
}

type Responses = Readonly<Record<number, RouteResponse>>;

/** For each error code, when it occurs and what the client should do. */
export type RouteErrors = Readonly<Record<number, string>>;

export const UNKNOWN_TOPIC = { 40403: "The topic does not exist." };
export const UNKNOWN_PARTITION = { 40403: "The topic or the partition does not exist." };
export const UNKNOWN_BROKER = { 404: "The broker is not registered." };

interface RouteDeclaration {
  readonly method: Method;
  /** In OpenAPI's notation: `{name}` is a parameter. */
  readonly path: string;
  readonly operationId: string;
  /**
   * The area and the name of the method that `npm run generate` adds to the client, such as
   * "topics.create". Null when the client has a hand-written method or none.
   */
  readonly client: `${string}.${string}` | null;
  readonly tag: Tag;
  readonly summary: string;
  readonly description?: string;
  /** Request headers that the handler reads, with their descriptions. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly responses: Responses;
  /**
   * The errors in addition to those that follow from the other fields, such as a missing
   * permission.
   */
  readonly errors?: RouteErrors;
  /** "token" when any valid access token suffices; null for public routes. */
  readonly permission: RoutePermission | "token" | null;
  /** An additional permission that is required. */
  readonly secondPermission?: RoutePermission;
  /**
   * Set for a route that must work without an active controller. Any controller can then confirm
   * the cluster ID in the path.
   */
  readonly worksWithoutLeader?: boolean;
  /** Whether `quorate follow` serves the endpoint. By default it serves those with GET. */
  readonly worksOnReadReplica?: boolean;
  /** What `quorate follow` advises when it refuses this change, in place of its general advice. */
  readonly readReplicaAdvice?: string;
  /** True for the endpoints that are authorized by the bootstrap token. */
  readonly acceptsBootstrapToken?: boolean;
  /** The reason why a change does not support Idempotency-Key; absent when it does. */
  readonly noIdempotencyReason?: string;
  /** The fields of the body that contain secrets. */
  readonly secretFields?: readonly string[];
  /** True when the body's "value" fields are configs, which may be sent as numbers or booleans. */
  readonly hasConfigValues?: boolean;
  /**
   * Runs before the body is read, and throws for a caller without permission. For routes with
   * expensive work in the gateway.
   */
  authorizeFirst?(quorumClient: QuorumClient, params: unknown): Promise<void>;
}

/** A route with its path parameters, query parameters, JSON body and handler. */
interface RouteSpec<
  P extends v.ObjectEntries,
  Q extends v.ObjectEntries,
  B extends v.GenericSchema,
  R extends Responses,
> extends RouteDeclaration {
  /** The path parameters except `cluster_id`, which `route` adds. */
  readonly params?: P;
  readonly query?: Q;
  readonly body?: B;
  readonly responses: R;
  handle(call: Call<OutputOf<P>, OutputOf<Q>, v.InferOutput<B>, R>): Promise<Response>;
}

type OutputOf<E extends v.ObjectEntries> = v.InferOutput<v.ObjectSchema<E, undefined>>;

/** A route as the app serves it. */
export interface Route extends RouteDeclaration {
  readonly params: v.ObjectEntries;
  readonly query: v.ObjectEntries;
  readonly body: v.GenericSchema | null;
  /** Whether the endpoint supports Idempotency-Key. */
  readonly takesIdempotencyKey: boolean;
  handle(call: Call<never, never, never>): Promise<Response>;
}

const KEY_HEADER = {
  [IDEMPOTENCY_KEY]:
    "1 to 255 visible ASCII characters that identify the change. A retry with the same key within an hour changes nothing and gets the original response.",
};
const REPLAYED_HEADER = {
  "Idempotency-Replayed":
    "true when this is the stored response to an earlier request with the same key.",
};

const clusterId = v.pipe(v.string(), v.description("The id of the cluster."));

/**
 * Declares a route. The types of the handler's argument and of its responses follow from the
 * schemas.
 */
export function route<
  P extends v.ObjectEntries = Record<never, never>,
  Q extends v.ObjectEntries = Record<never, never>,
  B extends v.GenericSchema = v.GenericSchema<null>,
  R extends Responses = Responses,
>(spec: RouteSpec<P, Q, B, R>): Route {
  const takesIdempotencyKey = spec.method !== "GET" && spec.noIdempotencyReason === undefined;
  return {
    ...spec,
    ...(takesIdempotencyKey ? withIdempotencyKey(spec) : {}),
    takesIdempotencyKey,
    params: { ...(isClusterScoped(spec) ? { cluster_id: clusterId } : {}), ...spec.params },
    query: spec.query ?? {},
    body: spec.body ?? null,
    handle: spec.handle as unknown as Route["handle"],
  };
}

export const ETAG_HEADER = { ETag: "The version of the resource, for If-Match and If-None-Match." };

/** The headers and responses of a read that returns an ETag. */
export function withEtag<R extends Omit<RouteResponse, "headers">>(response: R) {
  const unchanged = "Not modified: the resource's ETag matches If-None-Match.";
  return {
    headers: { [IF_NONE_MATCH]: "Respond with 304 if the resource has one of these ETags." },
    responses: {
      200: { ...response, headers: ETAG_HEADER },
      304: { description: unchanged, schema: null, headers: ETAG_HEADER },
    },
  };
}

/** Adds the headers of an idempotent change to its declaration. */
function withIdempotencyKey({
  headers,
  responses,
}: RouteDeclaration): Pick<RouteDeclaration, "headers" | "responses"> {
  const replayed = Object.entries(responses).map(([status, response]) => [
    status,
    { ...response, headers: { ...response.headers, ...REPLAYED_HEADER } },
  ]);
  return { headers: { ...headers, ...KEY_HEADER }, responses: Object.fromEntries(replayed) };
}

/**
 * Returns the path in Hono's notation, and its alias without `/kafka` for clients of Confluent's
 * standalone REST Proxy.
 */
export function honoPaths({ path }: Pick<Route, "path">): string[] {
  // A parameter of Hono is a whole segment, so it includes a custom method such as `:unregister`.
  // `parseUrl` removes that.
  const own = path.replaceAll(/\{(\w+)\}(:\w+)?/g, (_, name: string, method?: string) =>
    method === undefined ? `:${name}` : `:${name}{[^/]+${method}}`,
  );
  return own.startsWith("/kafka/v3/") ? [own, own.slice("/kafka".length)] : [own];
}

/** Whether the path is below a cluster, whose id is validated first. */
export function isClusterScoped({ path }: Pick<Route, "path">): boolean {
  return path.startsWith(CLUSTER);
}

/** The groups of the API reference, in the order in which it lists them. */
export const TAGS = {
  Brokers: "Register brokers, send their heartbeats and ISR changes, and look up their state.",
  Metadata: "Fetch the cluster's metadata, and follow it as it changes.",
  Topics: "Topics, their partitions and replicas.",
  Configs: "Configs of topics, brokers, groups and client metrics.",
  Policies: "Deletion protection and topic limits, which apply to all clients.",
  Partitions: "Partition reassignments and leader elections.",
  Operations:
    "Move many replicas to decommission brokers, rebalance them or change a replication factor.",
  Security: "Access tokens, access control lists and SCRAM users.",
  Quotas: "Client quotas.",
  Features: "Finalized feature levels.",
  Cluster: "The cluster, its health and its metrics.",
  Quorum: "The controllers.",
  Log: "The records in the metadata log, and the history of changes.",
  Snapshots: "Snapshots of the metadata.",
  Backup: "Download a backup, or create a cluster from a backup.",
  Registry: "The clusters of a deployment on Cloudflare. Requires the bootstrap token.",
  Documentation: "The documentation of this API.",
} as const;

type Tag = keyof typeof TAGS;
