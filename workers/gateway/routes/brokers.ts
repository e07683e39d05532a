/**
 * Routes that list brokers, and that register, keep alive and unregister brokers over HTTP, for brokers that do not speak
 * Kafka's protocol.
 */

import * as v from "valibot";
import { isUuid, type Uuid } from "../../../src/base/uuid.ts";
import type { RequestInit } from "../../../src/protocol/apis.ts";
import type { BrokerState } from "../../../src/state/model/metadata-view.ts";
import { badRequest, notFound, requireNoError } from "../http/kafka-error.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { readVisible } from "../quorum/read-visible.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import {
  areDistinct,
  boolean,
  booleanText,
  fields,
  int32,
  integer,
  offset,
  text,
} from "../routing/input.ts";
import { brokerId, consistencyQuery, pageOf, pageQuery } from "../routing/parameters.ts";
import {
  brokerJson,
  partitionJson,
  replicaJson,
  SECURITY_PROTOCOLS,
  type Step,
} from "../routing/presentation.ts";
import {
  ALTER_CLUSTER,
  CLUSTER_ACTION,
  DESCRIBE_CLUSTER,
  type Route,
  route,
} from "../routing/route.ts";
import type { Call } from "../routing/route-context.ts";
import { CLUSTER_SCHEMAS } from "../schemas/cluster-schemas.ts";
import { TOPIC_SCHEMAS } from "../schemas/topic-schemas.ts";

export const BROKERS = `${CLUSTER}/brokers`;
export const BROKER = `${BROKERS}/{broker_id}`;

const brokerQuery = {
  ...consistencyQuery,
  include_heartbeat_age: v.optional(
    booleanText("Include heartbeat_age_ms and can_check_listeners. Not with at_offset."),
    "false",
  ),
};

/** Returns the function that converts brokers to JSON, with the age of their heartbeat if the query asks for it. */
async function brokerPresenter({
  query,
  quorumClient,
  links,
}: Call<unknown, { readonly include_heartbeat_age: boolean }, unknown>) {
  if (!query.include_heartbeat_age) return (broker: BrokerState) => brokerJson(links, broker);
  if (quorumClient.request.consistency.kind === "at-offset") {
    throw badRequest(
      "include_heartbeat_age cannot be combined with at_offset: heartbeats are not in the log.",
    );
  }
  // Only the active controller has sessions.
  const { agesMs, canCheck } = await quorumClient.read(
    { what: "heartbeats" },
    { kind: "committed" },
  );
  return (broker: BrokerState) => ({
    ...brokerJson(links, broker),
    heartbeat_age_ms: agesMs[broker.brokerId] ?? null,
    can_check_listeners: canCheck[broker.brokerId] ?? null,
  });
}

const list = route({
  method: "GET",
  path: BROKERS,
  operationId: "listBrokers",
  client: "brokers.list",
  tag: "Brokers",
  summary: "List brokers",
  query: brokerQuery,
  responses: { 200: { description: "The brokers.", schema: CLUSTER_SCHEMAS.KafkaBrokerList } },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const toJson = await brokerPresenter(call);
    const { brokers } = await call.quorumClient.read({ what: "brokers" });
    const data = brokers.map(toJson);
    return call.ok(call.links.list("KafkaBrokerList", [], "brokers", data));
  },
});

const get = route({
  method: "GET",
  path: BROKER,
  operationId: "getBroker",
  client: "brokers.get",
  tag: "Brokers",
  summary: "Describe a broker",
  params: { broker_id: brokerId },
  query: brokerQuery,
  responses: { 200: { description: "The broker.", schema: CLUSTER_SCHEMAS.KafkaBroker } },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const id = call.params.broker_id;
    const toJson = await brokerPresenter(call);
    const { broker } = await call.quorumClient.read({ what: "broker", brokerId: id });
    if (broker === null) throw notFound(`Broker ${id} cannot be found.`);
    return call.ok(toJson(broker));
  },
});

/** Reads a page of the partitions with a replica on a broker; throws 404 for an unknown broker. */
function readPartitions(call: Call<unknown, Parameters<typeof pageOf>[0], unknown>, id: number) {
  return readVisible(
    call.request,
    pageOf(call.query),
    async (page) => {
      const part = await call.quorumClient.read({ what: "replicas-of-broker", brokerId: id, page });
      if (!part.found) throw notFound(`Broker ${id} cannot be found.`);
      return part;
    },
    ({ partitions }) => partitions,
  );
}

