/** Routes that list and describe partitions and their replicas. */

import type { DescribedPartition } from "../../../src/controller/call-data/read-result.ts";
import { partitionRangeText } from "../../../src/state/model/topic-name.ts";
import { explainedError, kafkaError, notFound } from "../http/kafka-error.ts";
import {
  brokerId,
  consistencyQuery,
  pageOf,
  pageQuery,
  partitionId,
  requireTopicName,
  topicName,
} from "../routing/parameters.ts";
import { partitionJson, replicaJson, type Step } from "../routing/presentation.ts";
import { type Route, route, UNKNOWN_PARTITION, UNKNOWN_TOPIC } from "../routing/route.ts";
import type { Call } from "../routing/route-context.ts";
import { TOPIC_SCHEMAS } from "../schemas/topic-schemas.ts";
import { onTopicOfPath, TOPIC } from "./topics.ts";

const PARTITIONS = `${TOPIC}/partitions`;
export const PARTITION = `${PARTITIONS}/{partition_id}`;

const RIGHT = { operation: "DESCRIBE", resourceType: "TOPIC", resource: onTopicOfPath } as const;
const partitionParams = { topic_name: topicName, partition_id: partitionId };

interface Found {
  readonly topic: string;
  readonly index: number;
  readonly partition: DescribedPartition;
}

/** Reads the partition of a path; throws 404 for an unknown one. */
async function readPartition(
  call: Call<{ readonly topic_name: string; readonly partition_id: number }, unknown, unknown>,
): Promise<Found> {
  const topic = requireTopicName(call.params.topic_name);
  const index = call.params.partition_id;
  const range = { from: index, limit: 1 };
  const { topic: found, partitions } = await call.quorumClient.read({
    what: "topic",
    name: topic,
    partitions: range,
  });
  const [partition] = partitions;
  if (found === null) throw kafkaError("UNKNOWN_TOPIC_OR_PARTITION", null);
  if (partition === undefined) {
    const message = `Partition ${index} of topic ${topic} does not exist. ${partitionRangeText(found.partitionCount)}`;
    throw explainedError("UNKNOWN_TOPIC_OR_PARTITION", message);
  }
  return { topic, index, partition };
}

/** The first partition of a page. The page token is its index. */
function firstIndex(after: string | null): number {
  const index = Number(after ?? 0);
  if (Number.isSafeInteger(index) && index >= 0) return index;
  throw kafkaError("INVALID_REQUEST", "Invalid page_token.");
}

const list = route({
  method: "GET",
  path: PARTITIONS,
  operationId: "listPartitions",
  client: "partitions.list",
  tag: "Topics",
  summary: "List the partitions of a topic",
  params: { topic_name: topicName },
  query: { ...pageQuery(1000), ...consistencyQuery },
  responses: {
    200: {
      description: "A page of partitions, ordered by partition id.",
      schema: TOPIC_SCHEMAS.KafkaPartitionList,
    },
  },
  errors: UNKNOWN_TOPIC,
  permission: RIGHT,
  async handle(call) {
    const name = requireTopicName(call.params.topic_name);
    const { after, limit } = pageOf(call.query);
    const from = firstIndex(after);
    const read = { what: "topic", name, partitions: { from, limit } } as const;
    const { result, json } = await call.quorumClient.readCacheable(read);
    if (result.topic === null) throw kafkaError("UNKNOWN_TOPIC_OR_PARTITION", null);
    return call.okCached(json, () => {
      const data = result.partitions.map((partition, position) =>
        partitionJson(call.links, name, from + position, partition),
      );
      const next = call.nextLink(result.more ? String(from + limit) : null);
      const steps: Step[] = [["topics", name]];
      return call.links.list("KafkaPartitionList", steps, "partitions", data, next);
    });
  },
});

const get = route({
  method: "GET",
  path: PARTITION,
  operationId: "getPartition",
  client: "partitions.get",
  tag: "Topics",
  summary: "Describe a partition",
  params: partitionParams,
  query: consistencyQuery,
  responses: { 200: { description: "The partition.", schema: TOPIC_SCHEMAS.KafkaPartition } },
  errors: UNKNOWN_PARTITION,
  permission: RIGHT,
  async handle(call) {
    const { topic, index, partition } = await readPartition(call);
    return call.ok(partitionJson(call.links, topic, index, partition));
  },
});

const listReplicas = route({
  method: "GET",
  path: `${PARTITION}/replicas`,
  operationId: "listReplicas",
  client: "partitions.listReplicas",
  tag: "Topics",
  summary: "List the replicas of a partition",
  params: partitionParams,
  query: consistencyQuery,
  responses: {
    200: {
      description: "The replicas, the preferred leader first.",
      schema: TOPIC_SCHEMAS.KafkaReplicaList,
    },
  },
  errors: UNKNOWN_PARTITION,
  permission: RIGHT,
  async handle(call) {
    const { topic, index, partition } = await readPartition(call);
    const data = partition.replicas.map((id) =>
      replicaJson(call.links, topic, index, partition, id),
    );
    const steps: Step[] = [
      ["topics", topic],
      ["partitions", index],
    ];
    return call.ok(call.links.list("KafkaReplicaList", steps, "replicas", data));
  },
});

const getReplica = route({
  method: "GET",
  path: `${PARTITION}/replicas/{broker_id}`,
  operationId: "getReplica",
  client: "partitions.getReplica",
  tag: "Topics",
  summary: "Describe a replica",
  params: { ...partitionParams, broker_id: brokerId },
  query: consistencyQuery,
  responses: { 200: { description: "The replica.", schema: TOPIC_SCHEMAS.KafkaReplica } },
  errors: { ...UNKNOWN_PARTITION, 404: "The broker has no replica of the partition." },
  permission: RIGHT,
  async handle(call) {
    const id = call.params.broker_id;
    const { topic, index, partition } = await readPartition(call);
    if (!partition.replicas.includes(id)) {
      throw notFound(`Broker ${id} has no replica of partition ${index} of topic ${topic}.`);
    }
    return call.ok(replicaJson(call.links, topic, index, partition, id));
  },
});

export const partitionRoutes: readonly Route[] = [list, get, listReplicas, getReplica];
