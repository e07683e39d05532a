/**
 * AlterPartitionReassignments (KIP-455, KIP-860): starts and cancels reassignments of partitions.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import {
  type Decision,
  errorFields,
  MAX_RECORDS_PER_USER_OP,
  responseOnly,
} from "../model/decision.ts";
import type { MetadataView, PartitionState, TopicState } from "../model/metadata-view.ts";
import { isEmptied } from "../model/survivors.ts";
import { quotedTopicName } from "../model/topic-name.ts";
import type { PolicyGuard } from "../model/topic-policy.ts";
import { decideHolds } from "./min-isr-hold.ts";
import { type PartitionChange, partitionChange } from "./partition-change.ts";
import { isReassigning, reassignmentRevert, reassignmentTo } from "./partition-reassignment.ts";
import { MAX_REPLICATION_FACTOR, TOO_MANY_REPLICAS } from "./placement.ts";
import { assignmentRefusal, defaultDirectory } from "./replica-assignment.ts";
import { TopicRuleCache } from "./topic-rules.ts";

type Request = RequestOf<"alterPartitionReassignments">;
type RequestedPartition = Request["topics"][number]["partitions"][number];
type Response = NonNullable<ResponseInit<"alterPartitionReassignments">["responses"]>[number];

interface ReassignmentContext {
  readonly policies?: PolicyGuard | undefined;
  /** False if an Apache controller may lead next, which would never end a hold of min ISR. */
  readonly mayHold?: boolean;
}

/**
 * Error codes for one partition: UNKNOWN_TOPIC_OR_PARTITION, INVALID_REPLICA_ASSIGNMENT,
 * INVALID_REPLICATION_FACTOR (with `allowReplicationFactorChange` false),
 * NO_REASSIGNMENT_IN_PROGRESS, POLICY_VIOLATION, and UNKNOWN_SERVER_ERROR after 10,000 changes. The
 * accepted changes are atomic.
 */
export function* decideAlterPartitionReassignments(
  request: Request,
  view: MetadataView,
  { policies, mayHold = true }: ReassignmentContext = {},
): Steps<Decision<ResponseInit<"alterPartitionReassignments">>> {
  if (request.topics.length === 0) return responseOnly({});
  const alteration: Alteration = {
    view,
    rules: new TopicRuleCache(view),
    mayChangeFactor: request.allowReplicationFactorChange,
    records: [],
    directoryCounts: new Map(),
  };
  const responses: Response[] = [];
  for (const { name, partitions } of request.topics) {
    if (responses.length > 0) yield;
    const topic = view.topicByName(name);
    const altered = [];
    for (const requested of partitions) {
      if (altered.length > 0) yield;
      const violation = policies && (yield* checkingFactor(view, policies, topic, requested));
      const refusal = violation ?? alter(alteration, name, topic, requested);
      altered.push({ partitionIndex: requested.partitionIndex, ...errorFields(refusal) });
    }
    responses.push({ name, partitions: altered });
  }
  const holds = mayHold ? yield* decideHolds(view, alteration.records) : [];
  const records = [...holds, ...alteration.records];
  return {
    records,
    atomic: true,
    groups: records.map(() => ({ recordCount: 1 })),
    response: {
      allowReplicationFactorChange: request.allowReplicationFactorChange,
      errorMessage: null,
      responses,
    },
  };
}

interface Alteration {
  readonly view: MetadataView;
  readonly rules: TopicRuleCache;
  readonly mayChangeFactor: boolean;
  readonly records: PartitionChange[];
  /** How many directories each partition has after the records so far. See `withDirectories`. */
  readonly directoryCounts: Map<string, number>;
}

/**
 * Checks the new replication factor against the policies. A cancellation only restores the earlier
 * replicas, so it is always allowed.
 */
function* checkingFactor(
  view: MetadataView,
  policies: PolicyGuard,
  topic: TopicState | null,
  { partitionIndex, replicas }: RequestedPartition,
): Steps<Refusal | null> {
  const partition = topic && view.partition(topic.topicId, partitionIndex);
  if (topic === null || partition === null || replicas === null) return null;
  const before = factorAfterReassignment(partition);
  return yield* policies.checkingFactor(topic.name, before, replicas.length);
}

