/** DeleteTopics (KIP-4, KIP-516): deletes topics by name or, since version 6, by id. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededMap, SeededSet } from "../../base/seeded-keys.ts";
import { mapSteps, type Steps } from "../../base/steps.ts";
import { type Uuid, ZERO_UUID } from "../../base/uuid.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import {
  BATCH_TOO_LARGE,
  type Decision,
  errorFields,
  MAX_RECORDS_PER_USER_OP,
  type RecordGroup,
  responseOnly,
} from "../model/decision.ts";
import { NOT_HOSTED } from "../model/kafka-wording.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import type { PolicyGuard } from "../model/topic-policy.ts";
import { type MutationQuota, QuotaUsage, type TopicDecision } from "../quotas/mutation-quota.ts";
import type { TopicPermissions } from "./topic-permissions.ts";
import { deletionWeight } from "./topic-weight.ts";

type Request = RequestOf<"deleteTopics">;
type Result = NonNullable<ResponseInit<"deleteTopics">["responses"]>[number];

interface DeleteTopicsContext {
  /** Version of the request. Since version 6 topics may be given by id. */
  readonly version: number;
  /** delete.topic.enable. */
  readonly enabled: boolean;
  readonly permissions: Pick<TopicPermissions, "mayDescribe" | "mayDelete">;
  /** The mutation quota of the caller; unlimited when absent. */
  readonly quota?: MutationQuota;
  readonly policies?: PolicyGuard | undefined;
}

const FIRST_VERSION_WITH_IDS = 6;
const FIRST_VERSION_WITH_DISABLED = 3;

/**
 * Error codes for one topic: INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID,
 * THROTTLING_QUOTA_EXCEEDED, TOPIC_AUTHORIZATION_FAILED, POLICY_VIOLATION. For all topics:
 * POLICY_VIOLATION, TOPIC_DELETION_DISABLED. The record of a deleted topic removes its configs and
 * partitions as well.
 */
export function* decideDeleteTopics(
  request: Request,
  view: MetadataView,
  context: DeleteTopicsContext,
): Steps<TopicDecision<ResponseInit<"deleteTopics">>> {
  const { version, enabled, permissions, quota, policies } = context;
  const requested = version >= FIRST_VERSION_WITH_IDS ? request.topics : byName(request.topicNames);
  if (!enabled) return disabled(requested, version);
  const split = splitRequest(requested);
  const { results } = split;
  const deleted = yield* selectTopics(view, split, permissions);
  if (deleted.size > MAX_RECORDS_PER_USER_OP) return tooMany([...deleted], results);
  const records: NewRecord[] = [];
  const quotaUsage = new QuotaUsage(quota);
  const groups: RecordGroup[] = [];
  const brokerCount = view.brokers().length;
  for (const [topicId, name] of deleted) {
    if (results.length > 0) yield;
    const partitions = view.topicById(topicId)?.partitionCount ?? 0;
    const violation = policies && (yield* policies.checkingDeletion(name, topicId));
    if (violation) {
      results.push({ name, topicId, ...errorFields(violation) });
      continue;
    }
    if (!quotaUsage.accepts(partitions)) {
      results.push({
        name,
        topicId,
        ...errorFields(new Refusal(ErrorCode.THROTTLING_QUOTA_EXCEEDED)),
      });
      continue;
    }
    const shape = { partitions, replicationFactor: view.replicationFactor(topicId) };
    policies?.onResized(name, partitions, 0);
    records.push({ type: "removeTopic", version: 0, data: { topicId } });
    groups.push({ recordCount: 1, weight: deletionWeight(shape, brokerCount) });
    results.push({ name, topicId });
  }
  return { records, atomic: true, groups, response: { responses: results }, quotaUsage };
}

/**
 * Returns the topics to delete, by id, and adds the refused ones to the results. Without permission
 * to describe a topic the result is the same whether it exists or not.
 */
