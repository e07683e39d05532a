/** Routes that list, describe, create and delete topics, and that add partitions. */

import * as v from "valibot";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { ZERO_UUID } from "../../../src/base/uuid.ts";
import type { ReadResult } from "../../../src/controller/requests/reads/read-table.ts";
import { unknownName } from "../../../src/state/configs/config-key.ts";
import { TOPIC_CONFIGS } from "../../../src/state/configs/topic-config.ts";
import { HttpError, kafkaError, requireNoError, unavailable } from "../http/kafka-error.ts";
import { readVisible } from "../quorum/read-visible.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { IF_MATCH } from "../routing/etags.ts";
import {
  boolean,
  booleanText,
  dictionary,
  fields,
  int32,
  integer,
  integerText,
  listOf,
  text,
} from "../routing/input.ts";
import {
  consistencyQuery,
  operationsJson,
  operationsQuery,
  pageOf,
  pageQuery,
  requireTopicName,
  topicName,
} from "../routing/parameters.ts";
import { topicJson } from "../routing/presentation.ts";
import { ETAG_HEADER, type Route, route, UNKNOWN_TOPIC, withEtag } from "../routing/route.ts";
import type { Call } from "../routing/route-context.ts";
import { suggestion } from "../routing/similar-names.ts";
import { TOPIC_SCHEMAS } from "../schemas/topic-schemas.ts";
import { configValue, withoutDuplicateNames } from "./config-calls.ts";

type TopicResult = Extract<ReadResult, { readonly what: "topic" }>;

/** Each partition takes one record, and they must all fit in one atomic batch. */
const MAX_PARTITIONS = 10_000;
/** Below the gateway's timeout for one attempt, so that the controller responds first. */
export const TIMEOUT_MS = 3000;

export const TOPICS = `${CLUSTER}/topics`;
export const TOPIC = `${TOPICS}/{topic_name}`;

export const onTopicOfPath = { in: "path", name: "topic_name" } as const;

export const TAKES_IF_MATCH = {
  [IF_MATCH]: "Make the change only if the resource has one of these ETags.",
};

const list = route({
  method: "GET",
  path: TOPICS,
  operationId: "listTopics",
  client: "topics.list",
  tag: "Topics",
  summary: "List topics",
  description: "The topics are sorted by name.",
  query: {
    prefix: v.optional(
      v.pipe(text(249), v.description("Return only topics whose name begins with this text.")),
    ),
    ...pageQuery(1000),
    ...consistencyQuery,
    ...operationsQuery,
    include_replication_factors: v.optional(
      booleanText("Include replication_factors. This reads every partition."),
      "false",
    ),
  },
  responses: { 200: { description: "A page of topics.", schema: TOPIC_SCHEMAS.KafkaTopicList } },
  permission: { operation: "DESCRIBE", resourceType: "TOPIC", resource: "each" },
  async handle(call) {
    const { onlyPart, items, next } = await readVisible(
      call.request,
      pageOf(call.query),
      async (page) => {
        const { result, json } = await call.quorumClient.readCacheable({
          what: "topics",
          page,
          prefix: call.query.prefix,
          ...(call.query.include_replication_factors && { includesFactors: true }),
          ...(call.query.include_authorized_operations && { includesOperations: true }),
        });
        return { ...result, json };
      },
      ({ topics }) => topics,
    );
    return call.okCached(onlyPart?.json, () => {
      const data = items.map((topic) =>
        Object.assign(
          topicJson(call.links, topic),
          operationsJson(topic.authorizedOperations ?? 0, call.query),
        ),
      );
      const link = call.nextLink(next);
      return call.links.list("KafkaTopicList", [], "topics", data, link);
    });
  },
});

const get = route({
  method: "GET",
  path: TOPIC,
  operationId: "getTopic",
  client: "topics.get",
  tag: "Topics",
  summary: "Describe a topic",
  params: { topic_name: topicName },
  query: { ...consistencyQuery, ...operationsQuery },
  ...withEtag({ description: "The topic.", schema: TOPIC_SCHEMAS.KafkaTopic }),
  errors: UNKNOWN_TOPIC,
  permission: { operation: "DESCRIBE", resourceType: "TOPIC", resource: onTopicOfPath },
  async handle(call) {
    const name = requireTopicName(call.params.topic_name);
    const read = { what: "topic", name, partitions: NO_PARTITIONS } as const;
    const { result, json } = await call.quorumClient.readCacheable(read);
    const topic = taggedTopic(call, result);
    // The ETag does not cover authorized operations.
    const unchanged = call.query.include_authorized_operations ? null : call.notModified();
    if (unchanged !== null) return unchanged;
    return call.okCached(json, () => {
      const operations = operationsJson(result.authorizedOperations, call.query);
      return { ...topicJson(call.links, topic), ...operations };
    });
  },
});

