/**
 * Routes for the configs of groups (KIP-848, KIP-932) and client metrics subscriptions (KIP-714).
 * Controllers know only the groups that have configs; brokers know all groups.
 */

import * as v from "valibot";
import { CLUSTER } from "../routing/cluster-path.ts";
import { clientMetricsConfigJson, groupConfigJson } from "../routing/config-presentation.ts";
import { freeText } from "../routing/input.ts";
import { consistencyQuery, pageOf, pageQuery } from "../routing/parameters.ts";
import { type Route, route } from "../routing/route.ts";
import { CONFIG_SCHEMAS } from "../schemas/config-schemas.ts";
import {
  BROKERS_MAY_DIFFER,
  type ConfigRouteOptions,
  configRoutes,
  READ,
} from "./config-routes.ts";

const GROUPS = `${CLUSTER}/groups`;
const SUBSCRIPTIONS = `${CLUSTER}/client-metrics`;
const ON_CLUSTER = { resourceType: "CLUSTER", resource: "cluster" } as const;
const MAX_NAME = 1000;

const ofGroup: ConfigRouteOptions = {
  operationNoun: "Group",
  resourceLabel: "a group",
  description: `A group without configs of its own has the defaults, whether or not the group exists. ${BROKERS_MAY_DIFFER}`,
  path: `${GROUPS}/{group_id}/configs`,
  params: { group_id: v.pipe(freeText(MAX_NAME), v.description("The id of a group.")) },
  schemas: { one: CONFIG_SCHEMAS.KafkaGroupConfig, list: CONFIG_SCHEMAS.KafkaGroupConfigList },
  permissionOn: { resourceType: "GROUP", resource: { in: "path", name: "group_id" } },
  refusesUnknownConfigs: true,
  collection: "configs",
  resourceOf: ({ group_id: id }) => ({ type: "group", name: String(id) }),
  steps: ({ name }) => [["groups", name]],
  json: (links, { name }, config) => groupConfigJson(links, name, config),
};

const ofSubscription: ConfigRouteOptions = {
  operationNoun: "ClientMetrics",
  resourceLabel: "a client metrics subscription",
  description: "A subscription exists while it has at least one config.",
  path: `${SUBSCRIPTIONS}/{subscription_name}/configs`,
  params: {
    subscription_name: v.pipe(
      freeText(MAX_NAME),
      v.description("The name of a client metrics subscription."),
    ),
  },
  schemas: {
    one: CONFIG_SCHEMAS.KafkaClientMetricsConfig,
    list: CONFIG_SCHEMAS.KafkaClientMetricsConfigList,
  },
  permissionOn: ON_CLUSTER,
  refusesUnknownConfigs: true,
  collection: "configs",
  resourceOf: ({ subscription_name: name }) => ({ type: "client-metrics", name: String(name) }),
  steps: ({ name }) => [["client-metrics", name]],
  json: (links, { name }, config) => clientMetricsConfigJson(links, name, config),
};

const listGroups = route({
  method: "GET",
  path: GROUPS,
  operationId: "listConfiguredGroups",
  client: "groupConfigs.listGroups",
  tag: "Configs",
  summary: "List groups with configs",
  query: { ...pageQuery(1000), ...consistencyQuery },
  responses: { 200: { description: "A page of groups.", schema: CONFIG_SCHEMAS.KafkaGroupList } },
  permission: { operation: READ, ...ON_CLUSTER },
  async handle(call) {
    const read = { what: "config-resources", type: "group", page: pageOf(call.query) } as const;
    const { names, next } = await call.quorumClient.read(read);
    const data = names.map((name) => ({
      group_id: name,
      configs: call.links.related([["groups", name]], "configs"),
    }));
    const link = call.nextLink(next);
    return call.ok(call.links.list("KafkaGroupList", [], "groups", data, link));
  },
});

const listSubscriptions = route({
  method: "GET",
  path: SUBSCRIPTIONS,
  operationId: "listClientMetrics",
  client: "clientMetricsConfigs.listSubscriptions",
  tag: "Configs",
  summary: "List client metrics subscriptions",
  query: { ...pageQuery(1000), ...consistencyQuery },
  responses: {
    200: { description: "A page of subscriptions.", schema: CONFIG_SCHEMAS.KafkaClientMetricsList },
  },
  permission: { operation: READ, ...ON_CLUSTER },
  async handle(call) {
    const page = pageOf(call.query);
    const read = { what: "config-resources", type: "client-metrics", page } as const;
    const { names, next } = await call.quorumClient.read(read);
    const data = names.map((name) => ({
      subscription_name: name,
      configs: call.links.related([["client-metrics", name]], "configs"),
    }));
    const link = call.nextLink(next);
    return call.ok(call.links.list("KafkaClientMetricsList", [], "client-metrics", data, link));
  },
});

export const groupConfigRoutes: readonly Route[] = [
  listGroups,
  ...configRoutes(ofGroup),
  listSubscriptions,
  ...configRoutes(ofSubscription),
];