function* selectTopics(
  view: MetadataView,
  { names, ids, results }: RequestedTopics,
  permissions: DeleteTopicsContext["permissions"],
): Steps<Map<Uuid, string>> {
  const mayDelete = memoized(permissions.mayDelete);
  const mayDescribe = memoized(permissions.mayDescribe);
  const deleted = new Map<Uuid, string>();
  const selectById = (topicId: Uuid): void => {
    const topic = view.topicById(topicId);
    if (topic === null) results.push(unknownId(topicId));
    else if (mayDelete(topic.name)) deleted.set(topicId, topic.name);
    else results.push(unauthorized(mayDescribe(topic.name) ? topic.name : null, topicId));
  };
  const selectByName = (name: string): void => {
    const topic = view.topicByName(name);
    if (!mayDescribe(name)) {
      results.push(unauthorized(name, ZERO_UUID));
    } else if (topic === null) {
      results.push(unknownName(name));
    } else if (!mayDelete(name)) {
      results.push(unauthorized(name, ZERO_UUID));
    } else if (deleted.has(topic.topicId) || ids.repeated.has(topic.topicId)) {
      deleted.delete(topic.topicId);
      ids.repeated.add(topic.topicId);
      const message = "The provided topic name maps to an ID that was already supplied.";
      results.push(invalid(name, topic.topicId, message));
    } else {
      deleted.set(topic.topicId, name);
    }
  };
  yield* mapSteps(ids.unique, selectById);
  yield* mapSteps(names.unique, selectByName);
  return deleted;
}

/** Authorizes each name once, whether the topic is given by name, by id or both. */
function memoized(may: (name: string) => boolean): (name: string) => boolean {
  const known = new SeededMap<string, boolean>();
  return (name) => {
    const allowed = known.get(name) ?? may(name);
    known.set(name, allowed);
    return allowed;
  };
}

function disabled(
  requested: readonly TopicReference[],
  version: number,
): Decision<ResponseInit<"deleteTopics">> {
  const errorCode =
    version < FIRST_VERSION_WITH_DISABLED
      ? ErrorCode.INVALID_REQUEST
      : ErrorCode.TOPIC_DELETION_DISABLED;
  return responseOnly({ responses: requested.map((topic) => ({ ...topic, errorCode })) });
}

interface TopicReference {
  readonly name: string | null;
  readonly topicId: Uuid;
}

function byName(names: readonly string[]): TopicReference[] {
  return names.map((name) => ({ name, topicId: ZERO_UUID }));
}

interface Names<T> {
  readonly unique: SeededSet<T>;
  readonly repeated: SeededSet<T>;
}

interface RequestedTopics {
  readonly names: Names<string>;
  readonly ids: Names<Uuid>;
  readonly results: Result[];
}

/**
 * Splits the request into names and ids, each unique or repeated, and refuses entries with neither
 * or both.
 */
function splitRequest(requested: readonly TopicReference[]): RequestedTopics {
  const names: Names<string> = { unique: new SeededSet(), repeated: new SeededSet() };
  const ids: Names<Uuid> = { unique: new SeededSet(), repeated: new SeededSet() };
  const results: Result[] = [];
  for (const { name, topicId } of requested) {
    if (name === null && topicId === ZERO_UUID) {
      results.push(invalid(name, topicId, "Neither topic name nor id were specified."));
    } else if (name === null) {
      add(ids, topicId);
    } else if (topicId === ZERO_UUID) {
      add(names, name);
    } else {
      results.push(invalid(name, topicId, "You may not specify both topic name and topic id."));
    }
  }
  for (const name of names.repeated) {
    results.push(invalid(name, ZERO_UUID, "Duplicate topic name."));
  }
  for (const topicId of ids.repeated) {
    results.push(invalid(null, topicId, "Duplicate topic id."));
  }
  return { names, ids, results };
}

function add<T>({ unique, repeated }: Names<T>, item: T): void {
  if (unique.delete(item)) repeated.add(item);
  else if (!repeated.has(item)) unique.add(item);
}

function invalid(name: string | null, topicId: Uuid, errorMessage: string): Result {
  return { name, topicId, errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}

function unauthorized(name: string | null, topicId: Uuid): Result {
  return {
    name,
    topicId,
    errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    errorMessage: "Topic authorization failed.",
  };
}

function unknownName(name: string): Result {
  return {
    name,
    errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    errorMessage: `${NOT_HOSTED}-partition.`,
  };
}

function unknownId(topicId: Uuid): Result {
  return {
    name: null,
    topicId,
    errorCode: ErrorCode.UNKNOWN_TOPIC_ID,
    errorMessage: `${NOT_HOSTED} ID.`,
  };
}

function tooMany(
  topics: readonly (readonly [Uuid, string])[],
  results: readonly Result[],
): Decision<ResponseInit<"deleteTopics">> {
  const responses = topics.map(([topicId, name]) => ({
    name,
    topicId,
    errorCode: ErrorCode.POLICY_VIOLATION,
    errorMessage: BATCH_TOO_LARGE,
  }));
  return responseOnly({ responses: [...results, ...responses] });
}
