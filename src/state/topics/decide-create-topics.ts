/**
 * Decides a CreateTopics request (KIP-4). It validates each topic, chooses brokers for its
 * replicas, and returns the records to append together with the response.
 *
 * Like every decision, it only reads the metadata. The controller appends the records afterwards,
 * and sends the response once they are committed. The functions are generators so that a large
 * request does not block the controller: at each `yield`, the work may be paused until a later
 * event.
 */

import { ErrorCode } from "../../base/error-code.ts";
import type { Prng } from "../../base/prng.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededMap, SeededSet } from "../../base/seeded-keys.ts";
import type { Steps } from "../../base/steps.ts";
import { METADATA_TOPIC, orderedUuid, type Uuid } from "../../base/uuid.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { EveryField, NewRecord } from "../../protocol/metadata-record.ts";
import { clearElrRecords, configRecord } from "../configs/config-records.ts";
import { newTopicConfigRefusal, validationSteps } from "../configs/config-validation.ts";
import { effectiveTopicConfigs } from "../configs/effective-config.ts";
import { hashOrder, stringHashCode } from "../java/hash-order.ts";
import { HashedMap } from "../java/hashed-map.ts";
import {
  BATCH_TOO_LARGE,
  errorFields,
  MAX_RECORDS_PER_USER_OP,
  type RecordGroup,
  responseOnly,
} from "../model/decision.ts";
import { ALL_FENCED, unableToReplicate } from "../model/kafka-wording.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import { canCollide, collisionForm, topicNameRefusal } from "../model/topic-name.ts";
import type { PolicyGuard } from "../model/topic-policy.ts";
import { placementSteps, placeReplicas, type ShutdownPredicate } from "../partitions/placement.ts";
import {
  assignmentRefusal,
  initialIsr,
  newPartitionRecord,
} from "../partitions/replica-assignment.ts";
import { type MutationQuota, QuotaUsage, type TopicDecision } from "../quotas/mutation-quota.ts";
import type { TopicPermissions } from "./topic-permissions.ts";
import { topicWeight } from "./topic-weight.ts";

type Request = RequestOf<"createTopics">;
type RequestedTopic = Request["topics"][number];
type Result = NonNullable<ResponseInit<"createTopics">["topics"]>[number];

interface CreateTopicsContext {
  readonly prng: Prng;
  /** Version of the request. Since version 5 the response contains the configs of the topics. */
  readonly version: number;
  /** Leaves the configs out of the response in every version. */
  readonly omitsConfigs?: boolean;
  /** num.partitions and default.replication.factor, for requests with -1. */
  readonly defaults: { readonly partitions: number; readonly replicationFactor: number };
  readonly permissions: Pick<TopicPermissions, "mayCreate" | "mayDescribeConfigs">;
  /** Whether an existing topic's name must be kept out of error messages. Kafka never hides it. */
  readonly isHidden?: (name: string) => boolean;
  readonly isShuttingDown?: ShutdownPredicate;
  /** Returns a refusal if the cluster has no room for this many new partitions. */
  readonly capacityRefusal?: (partitions: number) => Refusal | null;
  /** Limits how fast the caller may create partitions (KIP-599). Default: no limit. */
  readonly quota?: MutationQuota;
  readonly policies?: PolicyGuard | undefined;
}

/** As a partition count or replication factor, this asks for the cluster's default. */
const USE_DEFAULT = -1;
const FIRST_VERSION_WITH_CONFIGS = 5;
const DUPLICATE_NAME = new Refusal(ErrorCode.INVALID_REQUEST, "Duplicate topic name.");
const METADATA_TOPIC_PROHIBITED = new Refusal(
  ErrorCode.INVALID_REQUEST,
  `Creation of internal topic ${METADATA_TOPIC} is prohibited.`,
);
const UNAUTHORIZED = new Refusal(ErrorCode.TOPIC_AUTHORIZATION_FAILED, "Authorization failed.");

/**
 * Normally each topic succeeds or fails on its own, with one of these error codes: INVALID_REQUEST,
 * INVALID_TOPIC_EXCEPTION, TOPIC_ALREADY_EXISTS, INVALID_CONFIG, INVALID_REPLICA_ASSIGNMENT,
 * INVALID_REPLICATION_FACTOR, INVALID_PARTITIONS, THROTTLING_QUOTA_EXCEEDED,
 * TOPIC_AUTHORIZATION_FAILED or POLICY_VIOLATION. If the request is too large, all of its topics
 * fail with POLICY_VIOLATION.
 */
