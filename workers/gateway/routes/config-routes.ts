/** Creates the five config routes of a resource type: list, get, set, reset and alter. */

import type * as v from "valibot";
import type { ConfigResourceRef } from "../../../src/controller/call-data/api.ts";
import type { DescribedConfig } from "../../../src/state/configs/described-config.ts";
import { consistencyQuery } from "../routing/parameters.ts";
import type { Links, Step } from "../routing/presentation.ts";
import {
  type Route,
  type RouteErrors,
  type RoutePermission,
  route,
  withEtag,
} from "../routing/route.ts";
import type { Call } from "../routing/route-context.ts";
import {
  alterBody,
  alterConfigs,
  alterExistingConfigs,
  type ConfigChange,
  configName,
  readConfig,
  readConfigs,
  setBody,
} from "./config-calls.ts";
import { TAKES_IF_MATCH } from "./topics.ts";

type Params = Readonly<Record<string, unknown>>;
type AnyCall = Call<unknown, unknown, unknown>;

/** How the config routes of one resource type differ from those of others. */
export interface ConfigRouteOptions<One extends v.GenericSchema<object> = v.GenericSchema<object>> {
  /**
   * The noun in operation ids and kinds: "Topic" results in listTopicConfigs and KafkaTopicConfig.
   */
  readonly operationNoun: string;
  /** The resource in summaries, such as "a topic". */
  readonly resourceLabel: string;
  /** The description of the endpoints that read. */
  readonly description?: string;
  /** The path of the config list. */
  readonly path: string;
  /** The parameters of the path. */
  readonly params: v.ObjectEntries;
  readonly schemas: { readonly one: One; readonly list: v.GenericSchema };
  readonly permissionOn: Pick<RoutePermission, "resourceType" | "resource">;
  /**
   * Whether all configs of the resource type are known, so that changes to others are refused
   * with 404.
   */
  readonly refusesUnknownConfigs: boolean;
  /** Another reason why a change can be refused, as a sentence for the API reference. */
  readonly refusal?: string;
  /** The error for a resource that does not exist. */
  readonly errors?: RouteErrors;
  resourceOf(params: Params): ConfigResourceRef;
  /** The last segment of the list's path; `steps` returns those before it. */
  readonly collection: string;
  steps(resource: ConfigResourceRef): readonly Step[];
  json(
    links: Links,
    resource: ConfigResourceRef,
    config: DescribedConfig,
  ): NoInfer<v.InferOutput<One>>;
}

export const BROKERS_MAY_DIFFER =
  "A value whose source is DEFAULT_CONFIG or STATIC_BROKER_CONFIG is not in the metadata " +
  "log. It comes from Kafka's defaults or the controller's properties, and the brokers' " +
  "properties files may set a different value.";

export const READ = "DESCRIBE_CONFIGS";
export const CHANGE = "ALTER_CONFIGS";
export const CHANGED = { 204: { description: "Changed.", schema: null } };

/** Returns the routes in the order list, get, set, reset, alter. */
export function configRoutes<One extends v.GenericSchema<object>>(
  of: ConfigRouteOptions<One>,
): readonly Route[] {
  return [...readingRoutes(of), ...changingRoutes(of)];
}

function readingRoutes(of: ConfigRouteOptions): readonly Route[] {
  const { operationNoun, resourceLabel, path, params, schemas, description } = of;
  const shared = {
    method: "GET",
    tag: "Configs",
    ...(description === undefined ? {} : { description }),
    query: consistencyQuery,
    permission: { operation: READ, ...of.permissionOn },
  } as const;
  const list = route({
    ...shared,
    path,
    operationId: `list${operationNoun}Configs`,
    client: clientMethod(of, "list"),
    summary: `List the configs of ${resourceLabel}`,
    params,
    errors: { ...of.errors },
    ...withEtag({
      description: "The configs in name order, each with its effective value and source.",
      schema: schemas.list,
    }),
    async handle(call) {
      const resource = of.resourceOf(call.params);
      const configs = await readConfigs(call, resource);
      const unchanged = call.notModified();
      if (unchanged !== null) return unchanged;
      const data = configs.map((config) => of.json(call.links, resource, config));
      const kind = `Kafka${operationNoun}ConfigList`;
      return call.ok(call.links.list(kind, of.steps(resource), of.collection, data));
    },
  });
  const get = route({
    ...shared,
    path: `${path}/{name}`,
    operationId: `get${operationNoun}Config`,
    client: clientMethod(of, "get"),
    summary: `Describe a config of ${resourceLabel}`,
    params: { ...params, name: configName },
    errors: { ...of.errors, 404: `The config cannot be found. ${of.errors?.[404] ?? ""}`.trim() },
    ...withEtag({
      description: "The config. The ETag covers all configs of the resource.",
      schema: schemas.one,
    }),
    async handle(call) {
      const resource = of.resourceOf(call.params);
      const config = await readConfig(call, resource, nameOf(call));
      return call.notModified() ?? call.ok(of.json(call.links, resource, config));
    },
  });
  return [list, get];
}

function changingRoutes(of: ConfigRouteOptions): readonly Route[] {
  const { operationNoun, resourceLabel, path, params } = of;
  const shared = {
    tag: "Configs",
    headers: TAKES_IF_MATCH,
    responses: CHANGED,
    errors: {
      ...(of.refusesUnknownConfigs && { 404: "A config is unknown." }),
      40002:
        `The name or the value of a config is invalid, or a policy refuses the change. ${of.refusal ?? ""}`.trim(),
      ...of.errors,
    },
    permission: { operation: CHANGE, ...of.permissionOn },
  } as const;
  const alterSome = of.refusesUnknownConfigs ? alterExistingConfigs : alterConfigs;
  const alterOne = (call: AnyCall, change: Omit<ConfigChange, "name">) =>
    alterSome(call, of.resourceOf(call.params as Params), [{ name: nameOf(call), ...change }]);
  const set = route({
    ...shared,
    method: "PUT",
    path: `${path}/{name}`,
    operationId: `set${operationNoun}Config`,
    client: clientMethod(of, "set"),
    summary: `Set a config of ${resourceLabel}`,
    params: { ...params, name: configName },
    body: setBody,
    hasConfigValues: true,
    handle: (call) => alterOne(call, { operation: "SET", value: call.body.value }),
  });
  const reset = route({
    ...shared,
    method: "DELETE",
    path: `${path}/{name}`,
    operationId: `reset${operationNoun}Config`,
    client: clientMethod(of, "reset"),
    summary: `Reset a config of ${resourceLabel}`,
    params: { ...params, name: configName },
    handle: (call) => alterOne(call, { operation: "DELETE", value: null }),
  });
  const alter = route({
    ...shared,
    method: "POST",
    path: `${path}:alter`,
    operationId: `alter${operationNoun}Configs`,
    client: clientMethod(of, "alter"),
    summary: `Alter configs of ${resourceLabel}`,
    description: "The changes are atomic.",
    params,
    body: alterBody,
    hasConfigValues: true,
    handle: (call) =>
      alterSome(call, of.resourceOf(call.params), call.body.data, {
        validateOnly: call.body.validate_only,
      }),
  });
  return [set, reset, alter];
}

function clientMethod({ operationNoun: noun }: ConfigRouteOptions, name: string): Route["client"] {
  return `${noun.charAt(0).toLowerCase()}${noun.slice(1)}Configs.${name}`;
}

function nameOf({ params }: AnyCall): string {
  return (params as { readonly name: string }).name;
}
