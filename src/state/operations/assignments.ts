/** The goal of an operation as a list of assignments: its validation, its records and its moves. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { MAX_RECORDS_PER_USER_OP } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import type { Target } from "../model/operation-state.ts";
import { partitionRangeText, quotedTopicName } from "../model/topic-name.ts";
import { configuredMinIsr } from "../partitions/min-isr.ts";
import { isSameList } from "../partitions/partition-change.ts";
import { MAX_REPLICATION_FACTOR } from "../partitions/placement.ts";
import { assignmentRefusal } from "../partitions/replica-assignment.ts";
import type { Move, Risk } from "../planning/plan.ts";
import { finalReplicas } from "../planning/rack-spread.ts";
import { RiskCheck } from "../planning/risks.ts";
import { partitionKey, without } from "./move-steps.ts";
import type { Assignment } from "./operation.ts";

const TARGETS_PER_PAGE = 128;

/**
 * Validates assignments, and resolves their topics. Error codes: INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION,
 * INVALID_REPLICA_ASSIGNMENT, INVALID_REPLICATION_FACTOR.
 */
export function* checkingAssignments(
  assignments: readonly Assignment[],
  view: MetadataView,
): Steps<Target[] | Refusal> {
  if (assignments.length === 0 || assignments.length > MAX_RECORDS_PER_USER_OP) {
    const message = `One operation can list 1 to ${MAX_RECORDS_PER_USER_OP} partitions, not ${assignments.length}.`;
    return new Refusal(ErrorCode.INVALID_REQUEST, message);
  }
  const targets = new Map<string, Target>();
  for (const assignment of assignments) {
    const target = targetOf(assignment, view);
    const name = `Partition ${assignment.partitionIndex} of topic ${quotedTopicName(assignment.topic)}`;
    if (target instanceof Refusal)
      return new Refusal(target.errorCode, `${name} ${target.message}`);
    if (targets.has(partitionKey(target)))
      return new Refusal(ErrorCode.INVALID_REQUEST, `${name} is listed twice.`);
    targets.set(partitionKey(target), target);
    yield;
  }
  return [...targets.values()];
}

/** The risks of checked targets. */
export function* findingTargetRisks(targets: readonly Target[], view: MetadataView): Steps<Risk[]> {
  const check = new RiskCheck(view);
  for (const { topicId, partitionIndex, replicas: to } of targets) {
    const partition = view.partition(topicId, partitionIndex);
    if (partition !== null)
      check.add({ topicId, partitionIndex, from: finalReplicas(partition), to });
    yield;
  }
  return check.risks("To avoid that, list brokers of other racks.");
}

/** The message of a refusal continues the name of the partition. */
function targetOf(
  { topic, partitionIndex, replicas }: Assignment,
  view: MetadataView,
): Target | Refusal {
  const { topicId, partitionCount = 0 } = view.topicByName(topic) ?? {};
  const partition = topicId === undefined ? null : view.partition(topicId, partitionIndex);
  if (topicId === undefined || partition === null) {
    const reason =
      topicId === undefined ? "There is no such topic." : partitionRangeText(partitionCount);
    return new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `does not exist. ${reason}`);
  }
  const { length } = replicas;
  if (length === 0 || length > MAX_REPLICATION_FACTOR || new Set(replicas).size < length) {
    const message = `needs 1 to ${MAX_REPLICATION_FACTOR} replicas on different brokers.`;
    return new Refusal(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
  }
  // A replica may stay on a broker that could not get a new one.
  const added = without(replicas, partition.replicas);
  const refusal = added.length === 0 ? null : assignmentRefusal(view, added, null);
  if (refusal !== null) return new Refusal(refusal.errorCode, `cannot move. ${refusal.message}`);
  if (length < finalReplicas(partition).length) {
    const minIsr = configuredMinIsr(view, topicId);
    const message = `would have fewer replicas than min.insync.replicas=${minIsr}. Lower that config first.`;
    if (length < minIsr) return new Refusal(ErrorCode.INVALID_REPLICATION_FACTOR, message);
  }
  return { topicId, partitionIndex, replicas };
}

/** One record for each page. A page beyond the targets is deleted. */
export function targetRecords(
  all: readonly Target[],
  pages = Math.ceil(all.length / TARGETS_PER_PAGE),
): NewRecord[] {
  return Array.from({ length: pages }, (_, page) => {
    const targets = all.slice(page * TARGETS_PER_PAGE, (page + 1) * TARGETS_PER_PAGE);
    return { type: "operationTargets", version: 0, data: { page, targets } };
  });
}

/** The moves to those stored targets that are not reached yet. */
export function* findingAssignedMoves(view: MetadataView, pages: number): Steps<Move[]> {
  const moves: Move[] = [];
  for (let page = 0; page < pages; page++) {
    for (const { topicId, partitionIndex, replicas: to } of view.operationTargets(page)) {
      const partition = view.partition(topicId, partitionIndex);
      const from = partition === null ? to : finalReplicas(partition);
      if (!isSameList(from, to)) moves.push({ topicId, partitionIndex, from, to });
      yield;
    }
  }
  return moves;
}
