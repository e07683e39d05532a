/**
 * CreatePartitions (KIP-195): adds partitions to topics, with assigned or automatically placed
 * replicas.
 */

import { ErrorCode } from "../../base/error-code.ts";
import type { Prng } from "../../base/prng.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededSet } from "../../base/seeded-keys.ts";
import { mapSteps, type Steps } from "../../base/steps.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { hashOrder, stringHashCode } from "../java/hash-order.ts";
import { HashedMap } from "../java/hashed-map.ts";
import {
  type Decision,
  errorFields,
  MAX_RECORDS_PER_USER_OP,
  type RecordGroup,
  responseOnly,
} from "../model/decision.ts";
import { ALL_FENCED, unableToReplicate } from "../model/kafka-wording.ts";
import type { MetadataView, TopicState } from "../model/metadata-view.ts";
import type { PolicyGuard } from "../model/topic-policy.ts";
import {
  type Placement,
  placementSteps,
  placeReplicas,
  type ShutdownPredicate,
} from "../partitions/placement.ts";
import {
  assignmentRefusal,
  initialIsr,
  newPartitionRecord,
} from "../partitions/replica-assignment.ts";
import { type MutationQuota, QuotaUsage, type TopicDecision } from "../quotas/mutation-quota.ts";
import type { TopicPermissions } from "./topic-permissions.ts";
import { growthWeight, MAX_TOPIC_WEIGHT, topicWeight } from "./topic-weight.ts";

type Request = RequestOf<"createPartitions">;
type RequestedTopic = Request["topics"][number];
type Assignments = NonNullable<RequestedTopic["assignments"]>;
type Response = ResponseInit<"createPartitions">;
type Result = NonNullable<Response["results"]>[number];

interface CreatePartitionsContext {
  readonly prng: Prng;
  readonly permissions: Pick<TopicPermissions, "mayAlter">;
  readonly isShuttingDown?: ShutdownPredicate;
  /** Why the cluster has no room for this number of new partitions, or null. */
  readonly capacityRefusal?: (partitions: number) => Refusal | null;
  /** The mutation quota of the caller; unlimited when absent. */
  readonly quota?: MutationQuota;
  readonly policies?: PolicyGuard | undefined;
}

/** The longest file name on most file systems. */
const MAX_DIRECTORY_NAME_LENGTH = 255;

const TOO_MANY_PARTITIONS = new Refusal(
  ErrorCode.POLICY_VIOLATION,
  `A topic can have at most ${MAX_TOPIC_WEIGHT} partitions, and fewer in a cluster of more than 32 brokers.`,
);

/**
 * Error codes for one topic: INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION, INVALID_PARTITIONS,
 * INVALID_REPLICA_ASSIGNMENT, INVALID_REPLICATION_FACTOR, THROTTLING_QUOTA_EXCEEDED,
 * TOPIC_AUTHORIZATION_FAILED. For one or all topics: POLICY_VIOLATION.
 */
export function* decideCreatePartitions(
  request: Request,
  view: MetadataView,
  context: CreatePartitionsContext,
): Steps<TopicDecision<Response>> {
  const { repeated, unique } = splitDuplicates(request.topics);
  const { mayAlter } = context.permissions;
  const isAllowed = yield* mapSteps(unique, ({ name }) => mayAlter(name));
  const allowed = unique.filter((_, index) => isAllowed[index]);
  const denied = unique.filter((_, index) => !isAllowed[index]);
  const results = [...repeated.map(duplicate), ...denied.map(unauthorized)];
  const added = yield* mapSteps(allowed, (topic) => addedPartitions(view, topic));
  if (added.reduce((sum, count) => sum + count, 0) > MAX_RECORDS_PER_USER_OP)
    return tooMany(request);
  const records: NewRecord[] = [];
  const quotaUsage = new QuotaUsage(context.quota);
  const groups: RecordGroup[] = [];
  for (const topic of allowed) {
    if (results.length > 0) yield;
    const grown = yield* grow(view, topic, context, quotaUsage);
    if (grown instanceof Refusal) {
      results.push({ name: topic.name, ...errorFields(grown) });
    } else {
      records.push(...grown.records);
      groups.push({ recordCount: grown.records.length, weight: grown.weight });
      results.push({ name: topic.name });
    }
  }
  return {
    records: request.validateOnly ? [] : records,
    atomic: true,
    groups,
    response: { results },
    quotaUsage,
  };
}

/** Splits the topics into unique and repeated ones, both in the order of Kafka's hash tables. */
function splitDuplicates(topics: readonly RequestedTopic[]): {
  repeated: string[];
  unique: RequestedTopic[];
} {
  const byName = new HashedMap<RequestedTopic>();
  const repeated = new SeededSet<string>();
  for (const topic of topics) {
    if (byName.has(topic.name)) repeated.add(topic.name);
    byName.set(topic.name, topic);
  }
  const unique = byName.values().filter(({ name }) => !repeated.has(name));
  return { repeated: hashOrder(repeated, stringHashCode), unique };
}

function duplicate(name: string): Result {
  return { name, errorCode: ErrorCode.INVALID_REQUEST, errorMessage: "Duplicate topic name." };
}

