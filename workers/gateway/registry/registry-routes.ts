/**
 * The routes under `/registry`, which list, update and delete a deployment's clusters. If
 * authentication is on, they require the bootstrap token, and do not accept a cluster's access
 * tokens.
 */

import * as v from "valibot";
import {
  nextKept,
  omittedValues,
  valuesToKeep,
} from "../../../src/controller/config/kept-properties.ts";
import { clusterEnv, registryOf } from "../../bindings/cluster-env.ts";
import {
  CLUSTER_NAME_PATTERN,
  type ClusterRecord,
  type ClusterSettings,
  JURISDICTIONS,
  type RegistryChange,
} from "../../bindings/cluster-record.ts";
import type { Env } from "../../bindings/env.ts";
import { keptByRecord, ownProperties } from "../../bindings/kept-values.ts";
import { HINTS, MAX_CONTROLLERS } from "../../bindings/placement.ts";
import { realTimers, withDeadline } from "../../bindings/timers.ts";
import { parseVariable } from "../../bindings/variables.ts";
import { unauthenticated } from "../auth/bearer.ts";
import { newestBackup } from "../backup/stored-backups.ts";
import { bindingError, checkClass } from "../http/binding-error.ts";
import { HttpError, notFound, unavailable } from "../http/kafka-error.ts";
import { regionOf } from "../quorum/hosted-voters.ts";
import { isStorageLost, LostStorageError } from "../quorum/lost-storage.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { type GatewayContext, rootUrl } from "../routing/gateway-context.ts";
import {
  areDistinct,
  booleanText,
  dictionary,
  fields,
  int32,
  integer,
  integerText,
  listOf,
  oneOf,
  text,
} from "../routing/input.ts";
import { propertyValues } from "../routing/property-values.ts";
import { type Route, route } from "../routing/route.ts";
import { REGISTRY_SCHEMAS } from "../schemas/registry-schemas.ts";
import { controllerHostOf } from "../transport/controller-host.ts";
import { transportOf } from "../transport/durable-object-transport.ts";
import { resolverOf } from "./cluster-resolver.ts";
import { unknownNameMessage } from "./name-advice.ts";

const CLUSTERS = "/registry/clusters";
const CLUSTER = `${CLUSTERS}/{cluster_name}`;
const BUCKET_TIMEOUT_MS = 3000;
const STATUS_TIMEOUT_MS = 1000;

export const clusterName = v.pipe(
  v.string("must be a string"),
  v.regex(
    CLUSTER_NAME_PATTERN,
    "must have 1 to 63 lowercase letters, digits and dashes, and not begin with a dash. It is the name of a cluster, not its id",
  ),
);
const lifetime = v.pipe(
  integer(1, 2 ** 31 - 1),
  v.description("The cluster is deleted after this time."),
);
const propertyChanges = dictionary(text(255), v.nullable(text(4096)), {
  message: "must be an object whose values are strings or null",
  shape: { anyOf: [{ type: "string" }, { type: "null" }] },
});

/** The fields of a request that describe a new cluster. */
export const SETTINGS = {
  size: v.optional(v.picklist([1, 3, 5], "must be 1, 3 or 5")),
  controller_ids: v.optional(
    v.pipe(
      listOf(int32, MAX_CONTROLLERS),
      v.check((ids) => ids.length > 0 && areDistinct(ids, (id) => id), "must be distinct ids"),
    ),
  ),
  regions: v.optional(
    v.pipe(
      listOf(oneOf(HINTS), MAX_CONTROLLERS),
      v.description(
        "A location hint for each controller. Default: the deployment's CONTROLLER_LOCATIONS, " +
          "or else regions near the place from which this request comes.",
      ),
    ),
  ),
  jurisdiction: v.optional(oneOf(JURISDICTIONS)),
  properties: v.optional(propertyValues),
  expires_in_seconds: v.optional(lifetime),
};

