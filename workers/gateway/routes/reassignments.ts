/** Routes that list, start and cancel partition reassignments. */

import * as v from "valibot";
import type { Page } from "../../../src/controller/call-data/api.ts";
import type { FoundPartitions } from "../../../src/controller/call-data/read-result.ts";
import type { PartitionState } from "../../../src/state/model/metadata-view.ts";
import { kafkaError, notFound, requireNoError } from "../http/kafka-error.ts";
import { readVisible } from "../quorum/read-visible.ts";
import { IF_ALL_FAIL, resultsJson } from "../routing/batches.ts";
import { areDistinct, boolean, fields, int32, listOf, text } from "../routing/input.ts";
import {
  consistencyQuery,
  pageOf,
  pageQuery,
  partitionId,
  requireTopicName,
  topicName,
} from "../routing/parameters.ts";
import { reassignmentJson } from "../routing/presentation.ts";
import {
  ALTER_CLUSTER,
  DESCRIBE_CLUSTER,
  type Route,
  route,
  UNKNOWN_PARTITION,
  UNKNOWN_TOPIC,
} from "../routing/route.ts";
import type { Call } from "../routing/route-context.ts";
import { TOPIC_SCHEMAS } from "../schemas/topic-schemas.ts";
import { PARTITION } from "./partitions.ts";
import { onTopicOfPath, TIMEOUT_MS, TOPIC, TOPICS } from "./topics.ts";

const COLLECTION = "topics/-/partitions/-/reassignment";
const OF_ALL = `${TOPICS}/-/partitions/-/reassignment`;
const OF_TOPIC = `${TOPIC}/partitions/-/reassignment`;
const OF_PARTITION = `${PARTITION}/reassignment`;

/** Required in addition, because the response reveals whether the topic exists. */
const SEE_TOPIC = {
  operation: "DESCRIBE",
  resourceType: "TOPIC",
  resource: onTopicOfPath,
} as const;
const partitionParams = { topic_name: topicName, partition_id: partitionId };
const replicas = listOf(int32);

interface PageQuery {
  readonly page_size: number;
  readonly page_token?: string | undefined;
}

async function listReassignments(call: Call<unknown, PageQuery, unknown>, topic: string | null) {
  const { items, next } = await readVisible(
    call.request,
    pageOf(call.query),
    async (page) => {
      const part = await call.quorumClient.read({ what: "reassignments", topic, page });
      if (!part.found) throw kafkaError("UNKNOWN_TOPIC_OR_PARTITION", null);
      return part;
    },
    ({ partitions }) => partitions,
  );
  const data = items.map((at) => reassignmentJson(call.links, at.topic, at.index, at.partition));
  const link = call.nextLink(next);
  if (topic === null) return call.links.list("KafkaReassignmentList", [], COLLECTION, data, link);
  const steps = [["topics", topic]] as const;
  return call.links.list("KafkaReassignmentList", steps, "partitions/-/reassignment", data, link);
}

const listAll = route({
  method: "GET",
  path: OF_ALL,
  operationId: "listReassignments",
  client: "reassignments.list",
  tag: "Partitions",
  summary: "List partition reassignments",
  query: { ...pageQuery(1000), ...consistencyQuery },
  responses: {
    200: {
      description: "A page of the reassignments in progress.",
      schema: TOPIC_SCHEMAS.KafkaReassignmentList,
    },
  },
  permission: DESCRIBE_CLUSTER,
  handle: async (call) => call.ok(await listReassignments(call, null)),
});

const listOfTopic = route({
  method: "GET",
  path: OF_TOPIC,
  operationId: "listTopicReassignments",
  client: "reassignments.listOfTopic",
  tag: "Partitions",
  summary: "List the partition reassignments of a topic",
  params: { topic_name: topicName },
  query: { ...pageQuery(1000), ...consistencyQuery },
  responses: {
    200: {
      description: "A page of the reassignments in progress.",
      schema: TOPIC_SCHEMAS.KafkaReassignmentList,
    },
  },
  errors: UNKNOWN_TOPIC,
  permission: DESCRIBE_CLUSTER,
  secondPermission: SEE_TOPIC,
  handle: async (call) =>
    call.ok(await listReassignments(call, requireTopicName(call.params.topic_name))),
});

/** Returns a partition with a reassignment in progress; null without one. */
async function findReassignment(
  { quorumClient }: Call<unknown, unknown, unknown>,
  topic: string,
  index: number,
): Promise<PartitionState | null> {
  let after: string | null = null;
  for (;;) {
    const page: Page = { after, limit: 1000 };
    const { found, partitions, next }: FoundPartitions = await quorumClient.read({
      what: "reassignments",
      topic,
      page,
    });
    if (!found) throw kafkaError("UNKNOWN_TOPIC_OR_PARTITION", null);
    const at = partitions.find((one) => one.index === index);
    if (at !== undefined) return at.partition;
    if (next === null) return null;
    after = next;
  }
}

