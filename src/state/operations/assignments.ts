/**
 * An operator can list the exact replicas for each partition, instead of letting the controller
 * plan. This file validates such a list, stores it in pages of "targets", and later turns the
 * targets that have not been reached into moves.
 */

import { present } from "../../base/assert.ts";
import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededSet } from "../../base/seeded-keys.ts";
import type { Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { MAX_RECORDS_PER_USER_OP } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import type { OperationState, Target } from "../model/operation-state.ts";
import { partitionRangeText, quotedTopicName } from "../model/topic-name.ts";
import { chosenMinIsr } from "../partitions/min-isr.ts";
import { isSameList } from "../partitions/partition-change.ts";
import { MAX_REPLICATION_FACTOR } from "../partitions/placement.ts";
import { assignmentRefusal } from "../partitions/replica-assignment.ts";
import { Column } from "../planning/column.ts";
import type { Move, Plan, Risk } from "../planning/plan.ts";
import { finalReplicas } from "../planning/rack-spread.ts";
import { RiskCheck } from "../planning/risks.ts";
import { partitionKey, without } from "./move-steps.ts";
import type { Assignment } from "./operation.ts";

const TARGETS_PER_PAGE = 128;
/** Limited because the executor keeps all listed moves in memory. */
export const MAX_LISTED_MOVES = 200_000;
/** Leaves room for pages that are not full, and for repeated requests. */
const MAX_PAGES = 2000;

/**
 * Validates assignments, and looks up their topics. `isPlan` means that they were planned for a
 * goal such as a rebalance. The list may then be empty, and topics that have since been deleted are
 * skipped. Error codes: INVALID_REQUEST, UNKNOWN_TOPIC_ID (no such topic),
 * UNKNOWN_TOPIC_OR_PARTITION (no such partition), INVALID_REPLICA_ASSIGNMENT,
 * INVALID_REPLICATION_FACTOR.
 */
export function* checkingAssignments(
  assignments: readonly Assignment[],
  view: MetadataView,
  { isPlan, storedPages }: { readonly isPlan: boolean; readonly storedPages: number },
): Steps<Target[] | Refusal> {
  if (storedPages + assignments.length / TARGETS_PER_PAGE >= MAX_PAGES) {
    const message = `One operation can list about ${MAX_LISTED_MOVES} partitions, in fewer than ${MAX_PAGES} requests.`;
    return new Refusal(ErrorCode.INVALID_REQUEST, message);
  }
  if ((assignments.length === 0 && !isPlan) || assignments.length > MAX_RECORDS_PER_USER_OP) {
    const message = `One request can list 1 to ${MAX_RECORDS_PER_USER_OP} partitions, not ${assignments.length}.`;
    return new Refusal(ErrorCode.INVALID_REQUEST, message);
  }
  const targets = new Map<string, Target>();
  for (const assignment of assignments) {
    yield;
    if (isPlan && view.topicByName(assignment.topic) === null) continue;
    const target = targetOf(assignment, view);
    const name = `Partition ${assignment.partitionIndex} of topic ${quotedTopicName(assignment.topic)}`;
    if (target instanceof Refusal)
      return new Refusal(target.errorCode, `${name} ${target.message}`);
    if (targets.has(partitionKey(target)))
      return new Refusal(ErrorCode.INVALID_REQUEST, `${name} is listed twice.`);
    targets.set(partitionKey(target), target);
  }
  return [...targets.values()];
}

/** Finds the risks of moving to these targets, which must be valid. */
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

/**
 * Validates one assignment. The caller puts the partition's name in front of a refusal's message.
 */
function targetOf(
  { topic, partitionIndex, replicas }: Assignment,
  view: MetadataView,
): Target | Refusal {
  const { topicId, partitionCount = 0 } = view.topicByName(topic) ?? {};
  if (topicId === undefined)
    return new Refusal(ErrorCode.UNKNOWN_TOPIC_ID, "does not exist. There is no such topic.");
  const partition = view.partition(topicId, partitionIndex);
  if (partition === null) {
    const message = `does not exist. ${partitionRangeText(partitionCount)}`;
    return new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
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
    const minIsr = chosenMinIsr(view, topicId);
    const message = `would have fewer replicas than min.insync.replicas=${minIsr}. Lower that config first.`;
    if (length < minIsr) return new Refusal(ErrorCode.INVALID_REPLICATION_FACTOR, message);
  }
  return { topicId, partitionIndex, replicas };
}

/** Even an empty list takes one page, because no pages means that the controller should plan. */
export function pageCount(targets: readonly Target[]): number {
  return Math.max(Math.ceil(targets.length / TARGETS_PER_PAGE), 1);
}

/**
 * The records for the pages from `first` to `end` (exclusive). A page with no targets is deleted.
 */
export function targetRecords(all: readonly Target[], first: number, end: number): NewRecord[] {
  return Array.from({ length: end - first }, (_, index) => {
    const targets = all.slice(index * TARGETS_PER_PAGE, (index + 1) * TARGETS_PER_PAGE);
    return { type: "operationTargets", version: 0, data: { page: first + index, targets } };
  });
}

/**
 * The moves for the stored targets that have not been reached yet. If a partition is listed more
 * than once, its first target counts.
 */
export function* findingAssignedMoves(
  view: MetadataView,
  { kind, targetPages }: OperationState,
): Steps<Pick<Plan, "moveCount" | "moveAt">> {
  const moves = new MoveList();
  const keepsFactors = kind !== "assignments" && kind !== "replication-factor";
  const topicNumbers = new Map<Uuid, number>();
  const seen = new SeededSet<number>();
  for (let page = 0; page < targetPages; page++) {
    for (const { topicId, partitionIndex, replicas: to } of view.operationTargets(page)) {
      yield;
      const topicNumber = topicNumbers.get(topicId) ?? topicNumbers.size;
      const key = partitionIndex * MAX_PAGES * TARGETS_PER_PAGE + topicNumber;
      const partition = seen.has(key) ? null : view.partition(topicId, partitionIndex);
      topicNumbers.set(topicId, topicNumber);
      seen.add(key);
      const from = partition === null ? to : finalReplicas(partition);
      // Another client has changed the replication factor since the plan was made. Do not undo
      // that.
      if (keepsFactors && from.length !== to.length) continue;
      if (!isSameList(from, to)) moves.add({ topicId, partitionIndex, from, to });
    }
  }
  return moves;
}

/** A list of moves in typed arrays, which takes a fifth of the memory of an array of objects. */
class MoveList {
  readonly #topicIds: Uuid[] = [];
  readonly #starts = new Column(Uint32Array);
  /**
   * Each move is stored as an index into `#topicIds`, the partition index, the length of `from`,
   * and then the brokers in `from` and `to`.
   */
  readonly #values = new Column(Uint32Array);

  get moveCount(): number {
    return this.#starts.length;
  }

  add({ topicId, partitionIndex, from, to }: Move): void {
    if (this.#topicIds.at(-1) !== topicId) this.#topicIds.push(topicId);
    this.#starts.push(this.#values.length);
    for (const value of [this.#topicIds.length - 1, partitionIndex, from.length, ...from, ...to])
      this.#values.push(value);
  }

  readonly moveAt = (index: number): Move => {
    const end = index + 1 < this.moveCount ? this.#starts.get(index + 1) : this.#values.length;
    const values: number[] = [];
    for (let at = this.#starts.get(index); at < end; at++) values.push(this.#values.get(at));
    const [topic = -1, partitionIndex = 0, length = 0, ...ids] = values;
    const topicId = present(this.#topicIds[topic], "the index is within the list");
    return { topicId, partitionIndex, from: ids.slice(0, length), to: ids.slice(length) };
  };
}
