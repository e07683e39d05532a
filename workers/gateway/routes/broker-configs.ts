/**
 * Routes for the dynamic configs of one broker and of all brokers. Static configs in a broker's
 * properties file are not in the metadata.
 */

import { CLUSTER } from "../routing/cluster-path.ts";
import { brokerConfigJson, clusterConfigJson } from "../routing/config-presentation.ts";
import { brokerId, consistencyQuery, pageOf, pageQuery } from "../routing/parameters.ts";
import { type Route, route, UNKNOWN_BROKER } from "../routing/route.ts";
import { TOPIC_SCHEMAS } from "../schemas/topic-schemas.ts";
import { BROKER, BROKERS } from "./brokers.ts";
import { type ConfigRouteOptions, configRoutes, READ } from "./config-routes.ts";

const ON_CLUSTER = { resourceType: "CLUSTER", resource: "cluster" } as const;
const DYNAMIC_ONLY =
  "Dynamic configs only. Controllers do not know the static configs in a broker's properties file.";
const NEEDS_BROKER = "A config that only a broker can validate needs kafka-configs.sh.";

const ofAllBrokers: ConfigRouteOptions = {
  operationNoun: "Cluster",
  resourceLabel: "the cluster (broker defaults)",
  description: DYNAMIC_ONLY,
  refusal: NEEDS_BROKER,
  path: `${CLUSTER}/broker-configs`,
  params: {},
  schemas: { one: TOPIC_SCHEMAS.KafkaClusterConfig, list: TOPIC_SCHEMAS.KafkaClusterConfigList },
  permissionOn: ON_CLUSTER,
  refusesUnknownConfigs: false,
  collection: "broker-configs",
  resourceOf: () => ({ type: "broker", name: "" }),
  steps: () => [],
  json: (links, _, config) => clusterConfigJson(links, config),
};

const ofBroker: ConfigRouteOptions = {
  operationNoun: "Broker",
  resourceLabel: "a broker",
  description: DYNAMIC_ONLY,
  refusal: NEEDS_BROKER,
  path: `${BROKER}/configs`,
  params: { broker_id: brokerId },
  errors: UNKNOWN_BROKER,
  schemas: { one: TOPIC_SCHEMAS.KafkaBrokerConfig, list: TOPIC_SCHEMAS.KafkaBrokerConfigList },
  permissionOn: ON_CLUSTER,
  refusesUnknownConfigs: false,
  collection: "configs",
  resourceOf: ({ broker_id: id }) => ({ type: "broker", name: String(id) }),
  steps: ({ name }) => [["brokers", name]],
  json: (links, { name }, config) => brokerConfigJson(links, Number(name), config),
};

const listOfAll = route({
  method: "GET",
  path: `${BROKERS}/-/configs`,
  operationId: "listAllBrokerConfigs",
  client: "brokerConfigs.listAll",
  tag: "Configs",
  summary: "List each broker's dynamic configs",
  query: { ...pageQuery(100), ...consistencyQuery },
  responses: {
    200: {
      description: "The configs of a page of brokers. page_size is the number of brokers.",
      schema: TOPIC_SCHEMAS.KafkaBrokerConfigList,
    },
  },
  permission: { operation: READ, ...ON_CLUSTER },
  async handle(call) {
    const read = { what: "all-broker-configs", page: pageOf(call.query) } as const;
    const { brokers, next } = await call.quorumClient.read(read);
    const data = brokers.flatMap(({ brokerId: id, configs }) =>
      configs.map((config) => brokerConfigJson(call.links, id, config)),
    );
    const link = call.nextLink(next);
    return call.ok(call.links.list("KafkaBrokerConfigList", [], "brokers/-/configs", data, link));
  },
});

export const brokerConfigRoutes: readonly Route[] = [
  ...configRoutes(ofAllBrokers),
  listOfAll,
  ...configRoutes(ofBroker),
];