const NO_PARTITIONS = { from: 0, limit: 0 };

/** Returns the topic and sets the ETag of the response; throws 404 for an unknown topic. */
function taggedTopic(
  call: Call<unknown, unknown, unknown>,
  { topic, replicationFactor, etag }: TopicResult,
) {
  if (topic === null) throw kafkaError("UNKNOWN_TOPIC_OR_PARTITION", null);
  call.setEtag(etag);
  return { ...topic, replicationFactor };
}

/** Adds similar names to Kafka's message about an unknown config. */
function withSuggestion(
  { errorCode, errorMessage }: { errorCode: number; errorMessage: string | null },
  configs: readonly { readonly name: string }[],
): string | null {
  if (errorCode !== ErrorCode.INVALID_CONFIG) return errorMessage;
  const unknown = unknownName(
    TOPIC_CONFIGS,
    configs.map(({ name }) => name),
  );
  const known = TOPIC_CONFIGS.map(({ name }) => name);
  const hint = unknown === null ? "" : suggestion(unknown, known);
  return hint === "" ? errorMessage : `${errorMessage}.${hint}`;
}

/**
 * Kafka refuses counts beside an assignment, and Confluent's REST Proxy ignores them. We accept the
 * counts if they describe the assignment, and throw 400 otherwise.
 */
function placementOf(body: {
  readonly partitions_count: number;
  readonly replication_factor: number;
  readonly replicas_assignments: Record<string, number[]>;
}) {
  const { partitions_count: numPartitions, replication_factor: replicationFactor } = body;
  const assignments = Object.entries(body.replicas_assignments).map(([index, brokerIds]) => ({
    partitionIndex: Number(index),
    brokerIds,
  }));
  const [first] = assignments;
  if (first === undefined) return { numPartitions, replicationFactor, assignments };
  const counts = [
    ["partitions_count", assignments.length],
    ["replication_factor", first.brokerIds.length],
  ] as const;
  for (const [name, count] of counts) {
    if (body[name] === -1 || body[name] === count) continue;
    const message = `Field "${name}" contradicts replicas_assignments. Leave it out, or set it to ${count}.`;
    throw kafkaError("INVALID_REQUEST", message);
  }
  return { numPartitions: -1, replicationFactor: -1, assignments };
}

const create = route({
  method: "POST",
  path: TOPICS,
  operationId: "createTopic",
  client: "topics.create",
  tag: "Topics",
  summary: "Create a topic",
  description:
    "Send partitions_count and replication_factor to let the controller place the " +
    "replicas, or replicas_assignments to place them yourself. If you send both, they must " +
    "agree. Omitted fields use the cluster's defaults, which the response shows as -1 " +
    "unless you have DESCRIBE_CONFIGS on the topic.",
  body: fields({
    topic_name: text(1000),
    partitions_count: v.optional(integer(-1, MAX_PARTITIONS), -1),
    replication_factor: v.optional(integer(-1, 32767), -1),
    replicas_assignments: v.optional(
      v.pipe(
        dictionary(
          integerText(0, MAX_PARTITIONS),
          v.array(int32, "must be an array of broker ids"),
          {
            message: "must be an object of arrays of broker ids",
            shape: { type: "array", items: { type: "integer" } },
          },
        ),
        v.check(
          (assignments) => Object.keys(assignments).length <= MAX_PARTITIONS,
          `must assign at most ${MAX_PARTITIONS} partitions`,
        ),
      ),
      {},
    ),
    configs: v.optional(
      v.pipe(listOf(fields({ name: text(249), value: configValue })), withoutDuplicateNames()),
      [],
    ),
    validate_only: v.optional(boolean, false),
  }),
  hasConfigValues: true,
  responses: {
    200: {
      description: "With validate_only, the topic that would be created.",
      schema: TOPIC_SCHEMAS.KafkaTopic,
    },
    201: {
      description: "The new topic.",
      schema: TOPIC_SCHEMAS.KafkaTopic,
      headers: { Location: "The topic." },
    },
  },
  errors: {
    40002:
      "The topic exists, too few brokers are active, a policy refuses the topic, or the name, an assignment or a config is invalid.",
  },
  permission: {
    operation: "CREATE",
    resourceType: "TOPIC",
    resource: { in: "body", name: "topic_name" },
  },
  async handle(call) {
    const { body, links } = call;
    const request = {
      topics: [
        {
          name: body.topic_name,
          ...placementOf(body),
          configs: body.configs,
        },
      ],
      timeoutMs: TIMEOUT_MS,
      validateOnly: body.validate_only,
    };
    const options = { idempotent: body.validate_only };
    const { topics } = await call.quorumClient.write("createTopics", request, options);
    const [created] = topics;
    if (created === undefined) throw new Error("Cannot read the response: it has no topic");
    requireNoError(created.errorCode, withSuggestion(created, body.configs));
    // Kafka returns -1 to a caller without DESCRIBE_CONFIGS, so we repeat what it has asked for.
    const assigned = Object.values(body.replicas_assignments);
    const askedCount = assigned.length || body.partitions_count;
    const askedFactor = assigned[0]?.length ?? body.replication_factor;
    const isHidden = created.numPartitions === -1;
    const topic = topicJson(links, {
      name: created.name,
      topicId: created.topicId === ZERO_UUID ? null : created.topicId,
      partitionCount: isHidden ? askedCount : created.numPartitions,
      replicationFactor: isHidden ? askedFactor : created.replicationFactor,
    });
    return body.validate_only ? call.ok(topic) : call.created(topic, topic.metadata.self);
  },
});

