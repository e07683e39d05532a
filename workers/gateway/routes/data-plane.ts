/** Endpoints of REST API v3 that only brokers can serve: consumer groups, offsets and records. They respond with 501. */

import * as v from "valibot";
import { HttpError } from "../http/kafka-error.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { text } from "../routing/input.ts";
import { partitionId, topicName } from "../routing/parameters.ts";
import { requiredAction } from "../routing/permission.ts";
import { type Method, type Route, type RoutePermission, route } from "../routing/route.ts";
import { PARTITION } from "./partitions.ts";
import { TOPIC } from "./topics.ts";

const GROUPS = `${CLUSTER}/consumer-groups`;
const GROUP = `${GROUPS}/{consumer_group_id}`;
const CONSUMER = `${GROUP}/consumers/{consumer_id}`;

const COORDINATOR =
  "Consumer groups are served by their group coordinator, a broker. Send the request to a REST Proxy of the brokers; GET brokers lists their addresses.";
const LEADER =
  "Records and offsets are served by the partition leader, a broker. Send the request to a REST Proxy of the brokers; GET brokers lists their addresses.";

const any = text(1000);
const PARAMS = {
  consumer_group_id: any,
  consumer_id: any,
  topic_name: topicName,
  partition_id: partitionId,
};

interface BrokerOnlyRoute {
  readonly method?: Method;
  readonly path: string;
  readonly operationId: string;
  readonly summary: string;
  readonly servedBy: string;
  readonly permission: RoutePermission;
  readonly query?: v.ObjectEntries;
}

function brokerOnlyRoute({
  method = "GET",
  servedBy,
  query = {},
  ...declared
}: BrokerOnlyRoute): Route {
  const params = Object.fromEntries(
    Object.entries(PARAMS).filter(([name]) => declared.path.includes(`{${name}}`)),
  );
  return route({
    ...declared,
    method,
    tag: "Data plane",
    client: null,
    params,
    query,
    responses: {},
    noIdempotencyReason: "it changes nothing.",
    errors: { 501: `Controllers do not implement it. ${servedBy}` },
    async handle(call) {
      await call.quorumClient.authenticate(requiredAction(declared.permission, call.params));
      throw new HttpError(501, 501, `Not implemented by controllers. ${servedBy}`);
    },
  });
}

const groups = (path: string, operationId: string, summary: string): Route =>
  brokerOnlyRoute({
    path,
    operationId,
    summary,
    servedBy: COORDINATOR,
    permission: {
      operation: "DESCRIBE",
      resourceType: "GROUP",
      resource: path === GROUPS ? "each" : { in: "path", name: "consumer_group_id" },
    },
  });

const onTopic = (operation: "DESCRIBE" | "WRITE"): RoutePermission => ({
  operation,
  resourceType: "TOPIC",
  resource: { in: "path", name: "topic_name" },
});

export const dataPlaneRoutes: readonly Route[] = [
  groups(GROUPS, "listConsumerGroups", "List consumer groups"),
  groups(GROUP, "getConsumerGroup", "Describe a consumer group"),
  groups(`${GROUP}/consumers`, "listConsumers", "List the consumers of a group"),
  groups(CONSUMER, "getConsumer", "Describe a consumer"),
  groups(
    `${GROUP}/lag-summary`,
    "getConsumerGroupLagSummary",
    "Get the lag summary of a consumer group",
  ),
  groups(`${GROUP}/lags`, "listConsumerLags", "List the consumer lags of a group"),
  groups(
    `${GROUP}/lags/{topic_name}/partitions/{partition_id}`,
    "getConsumerLag",
    "Get the consumer lag of a partition",
  ),
  groups(
    `${CONSUMER}/assignments`,
    "listConsumerAssignments",
    "List the assignments of a consumer",
  ),
  groups(
    `${CONSUMER}/assignments/{topic_name}/partitions/{partition_id}`,
    "getConsumerAssignment",
    "Describe an assignment of a consumer",
  ),
  brokerOnlyRoute({
    path: `${PARTITION}/offset`,
    operationId: "getPartitionOffsets",
    summary: "Get the offsets of a partition",
    servedBy: LEADER,
    permission: onTopic("DESCRIBE"),
    query: { offset_type: v.optional(any) },
  }),
  brokerOnlyRoute({
    method: "POST",
    path: `${TOPIC}/records`,
    operationId: "produceRecord",
    summary: "Produce a record",
    servedBy: LEADER,
    permission: onTopic("WRITE"),
  }),
  brokerOnlyRoute({
    method: "POST",
    path: `${TOPIC}/records:batch`,
    operationId: "produceRecords",
    summary: "Produce records",
    servedBy: LEADER,
    permission: onTopic("WRITE"),
  }),
];