function alter(
  alteration: Alteration,
  name: string,
  topic: TopicState | null,
  { partitionIndex, replicas }: RequestedPartition,
): Refusal | null {
  if (topic === null) return unknown(`Unable to find a topic named ${quotedTopicName(name)}.`);
  const partition = alteration.view.partition(topic.topicId, partitionIndex);
  if (partition === null) return unknown(`Unable to find partition ${name}:${partitionIndex}.`);
  const change =
    replicas === null
      ? cancel(alteration, topic, partitionIndex, partition)
      : start(alteration, topic, partitionIndex, partition, replicas);
  if (change === null || change instanceof Refusal) return change;
  if (alteration.records.length === MAX_RECORDS_PER_USER_OP) {
    return new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR);
  }
  alteration.records.push(withDirectories(alteration, change, partition));
  return null;
}

/**
 * If a request names a partition twice, both records are computed from its state before the
 * request. The first may change the number of directories, so that they no longer match the second
 * record's replicas. This then adds the directories to the second record.
 */
function withDirectories(
  { directoryCounts }: Alteration,
  record: PartitionChange,
  partition: PartitionState,
): PartitionChange {
  const { data } = record;
  const key = `${data.topicId}-${data.partitionId}`;
  const count =
    data.directories?.length ?? directoryCounts.get(key) ?? partition.directories.length;
  directoryCounts.set(key, count);
  if (!data.replicas || data.replicas.length === count) return record;
  directoryCounts.set(key, partition.directories.length);
  return { ...record, data: { ...data, directories: partition.directories } };
}

function start(
  { view, rules, mayChangeFactor }: Alteration,
  { topicId }: TopicState,
  partitionIndex: number,
  partition: PartitionState,
  target: readonly number[],
): PartitionChange | Refusal | null {
  const refusal = assignmentRefusal(view, target, null, partition.replicas);
  if (refusal !== null) return refusal;
  // A reassignment that replaces another one keeps the replicas of both.
  const joined = new Set([...partition.replicas, ...target]).size;
  if (joined > Math.max(2 * MAX_REPLICATION_FACTOR, partition.replicas.length))
    return new Refusal(ErrorCode.INVALID_REPLICA_ASSIGNMENT, TOO_MANY_REPLICAS);
  const factor = factorAfterReassignment(partition);
  if (!mayChangeFactor && factor !== target.length) {
    return new Refusal(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The replication factor is changed from ${factor} to ${target.length}`,
    );
  }
  return partitionChange(
    partition,
    {
      topicId,
      partitionIndex,
      ...reassignmentTo(partition, target),
      directoryOf: (replica) => defaultDirectory(view, replica),
    },
    // A reassignment never causes an unclean election.
    { ...rules.changeRules(topicId, partition), mode: "online" },
  );
}

/** The replication factor that the partition will have once its current reassignment is done. */
function factorAfterReassignment(partition: PartitionState): number {
  const replicas = new Set([...partition.replicas, ...partition.addingReplicas]);
  for (const replica of partition.removingReplicas) replicas.delete(replica);
  return replicas.size;
}

function cancel(
  { rules }: Alteration,
  { topicId, name }: TopicState,
  partitionIndex: number,
  partition: PartitionState,
): PartitionChange | Refusal | null {
  if (!isReassigning(partition)) return new Refusal(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
  const errorCode = ErrorCode.INVALID_REPLICA_ASSIGNMENT;
  const changeRules = rules.changeRules(topicId, partition);
  const revert = reassignmentRevert(
    partition,
    (id) => changeRules.veto !== undefined && isEmptied(partition, id),
  );
  if (revert === null) {
    const message = "Invalid replica assignment: addingReplicas contains all replicas.";
    return new Refusal(errorCode, message);
  }
  if (revert.unclean && changeRules.mode !== "unclean") {
    const message = `Unable to revert partition assignment for ${name}:${partitionIndex} because it would require an unclean leader election.`;
    return new Refusal(errorCode, message);
  }
  return partitionChange(partition, { topicId, partitionIndex, ...revert.target }, changeRules);
}

function unknown(message: string): Refusal {
  return new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
}