const addPartitions = route({
  method: "PATCH",
  path: TOPIC,
  operationId: "updateTopicPartitions",
  client: "topics.addPartitions",
  tag: "Topics",
  summary: "Add partitions to a topic",
  params: { topic_name: topicName },
  headers: TAKES_IF_MATCH,
  body: fields({
    partitions_count: v.pipe(
      integer(1, MAX_PARTITIONS),
      v.description("The new total number of partitions."),
    ),
    validate_only: v.optional(boolean, false),
  }),
  responses: {
    200: {
      description: "The topic after the change.",
      schema: TOPIC_SCHEMAS.KafkaTopic,
      headers: ETAG_HEADER,
    },
  },
  errors: {
    ...UNKNOWN_TOPIC,
    40002:
      "The topic already has at least that many partitions, too few brokers are active, or a " +
      "policy refuses the number.",
  },
  permission: { operation: "ALTER", resourceType: "TOPIC", resource: onTopicOfPath },
  async handle(call) {
    const name = requireTopicName(call.params.topic_name);
    const { partitions_count: count, validate_only: validateOnly } = call.body;
    const { results } = await call.quorumClient.write(
      "createPartitions",
      { topics: [{ name, count, assignments: null }], timeoutMs: TIMEOUT_MS, validateOnly },
      { idempotent: validateOnly, ...call.precondition({ kind: "topic", name }) },
    );
    const [result] = results;
    if (result === undefined) throw new Error("Cannot read the response: it has no topic");
    requireNoError(result.errorCode, result.errorMessage);
    const read = { what: "topic", name, partitions: NO_PARTITIONS } as const;
    const grown = await call.quorumClient.readAtWriteOffset(read).catch((error: unknown) => {
      if (!(error instanceof HttpError) || error.status !== 503) throw error;
      throw unavailable(
        "The change was applied, but no controller is active to describe the topic.",
      );
    });
    return call.ok(topicJson(call.links, taggedTopic(call, grown)));
  },
});

const remove = route({
  method: "DELETE",
  path: TOPIC,
  operationId: "deleteTopic",
  client: "topics.delete",
  tag: "Topics",
  summary: "Delete a topic",
  description: "The brokers delete all of the topic's messages. This cannot be undone.",
  params: { topic_name: topicName },
  headers: TAKES_IF_MATCH,
  responses: { 204: { description: "Deleted.", schema: null } },
  errors: {
    ...UNKNOWN_TOPIC,
    40002: "A policy protects the topic, or delete.topic.enable is false.",
  },
  permission: { operation: "DELETE", resourceType: "TOPIC", resource: onTopicOfPath },
  async handle(call) {
    const name = requireTopicName(call.params.topic_name);
    const { responses } = await call.quorumClient.write(
      "deleteTopics",
      { topics: [{ name }], timeoutMs: TIMEOUT_MS },
      { idempotent: false, ...call.precondition({ kind: "topic", name }) },
    );
    const [deleted] = responses;
    if (deleted === undefined) throw new Error("Cannot read the response: it has no topic");
    requireNoError(deleted.errorCode, deleted.errorMessage);
    return call.noContent();
  },
});

export const topicRoutes: readonly Route[] = [list, create, get, addPartitions, remove];