export function settingsOf(
  body: v.InferOutput<v.ObjectSchema<typeof SETTINGS, undefined>>,
): ClusterSettings {
  const { size, controller_ids: controllerIds, regions, jurisdiction, properties } = body;
  const expiresInMs = body.expires_in_seconds && 1000 * body.expires_in_seconds;
  return { size, controllerIds, regions, jurisdiction, properties, expiresInMs };
}

/** The change that registers a cluster near this request, unless regions are named. */
export function registration(context: GatewayContext, settings: ClusterSettings): RegistryChange {
  return { kind: "register", settings, origin: context.get("request").region };
}

export function canManage({ request, access }: QuorumClient): boolean {
  return request.hasBootstrapToken || !access.isRequired;
}

/** Throws 401 without the bootstrap token. */
export async function requireBootstrapToken(quorumClient: QuorumClient): Promise<void> {
  if (canManage(quorumClient)) return;
  throw unauthenticated(
    "Managing clusters needs the bootstrap token. Expected: Authorization: Bearer <the secret BOOTSTRAP_TOKEN>.",
    "bootstrap-token-required",
  );
}

/** Sends a change to the registry, and updates this isolate's cache. Throws the refusal, or 503. */
export async function changeCluster(
  context: GatewayContext,
  name: string,
  change: RegistryChange,
): Promise<ClusterRecord> {
  const env = context.env as Env;
  const result = await registryOf(env).change(name, change).catch(noResponse);
  if ("status" in result) {
    if (result.status === 500) throw bindingError(result.message);
    if (result.status === 503) checkClass("CONTROLLER", result.message);
    const { status, message } = result;
    throw Object.assign(new HttpError(status, status, message), { cause: message });
  }
  resolverOf(env, context.get("waitUntil")).learn(result);
  return result;
}

function noResponse(error: unknown): never {
  checkClass("REGISTRY", error);
  throw unavailable(
    "The outcome is unknown: the registry does not respond. Repeat the request.",
    error,
  );
}

export function clusterUrl(context: GatewayContext, name: string): string {
  return `${rootUrl(context)}/clusters/${name}`;
}

function voterIdsOf({ voters, controllerIds }: ClusterRecord): readonly number[] {
  return voters.length > 0 ? voters.map(({ id }) => id) : controllerIds;
}

/** The region of each voter. The record has those of the initial voters, and `added` the others. */
function regionsOf(record: ClusterRecord, added: ReadonlyMap<number, string | null>): string[] {
  const regions = voterIdsOf(record).map(
    (id) => record.regions[record.controllerIds.indexOf(id)] ?? added.get(id),
  );
  const hasRegions = record.regions.length > 0 || regions.some(Boolean);
  return hasRegions ? regions.map((region) => region ?? "unknown") : [];
}

/** Asks the voters that were added later for their regions. This does not wake them. */
async function findAddedRegions(env: Env, record: ClusterRecord) {
  const host = record.state === "active" ? controllerHostOf(clusterEnv(env, record)) : undefined;
  const ids = voterIdsOf(record).filter((id) => !record.controllerIds.includes(id));
  const ask = async (id: number) => [id, (await regionOf(host, realTimers, id)) ?? null] as const;
  return new Map(await Promise.all(ids.map(ask)));
}

function recordJson(
  context: GatewayContext,
  record: ClusterRecord,
  addedRegions: ReadonlyMap<number, string | null> = new Map(),
) {
  const { name, key, state, jurisdiction, dueMs } = record;
  return {
    kind: "RegisteredCluster" as const,
    name,
    key,
    url: clusterUrl(context, name),
    state,
    controller_ids: voterIdsOf(record),
    regions: regionsOf(record, addedRegions),
    jurisdiction,
    properties: ownProperties(record),
    created_timestamp_ms: record.createdMs,
    expiry_timestamp_ms: state === "active" ? dueMs : null,
    purge_timestamp_ms: state === "deleted" ? dueMs : null,
  };
}