export function* decideCreateTopics(
  request: Request,
  view: MetadataView,
  context: CreateTopicsContext,
): Steps<TopicDecision<ResponseInit<"createTopics">>> {
  const { accepted, refused } = yield* checkNames(request.topics, context.permissions);
  if (countPartitions(accepted, context) > MAX_RECORDS_PER_USER_OP) {
    return responseOnly(
      refuseRequest(request, "Excessively large number of partitions per request."),
    );
  }
  const quotaUsage = new QuotaUsage(context.quota);
  const creation: Creation = {
    view,
    context,
    quotaUsage,
    records: [],
    groups: [],
    forms: new Map(),
  };
  const created: Result[] = [];
  for (const topic of accepted) {
    if (created.length > 0) yield;
    created.push(yield* create(creation, topic));
  }
  if (creation.records.length > MAX_RECORDS_PER_USER_OP) {
    return { ...responseOnly(refuseRequest(request, BATCH_TOO_LARGE)), quotaUsage };
  }
  return {
    records: request.validateOnly ? [] : creation.records,
    atomic: true,
    groups: creation.groups,
    response: { topics: [...created, ...refused] },
    quotaUsage,
  };
}

/**
 * Refuses duplicate names, names that the caller may not create, and the name of the metadata log.
 * Kafka reports these in the order of a Java hash table, and `hashOrder` reproduces that order.
 */
function* checkNames(
  topics: readonly RequestedTopic[],
  permissions: CreateTopicsContext["permissions"],
): Steps<{ accepted: RequestedTopic[]; refused: Result[] }> {
  const [only] = topics;
  if (topics.length === 1 && only !== undefined) {
    const refusal = permissionRefusal(only.name, permissions);
    return refusal === null
      ? { accepted: [only], refused: [] }
      : { accepted: [], refused: [refusedTopic(only.name, refusal)] };
  }
  const names = new SeededSet<string>();
  const repeated = new SeededSet<string>();
  for (const { name } of topics) {
    if (names.has(name)) repeated.add(name);
    names.add(name);
  }
  const refused = hashOrder(repeated, stringHashCode).map((name) =>
    refusedTopic(name, DUPLICATE_NAME),
  );
  const allowed = new SeededSet<string>();
  for (const name of hashOrder(names, stringHashCode)) {
    if (repeated.has(name)) continue;
    yield;
    const refusal = permissionRefusal(name, permissions);
    if (refusal === null) allowed.add(name);
    else refused.push(refusedTopic(name, refusal));
  }
  return { accepted: topics.filter(({ name }) => allowed.has(name)), refused };
}

function permissionRefusal(
  name: string,
  permissions: CreateTopicsContext["permissions"],
): Refusal | null {
  if (name === METADATA_TOPIC) return METADATA_TOPIC_PROHIBITED;
  return permissions.mayCreate(name) ? null : UNAUTHORIZED;
}

function countPartitions(
  topics: readonly RequestedTopic[],
  { defaults }: CreateTopicsContext,
): number {
  let count = 0;
  for (const { assignments, numPartitions } of topics) {
    if (assignments.length > 0) count += assignments.length;
    else count += numPartitions === USE_DEFAULT ? defaults.partitions : Math.max(numPartitions, 0);
  }
  return count;
}

function refuseRequest({ topics }: Request, message: string): ResponseInit<"createTopics"> {
  const refusal = new Refusal(ErrorCode.POLICY_VIOLATION, message);
  return { topics: topics.map(({ name }) => refusedTopic(name, refusal)) };
}

function refusedTopic(name: string, refusal: Refusal): Result {
  return { name, ...errorFields(refusal), configs: [] };
}

/** The inputs of one request, and the results that its topics have produced so far. */
interface Creation {
  readonly view: MetadataView;
  readonly context: CreateTopicsContext;
  readonly quotaUsage: QuotaUsage;
  readonly records: NewRecord[];
  readonly groups: RecordGroup[];
  /**
   * Kafka treats "a.b" and "a_b" as colliding names, because they are the same in metrics. This
   * maps the common form to the name, for the topics that this request has already created.
   */
  readonly forms: Map<string, string>;
}