const listPartitions = route({
  method: "GET",
  path: `${BROKER}/partitions`,
  operationId: "listBrokerPartitions",
  client: "brokers.listPartitions",
  tag: "Brokers",
  summary: "List the partitions with a replica on a broker",
  params: { broker_id: brokerId },
  query: { ...pageQuery(1000), ...consistencyQuery },
  responses: {
    200: {
      description: "A page of partitions, ordered by topic id.",
      schema: TOPIC_SCHEMAS.KafkaPartitionList,
    },
  },
  permission: { operation: "DESCRIBE", resourceType: "TOPIC", resource: "each" },
  async handle(call) {
    const id = call.params.broker_id;
    const { items, next } = await readPartitions(call, id);
    const data = items.map((at) => partitionJson(call.links, at.topic, at.index, at.partition));
    const link = call.nextLink(next);
    return call.ok(
      call.links.list("KafkaPartitionList", [["brokers", id]], "partitions", data, link),
    );
  },
});

const listReplicas = route({
  method: "GET",
  path: `${BROKER}/partition-replicas`,
  operationId: "listBrokerReplicas",
  client: "brokers.listReplicas",
  tag: "Brokers",
  summary: "List the replicas of a broker",
  params: { broker_id: brokerId },
  query: { ...pageQuery(1000), ...consistencyQuery },
  responses: {
    200: {
      description: "A page of replicas, ordered by topic id.",
      schema: TOPIC_SCHEMAS.KafkaReplicaList,
    },
  },
  permission: { operation: "DESCRIBE", resourceType: "TOPIC", resource: "each" },
  async handle(call) {
    const id = call.params.broker_id;
    const { items, next } = await readPartitions(call, id);
    const data = items.map(({ topic, index, partition }) =>
      replicaJson(call.links, topic, index, partition, id),
    );
    const steps: Step[] = [["brokers", id]];
    const link = call.nextLink(next);
    return call.ok(call.links.list("KafkaReplicaList", steps, "partition-replicas", data, link));
  },
});

export const uuid = v.pipe(v.string("must be a string"), v.check(isUuid, "must be a Kafka UUID"));
const name = v.pipe(text(249), v.minLength(1, "must not be empty"));
const level = integer(0, 32767);

const registration = fields({
  broker_id: int32,
  incarnation_id: v.optional(
    v.pipe(
      uuid,
      v.description("A Kafka UUID, new for each start of the broker. Default: a random UUID."),
    ),
  ),
  listeners: v.pipe(
    v.array(
      fields({
        name,
        host: v.pipe(text(255), v.minLength(1, "must not be empty")),
        port: integer(1, 65535),
        security_protocol: v.optional(
          v.picklist(SECURITY_PROTOCOLS, `must be one of ${SECURITY_PROTOCOLS.join(", ")}`),
          "PLAINTEXT",
        ),
      }),
      "must be an array",
    ),
    v.minLength(1, "must have at least one listener"),
    v.maxLength(100, "must have at most 100 listeners"),
    v.check(
      (items) => areDistinct(items, (item) => item.name),
      "must not have duplicate listener names",
    ),
  ),
  rack: v.optional(v.nullable(text(249)), null),
  log_dirs: v.optional(
    v.pipe(
      v.array(uuid, "must be an array of Kafka UUIDs"),
      v.maxLength(1000, "must have at most 1000 directories"),
      v.description("The ids of the log directories. Default: one random UUID."),
    ),
  ),
  features: v.optional(
    v.pipe(
      v.array(fields({ name, min_version: level, max_version: level }), "must be an array"),
      v.maxLength(100, "must have at most 100 features"),
      v.check(
        (items) => areDistinct(items, (item) => item.name),
        "must not have duplicate feature names",
      ),
      v.description("The supported features. Default: the finalized features of the cluster."),
    ),
  ),
});

type Features = NonNullable<RequestInit<"brokerRegistration">["features"]>;

/**
 * The features of a broker that registers without any: the current levels of the cluster. They are read as the gateway,
 * because registering does not require the permission to describe them.
 */
async function featuresOfCluster(quorumClient: QuorumClient): Promise<Features> {
  const { features } = await quorumClient.readAsGateway({ what: "cluster" });
  return Object.entries(features).map(([feature, finalized]) => ({
    name: feature,
    minSupportedVersion: feature === "metadata.version" ? finalized : 0,
    maxSupportedVersion: finalized,
  }));
}