const REGISTRY_ROUTE = {
  tag: "Registry",
  acceptsBootstrapToken: true,
  permission: "token",
  authorizeFirst: requireBootstrapToken,
} as const;
const CLUSTER_ROUTE = {
  ...REGISTRY_ROUTE,
  path: CLUSTER,
  params: { cluster_name: clusterName },
  responses: { 200: { description: "The cluster.", schema: REGISTRY_SCHEMAS.RegisteredCluster } },
} as const;
const CHANGE_ROUTE = { ...CLUSTER_ROUTE, noIdempotencyReason: "it is safe to repeat without one." };

async function respond(context: GatewayContext, name: string, change: RegistryChange) {
  const record = await changeCluster(context, name, change);
  const lost = await findLostStorage(context, record);
  // The caller expects controllers that a restore can fill.
  if (change.kind === "register" && lost.storage_error !== undefined) throw new LostStorageError();
  const kept = change.kind === "update" && (await findKept(context, record));
  return context.json({ ...recordJson(context, record), ...lost, ...kept });
}

/** Asks the voters, which does not wake them, and takes the newest log. */
async function findKept(context: GatewayContext, record: ClusterRecord) {
  const env = context.env as Env;
  const transport = transportOf(clusterEnv(env, record), context.get("waitUntil"));
  const ask = (id: number) =>
    withDeadline(realTimers, STATUS_TIMEOUT_MS, transport.call(id, { kind: "status" })).catch(
      () => null,
    );
  const [newest] = (await Promise.all(record.state === "active" ? transport.ids().map(ask) : []))
    .flatMap((reply) => (reply?.kind === "status" && reply.status.kept ? reply.status : []))
    .sort((a, b) => b.epoch - a.epoch || b.logEndOffset - a.logEndOffset);
  if (newest?.kept === undefined) return {};
  const named = { ...parseVariable(env, "CONTROLLER_PROPERTIES").value, ...ownProperties(record) };
  const { values } = nextKept(newest.kept, {}, keptByRecord(record));
  return { kept_properties: omittedValues(valuesToKeep(values), named) };
}

/** A loss is returned as data, because the operator needs the cluster's settings to recover it. */
async function findLostStorage(
  context: GatewayContext,
  record: ClusterRecord,
): Promise<{ storage_error?: string }> {
  if (record.state !== "active") return {};
  const transport = transportOf(clusterEnv(context.env as Env, record), context.get("waitUntil"));
  const isLost = await isStorageLost(transport, realTimers);
  return isLost ? { storage_error: new LostStorageError().message } : {};
}

const UNKNOWN_CLUSTER = { 404: "No cluster has this name." };

const list = route({
  ...REGISTRY_ROUTE,
  method: "GET",
  path: CLUSTERS,
  operationId: "listRegisteredClusters",
  client: "registry.list",
  summary: "List clusters, including deleted ones",
  query: {
    page_size: v.optional(
      integerText(1, 1000, "The maximum number of items. Default: the complete list."),
      "1000",
    ),
    page_token: v.optional(clusterName),
  },
  responses: {
    200: {
      description: "A page of clusters, sorted by name.",
      schema: REGISTRY_SCHEMAS.RegisteredClusterList,
    },
  },
  async handle(call) {
    const { context, query } = call;
    const registry = registryOf(context.env as Env);
    const records = await registry.list(query.page_token ?? "", query.page_size).catch(noResponse);
    const self = `${rootUrl(context)}${CLUSTERS}`;
    const last = records[query.page_size - 1]?.name;
    const next = last && `${self}?page_size=${query.page_size}&page_token=${last}`;
    const data = records.map((record) => recordJson(context, record));
    return call.ok({ kind: "RegisteredClusterList", metadata: { self, next: next ?? null }, data });
  },
});

/**
 * Asks only R2, because the operator needs the backup when the controllers are lost. A failure of
 * R2 is returned as data, so that clusters can still be managed meanwhile.
 */