/** Checks one topic. If it is valid, adds its records to `creation`. */
function* create(creation: Creation, topic: RequestedTopic): Steps<Result> {
  const { view, context, records, groups, forms } = creation;
  const { name } = topic;
  if (topic.configs.length > 0) yield* validationSteps(topic.configs);
  const refusal = (yield* nameRefusal(creation, name)) ?? configRefusal(view, topic);
  if (refusal !== null) return refusedTopic(name, refusal);
  const placed =
    topic.assignments.length > 0 ? takeAssignments(view, topic) : place(creation, topic);
  const replicaCount =
    placed instanceof Refusal ? 0 : placed.length * (placed[0]?.replicas.length ?? 0);
  yield* placementSteps(view, replicaCount);
  if (placed instanceof Refusal) return refusedTopic(name, placed);
  const noRoom = context.capacityRefusal?.(creation.quotaUsage.partitions + placed.length);
  if (noRoom) return refusedTopic(name, noRoom);
  const shape = { partitions: placed.length, replicationFactor: replicaCount / placed.length };
  const { policies } = context;
  const violation =
    policies && (yield* policies.checkingCreation(name, shape, overridesOf(topic.configs)));
  if (violation) return refusedTopic(name, violation);
  if (!creation.quotaUsage.accepts(placed.length)) {
    return refusedTopic(name, new Refusal(ErrorCode.THROTTLING_QUOTA_EXCEEDED));
  }
  const topicId = orderedUuid(view.offset + 1 + records.length, context.prng);
  const start = records.length;
  addTopicRecords(creation, topic, topicId);
  let partitionIndex = 0;
  for (const { replicas, isr } of placed) {
    if (partitionIndex > 0) yield;
    records.push(newPartitionRecord(view, { topicId, partitionIndex, replicas, isr }));
    partitionIndex += 1;
  }
  policies?.onResized(name, 0, placed.length);
  groups.push({
    recordCount: records.length - start,
    weight: topicWeight(shape, view.brokers().length),
  });
  if (canCollide(name)) forms.set(collisionForm(name), name);
  return createdTopic(creation, topic, topicId, placed);
}

function createdTopic(
  { view, context }: Creation,
  { name, configs: requested }: RequestedTopic,
  topicId: Uuid,
  placed: readonly { readonly replicas: readonly number[] }[],
): Result {
  if (!context.permissions.mayDescribeConfigs(name))
    return {
      name,
      topicId,
      errorMessage: null,
      topicConfigErrorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
      configs: [],
    };
  const hasConfigs = context.version >= FIRST_VERSION_WITH_CONFIGS && !context.omitsConfigs;
  const configs = hasConfigs ? effectiveTopicConfigs(view, overridesOf(requested)) : [];
  const replicationFactor = placed[0]?.replicas.length ?? USE_DEFAULT;
  return {
    name,
    topicId,
    errorMessage: null,
    numPartitions: placed.length,
    replicationFactor,
    configs,
  };
}

function* nameRefusal({ view, forms, context }: Creation, name: string): Steps<Refusal | null> {
  const refusal = topicNameRefusal(name);
  if (refusal !== null) return refusal;
  if (canCollide(name)) {
    const colliding = forms.get(collisionForm(name)) ?? (yield* view.searchingCollidingName(name));
    if (colliding !== null) {
      const other = context.isHidden?.(colliding)
        ? "an existing topic."
        : `existing topic: ${colliding}`;
      const message = `Topic '${name}' collides with ${other}`;
      return new Refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, message);
    }
  }
  if (view.topicByName(name) === null) return null;
  return new Refusal(ErrorCode.TOPIC_ALREADY_EXISTS, `Topic '${name}' already exists.`);
}

function configRefusal(view: MetadataView, { configs }: RequestedTopic): Refusal | null {
  const nulls = configs.filter(({ value }) => value === null).map(({ name }) => name);
  if (nulls.length > 0) {
    const message = `Null value not supported for topic configs: ${nulls.join(",")}`;
    return new Refusal(ErrorCode.INVALID_CONFIG, message);
  }
  return newTopicConfigRefusal(view, overridesOf(configs));
}

const NO_OVERRIDES: ReadonlyMap<string, string> = new Map();

/**
 * The configs that the request sets for a topic, in the order of Kafka's Java hash table. If a name
 * appears twice, the last value wins.
 */