function unauthorized({ name }: RequestedTopic): Result {
  return { name, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, errorMessage: null };
}

function addedPartitions(view: MetadataView, { name, count }: RequestedTopic): number {
  const topic = view.topicByName(name);
  return topic === null ? 0 : Math.max(count - topic.partitionCount, 0);
}

function tooMany({ topics }: Request): Decision<Response> {
  const results = topics.map(({ name }) => ({
    name,
    errorCode: ErrorCode.POLICY_VIOLATION,
    errorMessage: "Excessively large number of additional partitions per request.",
  }));
  return responseOnly({ results });
}

/** The records of the new partitions of one topic, by index. */
function* grow(
  view: MetadataView,
  requested: RequestedTopic,
  context: CreatePartitionsContext,
  quotaUsage: QuotaUsage,
): Steps<{ records: NewRecord[]; weight: number } | Refusal> {
  const topic = view.topicByName(requested.name);
  if (topic === null) return new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const refusal = countRefusal(topic, requested);
  if (refusal !== null) return refusal;
  // New partitions follow partition 0 (KAFKA-21252). During a reassignment it has both its old and
  // its new replicas, so we count those that it will keep.
  const first = view.partition(topic.topicId, 0);
  const replicationFactor = first ? first.replicas.length - first.removingReplicas.length : 0;
  const brokerCount = view.brokers().length;
  if (
    topicWeight({ partitions: requested.count, replicationFactor }, brokerCount) > MAX_TOPIC_WEIGHT
  )
    return TOO_MANY_PARTITIONS;
  const added = requested.count - topic.partitionCount;
  const shape = { partitions: added, replicationFactor };
  const noRoom = context.capacityRefusal?.(quotaUsage.partitions + added);
  if (noRoom) return noRoom;
  const { policies } = context;
  const resize = [topic.name, topic.partitionCount, requested.count] as const;
  const violation = policies && (yield* policies.checkingPartitions(...resize));
  if (violation) return violation;
  if (!quotaUsage.accepts(added)) {
    return new Refusal(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
  }
  const placement =
    requested.assignments === null
      ? place(view, shape, context)
      : takeAssignments(view, requested.assignments, topic.partitionCount, replicationFactor);
  yield* placementSteps(view, placement instanceof Refusal ? 0 : added * replicationFactor);
  if (placement instanceof Refusal) return placement;
  const records = yield* mapSteps(placement.entries(), ([position, replicas]) =>
    newPartitionRecord(view, {
      topicId: topic.topicId,
      partitionIndex: topic.partitionCount + position,
      replicas,
      isr: initialIsr(view, replicas),
    }),
  );
  policies?.onResized(...resize);
  return { records, weight: growthWeight(topic.partitionCount, shape, brokerCount) };
}

function countRefusal(
  { name, partitionCount }: TopicState,
  { count, assignments }: RequestedTopic,
): Refusal | null {
  const errorCode = ErrorCode.INVALID_PARTITIONS;
  if (count === partitionCount) {
    return new Refusal(errorCode, `Topic already has ${partitionCount} partition(s).`);
  }
  if (count < partitionCount) {
    const message = `The topic ${name} currently has ${partitionCount} partition(s); ${count} would not be an increase.`;
    return new Refusal(errorCode, message);
  }
  // No broker could create such a partition. A new topic cannot have enough partitions for this.
  const { length } = `${name}-${count - 1}`;
  if (length > MAX_DIRECTORY_NAME_LENGTH) {
    const message = `The log directory name for partition ${count - 1} would be ${length} characters, which is longer than the max allowed length ${MAX_DIRECTORY_NAME_LENGTH}.`;
    return new Refusal(errorCode, message);
  }
  const added = count - partitionCount;
  if (assignments === null || assignments.length === added) return null;
  return new Refusal(
    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
    `Attempted to add ${added} additional partition(s), but only ${assignments.length} assignment(s) were specified.`,
  );
}

function takeAssignments(
  view: MetadataView,
  assignments: Assignments,
  firstIndex: number,
  replicationFactor: number,
): Placement | Refusal {
  for (const [position, { brokerIds }] of assignments.entries()) {
    const refusal = assignmentRefusal(view, brokerIds, replicationFactor);
    if (refusal !== null) return refusal;
    if (initialIsr(view, brokerIds).length === 0) {
      const index = firstIndex + position;
      return new Refusal(
        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
        `All brokers specified in the manual partition assignment for partition ${index} are fenced or in controlled shutdown.`,
      );
    }
  }
  return assignments.map(({ brokerIds }) => brokerIds);
}

function place(
  view: MetadataView,
  request: { readonly partitions: number; readonly replicationFactor: number },
  { prng, isShuttingDown }: CreatePartitionsContext,
): Placement | Refusal {
  const placement = placeReplicas(view, { ...request, isShuttingDown }, prng);
  if (placement instanceof Refusal) return placement;
  if (placement.every((replicas) => initialIsr(view, replicas).length > 0)) return placement;
  const { replicationFactor } = request;
  const message = unableToReplicate(replicationFactor, `${ALL_FENCED} or in controlled shutdown.`);
  return new Refusal(ErrorCode.INVALID_REPLICATION_FACTOR, message);
}