async function findNewestBackup(env: Env, record: ClusterRecord) {
  const { backups: bucket, backupFolder } = controllerHostOf(clusterEnv(env, record)) ?? {};
  if (bucket === undefined || backupFolder === undefined) return {};
  try {
    const listing = newestBackup(bucket, backupFolder, realTimers.nowMs());
    const { backup } = await withDeadline(realTimers, BUCKET_TIMEOUT_MS, listing);
    return { newest_backup: backup?.key ?? null };
  } catch (error) {
    return { backup_error: (error as Error).message };
  }
}

const get = route({
  ...CLUSTER_ROUTE,
  method: "GET",
  operationId: "getRegisteredCluster",
  client: "registry.get",
  summary: "Describe a cluster of the deployment",
  errors: UNKNOWN_CLUSTER,
  async handle({ context, params: { cluster_name: name } }) {
    const registry = registryOf(context.env as Env);
    const record = await registry.find(name).catch(noResponse);
    if (record === null) throw notFound(unknownNameMessage(name));
    const [lost, backup, regions, kept] = await Promise.all([
      findLostStorage(context, record),
      findNewestBackup(context.env as Env, record),
      findAddedRegions(context.env as Env, record),
      findKept(context, record),
    ]);
    // A controller without its storage would report the default region for its ID.
    const described = recordJson(context, record, lost.storage_error ? undefined : regions);
    return context.json({ ...described, ...lost, ...backup, ...kept });
  },
});

const register = route({
  ...CHANGE_ROUTE,
  method: "PUT",
  operationId: "registerCluster",
  client: "registry.register",
  summary: "Create empty controllers, as the target of a restore or an import",
  body: fields(SETTINGS),
  errors: {
    409: "The name is in use with other settings, or by a deleted cluster, or by one that has lost its storage.",
  },
  handle: ({ context, params, body }) =>
    respond(context, params.cluster_name, registration(context, settingsOf(body))),
});

const update = route({
  ...CHANGE_ROUTE,
  method: "PATCH",
  operationId: "updateCluster",
  client: "registry.update",
  summary: "Change the properties or the expiry of a cluster",
  description:
    "Properties that the request does not name keep their values. Send null to remove a property, including its kept value, or the expiry. If a property changes, all of the cluster's controllers restart.",
  body: fields({
    properties: v.optional(propertyChanges),
    expires_in_seconds: v.optional(v.nullable(lifetime)),
  }),
  errors: { ...UNKNOWN_CLUSTER, 409: "The cluster is deleted." },
  handle({ context, params, body: { properties, expires_in_seconds: seconds } }) {
    const settings = { properties, expiresInMs: seconds && 1000 * seconds };
    return respond(context, params.cluster_name, { kind: "update", settings });
  },
});

const remove = route({
  ...CHANGE_ROUTE,
  method: "DELETE",
  operationId: "deleteCluster",
  client: "registry.delete",
  summary: "Delete a cluster",
  description: "Its controllers stop at once. Their storage is removed after the grace period.",
  query: {
    purge: v.optional(booleanText("Remove the storage now, and free the name."), "false"),
    created_timestamp_ms: v.optional(
      integerText(
        0,
        Number.MAX_SAFE_INTEGER,
        "Delete the cluster only if it was created at this time. This stops a delayed request " +
          "from deleting a newer cluster with the same name.",
      ),
    ),
  },
  errors: { ...UNKNOWN_CLUSTER, 409: "The cluster's created_timestamp_ms does not match." },
  handle: ({ context, params, query }) =>
    respond(context, params.cluster_name, {
      kind: "delete",
      purges: query.purge,
      createdMs: query.created_timestamp_ms,
    }),
});

const undelete = route({
  ...CHANGE_ROUTE,
  method: "POST",
  path: `${CLUSTER}/undelete`,
  operationId: "undeleteCluster",
  client: "registry.undelete",
  summary: "Bring a deleted cluster back, without an expiry",
  errors: { ...UNKNOWN_CLUSTER, 409: "The storage of the cluster is being removed." },
  handle: ({ context, params }) => respond(context, params.cluster_name, { kind: "undelete" }),
});

export const registryRoutes: readonly Route[] = [list, get, register, update, remove, undelete];