function overridesOf(configs: RequestedTopic["configs"]): ReadonlyMap<string, string> {
  if (configs.length === 0) return NO_OVERRIDES;
  const values = new HashedMap<string>();
  for (const { name, value } of configs) values.set(name, value ?? "");
  return new SeededMap(values.entries());
}

interface Placed {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

/** Validates the replicas that the client has chosen, and returns them in partition order. */
function takeAssignments(view: MetadataView, topic: RequestedTopic): Placed[] | Refusal {
  if (topic.replicationFactor !== USE_DEFAULT) {
    return new Refusal(
      ErrorCode.INVALID_REQUEST,
      "A manual partition assignment was specified, but replication factor was not set to -1.",
    );
  }
  if (topic.numPartitions !== USE_DEFAULT) {
    return new Refusal(
      ErrorCode.INVALID_REQUEST,
      "A manual partition assignment was specified, but numPartitions was not set to -1.",
    );
  }
  const errorCode = ErrorCode.INVALID_REPLICA_ASSIGNMENT;
  const byIndex = new SeededMap<number, Placed>();
  let size: number | null = null;
  for (const { partitionIndex, brokerIds } of topic.assignments) {
    if (byIndex.has(partitionIndex)) {
      const message = `Found multiple manual partition assignments for partition ${partitionIndex}`;
      return new Refusal(errorCode, message);
    }
    const refusal = assignmentRefusal(view, brokerIds, size);
    if (refusal !== null) return refusal;
    size = brokerIds.length;
    const isr = initialIsr(view, brokerIds);
    if (isr.length === 0) {
      const message = `All brokers specified in the manual partition assignment for partition ${partitionIndex} are fenced or in controlled shutdown.`;
      return new Refusal(errorCode, message);
    }
    byIndex.set(partitionIndex, { replicas: brokerIds, isr });
  }
  const inOrder = [...byIndex].sort(([a], [b]) => a - b);
  if (inOrder.some(([partitionIndex], position) => partitionIndex !== position)) {
    return new Refusal(errorCode, "partitions should be a consecutive 0-based integer sequence");
  }
  return inOrder.map(([, placed]) => placed);
}

/** Chooses brokers for the replicas of each partition, when the client has not chosen them. */
function place({ view, context }: Creation, topic: RequestedTopic): Placed[] | Refusal {
  const { prng, defaults, isShuttingDown } = context;
  if (topic.replicationFactor < USE_DEFAULT || topic.replicationFactor === 0) {
    return new Refusal(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      "Replication factor must be larger than 0, or -1 to use the default value.",
    );
  }
  if (topic.numPartitions < USE_DEFAULT || topic.numPartitions === 0) {
    return new Refusal(
      ErrorCode.INVALID_PARTITIONS,
      "Number of partitions was set to an invalid non-positive value.",
    );
  }
  const partitions =
    topic.numPartitions === USE_DEFAULT ? defaults.partitions : topic.numPartitions;
  const replicationFactor =
    topic.replicationFactor === USE_DEFAULT ? defaults.replicationFactor : topic.replicationFactor;
  const placement = placeReplicas(view, { partitions, replicationFactor, isShuttingDown }, prng);
  if (placement instanceof Refusal) {
    return new Refusal(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      unableToReplicate(replicationFactor, placement.message),
    );
  }
  const placed: Placed[] = [];
  for (const replicas of placement) placed.push({ replicas, isr: initialIsr(view, replicas) });
  if (placed.every(({ isr }) => isr.length > 0)) return placed;
  return new Refusal(
    ErrorCode.INVALID_REPLICATION_FACTOR,
    unableToReplicate(replicationFactor, `${ALL_FENCED} or in controlled shutdown.`),
  );
}

/** Adds the topic's own record, followed by the records for its configs. */
function addTopicRecords(
  { view, records }: Creation,
  { name, configs }: RequestedTopic,
  topicId: Uuid,
): void {
  const data: EveryField<"topic"> = { name, topicId };
  records.push({ type: "topic", version: 0, data });
  if (configs.length === 0) return;
  const resource = { resourceType: ConfigResource.TOPIC, resourceName: name };
  const configured = [...overridesOf(configs)].map((config) => configRecord(resource, ...config));
  records.push(...configured, ...clearElrRecords(view, configured));
}
