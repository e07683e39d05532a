/**
 * The route table of a deployment with a registry: the usual routes of a cluster, plus the
 * registry's own. Two of the usual routes, creating and restoring a cluster, are wrapped so that
 * they register the cluster first, and mark it as formatted afterwards.
 */

import * as v from "valibot";
import { present } from "../../../src/base/assert.ts";
import {
  type ClusterRecord,
  type ClusterSettings,
  DEFAULT_CLUSTER,
  SCOPE,
} from "../../bindings/cluster-record.ts";
import type { Env } from "../../bindings/env.ts";
import { basePathOf, clusterNameOf } from "../http/base-path.ts";
import { badRequest } from "../http/kafka-error.ts";
import { ClusterExistsError } from "../quorum/reply-error.ts";
import { CLUSTER_ROUTES } from "../route-table.ts";
import { CREATION_FIELDS, checkCreation } from "../routes/clusters.ts";
import { documentOf } from "../routes/documents.ts";
import type { GatewayContext } from "../routing/gateway-context.ts";
import { fields } from "../routing/input.ts";
import type { Route } from "../routing/route.ts";
import { Call } from "../routing/route-context.ts";
import { resolverOf } from "./cluster-resolver.ts";
import {
  canManage,
  changeCluster,
  clusterName,
  clusterUrl,
  registration,
  registryRoutes,
  requireBootstrapToken,
  SETTINGS,
  settingsOf,
} from "./registry-routes.ts";

const DEFAULT_PORT = 9093;

const creation = fields({
  name: v.optional(
    v.pipe(
      clusterName,
      v.description("The cluster's name. Default: the name in the URL, or `default`."),
    ),
  ),
  ...SETTINGS,
  ...CREATION_FIELDS,
});

/** Registers a cluster unless it exists, and directs the rest of the request to its controllers. */
async function registerAndUse(context: GatewayContext, name: string, settings: ClusterSettings) {
  const record = await changeCluster(context, name, registration(context, settings));
  context.get("useCluster")(resolverOf(context.env as Env, context.get("waitUntil")).learn(record));
  return record;
}

/**
 * Tells the registry that all controllers are formatted, so that a later loss of their storage is
 * noticed. Throws 503 if that fails, and the client's retry then does it.
 */
async function markFormatted(context: GatewayContext, record: ClusterRecord | null | undefined) {
  if (record?.isUnformatted)
    await changeCluster(context, record.name, { kind: "mark-formatted", key: record.key });
}

function creatingAnyCluster(single: Route): Route {
  return {
    ...single,
    summary: "Create a cluster",
    description:
      "Requires the bootstrap token. The response contains the cluster's base URL and its " +
      "first access token. If the request is interrupted or its response is lost, send the " +
      "same request again. You get the same token, provided that it is still valid.",
    body: creation,
    async handle(call) {
      const { context, quorumClient } = call;
      const given = call.body as v.InferOutput<typeof creation>;
      const own = clusterNameOf(context.req.url);
      const name = given.name ?? own ?? DEFAULT_CLUSTER;
      // Without the bootstrap token, use the plain route. As on other hosts, it tells a cluster's
      // administrator that the cluster already exists.
      if (given.name === undefined && !canManage(quorumClient)) return single.handle(call);
      await requireBootstrapToken(quorumClient);
      if (own !== null && own !== name)
        throw badRequest(`Field "name" must be ${own}, as in the URL.`);
      const { controllers, first_port = controllers ? undefined : DEFAULT_PORT } = given;
      const body = { ...given, first_port };
      checkCreation(body);
      const controller_ids = given.controller_ids ?? controllers?.map(({ id }) => id);
      const record = await registerAndUse(context, name, settingsOf({ ...given, controller_ids }));
      if (name !== DEFAULT_CLUSTER) call.request.basePath = basePathOf(name);
      const parts = { clusterId: "", params: {}, query: {}, body };
      const response = await single
        .handle(new Call(context, parts) as typeof call)
        .catch(async (error: unknown) => {
          // An earlier attempt may have ended between formatting and marking the cluster.
          if (error instanceof ClusterExistsError) await markFormatted(context, record);
          throw error;
        });
      await markFormatted(context, record);
      const url = clusterUrl(context, name);
      const headers = {
        Location: present(response.headers.get("Location"), "a cluster has a URL"),
      };
      const cluster = await response.json<object>();
      const bridge_command = `quorate bridge --url ${url}`;
      const created = { ...cluster, name, url, regions: record.regions, bridge_command };
      return context.json(created, 201, headers);
    },
  };
}

/** Only a deployment with a registry can keep the properties of the source. */
function describingAnyRestore(single: Route): Route {
  return {
    ...single,
    async handle(call) {
      const progress = await (await single.handle(call)).json<object>();
      return call.context.json({ ...progress, properties: call.quorumClient.access.properties });
    },
  };
}

function restoringAnyCluster(single: Route): Route {
  return {
    ...single,
    async handle(call) {
      const { context, quorumClient } = call;
      if (canManage(quorumClient) && (call.params as { position: number }).position === 0) {
        const name = clusterNameOf(context.req.url) ?? DEFAULT_CLUSTER;
        const { key } = await registerAndUse(context, name, {});
        // This comes before the upload, because the controllers lose its parts when they restart.
        const { properties } = call.body as Pick<ClusterSettings, "properties">;
        if (properties !== undefined)
          await changeCluster(context, name, { kind: "restore", key, properties });
      }
      return single.handle(call);
    },
  };
}

function finishingAnyRestore(single: Route): Route {
  return {
    ...single,
    async handle(call) {
      const restored = await (await single.handle(call)).json<object>();
      const record = (call.context.env as Env)[SCOPE]?.record;
      await markFormatted(call.context, record);
      return call.context.json({ ...restored, regions: record?.regions });
    },
  };
}

const OTHERS: readonly Route[] = [
  ...CLUSTER_ROUTES.map((one) => {
    if (one.operationId === "createCluster") return creatingAnyCluster(one);
    if (one.operationId === "getRestore") return describingAnyRestore(one);
    if (one.operationId === "finishRestore") return finishingAnyRestore(one);
    return one.operationId === "uploadRestorePart" ? restoringAnyCluster(one) : one;
  }),
  ...registryRoutes,
];

const { document, route } = documentOf(OTHERS);

export const DEPLOYMENT_ROUTES: readonly Route[] = [...OTHERS, route];
/** The OpenAPI document of these routes. */
export const DEPLOYMENT_DOCUMENT = document;