const get = route({
  method: "GET",
  path: OF_PARTITION,
  operationId: "getReassignment",
  client: "reassignments.get",
  tag: "Partitions",
  summary: "Describe the reassignment of a partition",
  params: partitionParams,
  query: consistencyQuery,
  responses: {
    200: { description: "The reassignment.", schema: TOPIC_SCHEMAS.KafkaReassignment },
  },
  errors: { ...UNKNOWN_PARTITION, 404: "The partition has no reassignment in progress." },
  permission: DESCRIBE_CLUSTER,
  secondPermission: SEE_TOPIC,
  async handle(call) {
    const topic = requireTopicName(call.params.topic_name);
    const index = call.params.partition_id;
    const partition = await findReassignment(call, topic, index);
    if (partition === null) {
      throw notFound(`Partition ${index} of topic ${topic} has no reassignment in progress.`);
    }
    return call.ok(reassignmentJson(call.links, topic, index, partition));
  },
});

/** Starts the reassignment of one partition, or cancels it when `to` is null. */
async function alterReassignment(
  call: Call<{ readonly topic_name: string; readonly partition_id: number }, unknown, unknown>,
  to: readonly number[] | null,
): Promise<Response> {
  const name = requireTopicName(call.params.topic_name);
  const partitions = [{ partitionIndex: call.params.partition_id, replicas: to }];
  const response = await call.quorumClient.write(
    "alterPartitionReassignments",
    { timeoutMs: TIMEOUT_MS, topics: [{ name, partitions }] },
    { idempotent: false },
  );
  requireNoError(response.errorCode, response.errorMessage);
  const moved = response.responses[0]?.partitions[0];
  if (moved === undefined) throw new Error("Cannot read the response: it has no partition");
  requireNoError(moved.errorCode, moved.errorMessage);
  return call.noContent();
}

const start = route({
  method: "PUT",
  path: OF_PARTITION,
  operationId: "startReassignment",
  client: "reassignments.start",
  tag: "Partitions",
  summary: "Reassign a partition",
  params: partitionParams,
  body: fields({ replicas }),
  responses: {
    204: { description: "The reassignment has started, or is already complete.", schema: null },
  },
  errors: {
    ...UNKNOWN_PARTITION,
    40002:
      "A replica is duplicated, its broker is not registered or gets no new replicas, or a policy refuses the number of replicas.",
  },
  permission: ALTER_CLUSTER,
  handle: (call) => alterReassignment(call, call.body.replicas),
});

const cancel = route({
  method: "DELETE",
  path: OF_PARTITION,
  operationId: "cancelReassignment",
  client: "reassignments.cancel",
  tag: "Partitions",
  summary: "Cancel the reassignment of a partition",
  params: partitionParams,
  responses: { 204: { description: "Cancelled.", schema: null } },
  errors: {
    ...UNKNOWN_PARTITION,
    404: "The partition has no reassignment in progress.",
    40002: "The cancellation would need an unclean election.",
  },
  permission: ALTER_CLUSTER,
  handle: (call) => alterReassignment(call, null),
});

const alter = route({
  method: "POST",
  path: `${OF_ALL}:alter`,
  operationId: "alterReassignments",
  client: "reassignments.alter",
  tag: "Partitions",
  summary: "Start or cancel partition reassignments",
  description: `Null replicas cancel a reassignment. Each partition succeeds or fails on its own. ${IF_ALL_FAIL}`,
  body: fields({
    data: v.pipe(
      listOf(
        fields({
          topic_name: text(249),
          partition_id: int32,
          replicas: v.nullable(replicas),
        }),
      ),
      v.minLength(1, "must have at least one entry"),
      withoutDuplicatePartitions(),
    ),
    allow_replication_factor_change: v.optional(boolean, true),
  }),
  responses: {
    200: {
      description: "The result for each partition.",
      schema: TOPIC_SCHEMAS.KafkaReassignmentResultList,
    },
  },
  errors: {
    404: "All partitions were refused, and the first has no reassignment to cancel.",
    40002:
      "The request has too many changes. Or all partitions were refused, the first for its replicas.",
    40403: "All partitions were refused, and the first does not exist.",
  },
  permission: ALTER_CLUSTER,
  async handle(call) {
    const { data, allow_replication_factor_change: allowReplicationFactorChange } = call.body;
    const byTopic = Map.groupBy(data, (entries) => entries.topic_name);
    const topics = [...byTopic].map(([name, entries]) => ({
      name,
      partitions: entries.map((one) => ({
        partitionIndex: one.partition_id,
        replicas: one.replicas,
      })),
    }));
    const response = await call.quorumClient.write(
      "alterPartitionReassignments",
      { timeoutMs: TIMEOUT_MS, allowReplicationFactorChange, topics },
      { idempotent: false },
    );
    requireNoError(response.errorCode, response.errorMessage);
    const results = response.responses.flatMap(({ name, partitions }) =>
      partitions.map((result) => ({
        ...result,
        place: { topic_name: name, partition_id: result.partitionIndex },
      })),
    );
    return call.ok(
      call.links.list("KafkaReassignmentResultList", [], COLLECTION, resultsJson(results)),
    );
  },
});

/**
 * Refuses duplicate partitions: of two changes to one partition only one could be applied, but both
 * would be reported as successful.
 */
export function withoutDuplicatePartitions<
  T extends { readonly topic_name: string; readonly partition_id: number },
>() {
  const placeOf = (one: T) => JSON.stringify([one.topic_name, one.partition_id]);
  return v.check<T[], string>(
    (entries) => areDistinct(entries, placeOf),
    "must not have duplicate partitions",
  );
}

export const reassignmentRoutes: readonly Route[] = [
  listAll,
  listOfTopic,
  alter,
  get,
  start,
  cancel,
];