const register = route({
  method: "POST",
  path: BROKERS,
  operationId: "registerBroker",
  client: "brokers.register",
  tag: "Brokers",
  summary: "Register a broker",
  description:
    "The broker is fenced until its heartbeats report that it has read the log up to its registration. Registering the same incarnation again returns the same broker epoch. The id must not be that of a voter.",
  body: registration,
  responses: {
    201: {
      description: "Registered.",
      schema: CLUSTER_SCHEMAS.KafkaBrokerRegistration,
      headers: { Location: "The broker." },
    },
  },
  errors: [409],
  permission: CLUSTER_ACTION,
  async handle(call) {
    const { body, clusterId, links } = call;
    // A broker refuses such an id in its own properties. The controller does not check it, because a combined node has both roles.
    if (call.quorumClient.directory.ids().includes(body.broker_id)) {
      throw badRequest(
        `Field "broker_id" is ${body.broker_id}, the node id of a controller. Each broker needs an id that no controller has.`,
      );
    }
    const incarnationId: Uuid = body.incarnation_id ?? (await call.newUuid("incarnation"));
    const logDirs: Uuid[] = body.log_dirs ?? [await call.newUuid("log directory")];
    const features =
      body.features?.map((feature) => ({
        name: feature.name,
        minSupportedVersion: feature.min_version,
        maxSupportedVersion: feature.max_version,
      })) ?? (await featuresOfCluster(call.quorumClient));
    const request: RequestInit<"brokerRegistration"> = {
      brokerId: body.broker_id,
      clusterId,
      incarnationId,
      listeners: body.listeners.map((listener) => ({
        name: listener.name,
        host: listener.host,
        port: listener.port,
        securityProtocol: SECURITY_PROTOCOLS.indexOf(listener.security_protocol),
      })),
      features,
      rack: body.rack,
      logDirs,
    };
    // Registering the same incarnation again returns the same epoch.
    const options = { idempotent: true };
    const response = await call.quorumClient.write("brokerRegistration", request, options);
    requireNoError(response.errorCode, null);
    const registered = {
      ...links.item("KafkaBrokerRegistration", [["brokers", body.broker_id]]),
      broker_id: body.broker_id,
      broker_epoch: Number(response.brokerEpoch),
      incarnation_id: incarnationId,
      log_dirs: logDirs,
    };
    return call.created(registered, links.url([["brokers", body.broker_id]]));
  },
});

const heartbeat = route({
  method: "POST",
  path: `${BROKER}/heartbeats`,
  operationId: "sendHeartbeat",
  client: "brokers.heartbeat",
  tag: "Brokers",
  summary: "Send a broker heartbeat",
  description:
    "Send one every two seconds. A broker without a heartbeat for broker.session.timeout.ms (default: 9000) is fenced.",
  params: { broker_id: brokerId },
  body: fields({
    broker_epoch: offset,
    current_metadata_offset: v.pipe(
      integer(-1, Number.MAX_SAFE_INTEGER),
      v.description("The offset up to which the broker has read the metadata log."),
    ),
    want_fence: v.optional(boolean, false),
    want_shut_down: v.optional(boolean, false),
  }),
  responses: {
    200: {
      description: "The state of the broker.",
      schema: CLUSTER_SCHEMAS.KafkaBrokerHeartbeat,
    },
  },
  errors: [409],
  permission: CLUSTER_ACTION,
  async handle(call) {
    const { body } = call;
    const id = call.params.broker_id;
    const request: RequestInit<"brokerHeartbeat"> = {
      brokerId: id,
      brokerEpoch: BigInt(body.broker_epoch),
      currentMetadataOffset: BigInt(body.current_metadata_offset),
      wantFence: body.want_fence,
      wantShutDown: body.want_shut_down,
    };
    const response = await call.quorumClient.write("brokerHeartbeat", request, {
      idempotent: true,
    });
    requireNoError(response.errorCode, null);
    return call.ok({
      ...call.links.item("KafkaBrokerHeartbeat", [["brokers", id]]),
      is_caught_up: response.isCaughtUp,
      is_fenced: response.isFenced,
      should_shut_down: response.shouldShutDown,
    });
  },
});

const unregister = route({
  method: "POST",
  path: `${BROKER}:unregister`,
  operationId: "unregisterBroker",
  client: "brokers.unregister",
  tag: "Brokers",
  summary: "Unregister a broker",
  description: "Moves no replicas. To retire a broker, decommission and stop it first.",
  params: { broker_id: brokerId },
  responses: {
    202: { description: "Unregistered.", schema: CLUSTER_SCHEMAS.KafkaBrokerUnregistration },
  },
  permission: ALTER_CLUSTER,
  async handle(call) {
    const request = { brokerId: call.params.broker_id };
    const response = await call.quorumClient.write("unregisterBroker", request, {
      idempotent: false,
    });
    requireNoError(response.errorCode, response.errorMessage);
    return call.accepted({ cluster_id: call.clusterId, broker_id: request.brokerId });
  },
});

export const brokerRoutes: readonly Route[] = [
  list,
  register,
  unregister,
  get,
  heartbeat,
  listPartitions,
  listReplicas,
];
