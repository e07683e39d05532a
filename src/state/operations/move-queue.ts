/**
 * Holds an operation's planned moves, and chooses which to start next. In each round,
 * `OperationExecutor` calls `selecting`, which fills the free copy slots, the most endangered
 * partitions first. When the plan has nothing more to offer, it plans again. The goal is reached
 * when a plan is empty and nothing is blocked.
 *
 * The queue is only in memory, so a new active controller plans again.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { isPause, PAUSE, type Pause, type Steps } from "../../base/steps.ts";
import { ZERO_UUID } from "../../base/uuid.ts";
import { type MetadataView, NO_LEADER } from "../model/metadata-view.ts";
import type { Blocker, OperationState } from "../model/operation-state.ts";
import { COMMANDS } from "../model/operator-commands.ts";
import { chosenMinIsr, MinIsr } from "../partitions/min-isr.ts";
import { lagReasons, leaderlessReason } from "../partitions/obstacles.ts";
import { PartitionRefusal } from "../planning/check-goal.ts";
import { currentBlocker } from "../planning/layout.ts";
import type { BlockedPartition, Move, Plan } from "../planning/plan.ts";
import { planMoves } from "../planning/plan-moves.ts";
import { unacceptedReason } from "../planning/risks.ts";
import { findingAssignedMoves } from "./assignments.ts";
import { acceptedSteps, DANGERS, dangerOf } from "./move-order.ts";
import { CopySlots, foreignReason, partitionKey, progressOf, without } from "./move-steps.ts";

const MAX_LISTED_BLOCKERS = 20;
/**
 * The most moves in one batch. Moves that only reorder or remove replicas need no copy slot, so
 * nothing else limits them.
 */
const MAX_SELECTED = 100;
/**
 * A rebalance ends after this many plans. While clients keep creating and deleting topics, it might
 * never get an empty plan.
 */
const MAX_REBALANCE_PLANS = 3;
const FINISHED_PER_STEP = 1024;
const SKIPPED_PER_STEP = 8;

const BELOW_MIN_ISR = "The rebalance waits, because the partition is below min.insync.replicas.";
const START_AGAIN = `An operation uses only the brokers that were available when it started, so first cancel it with ${COMMANDS.cancelOperation}, and start it again afterwards.`;

const INCOMPLETE_LIST =
  "The operation waits for the rest of its list of moves. If the command that started it has exited, the rest will never arrive.";
const REPEAT = "Run the decommission command again.";
const RESTART = `Run ${COMMANDS.cancelOperation}, and then start the operation again.`;

interface PlannedMoves extends Pick<Plan, "moveCount" | "moveAt" | "blockedCount"> {
  readonly blocked: readonly (
    | BlockedPartition
    | (Omit<Blocker, "reason"> & { readonly message: string })
  )[];
}

/** The result of a search for moves that can start. */
export class Selection {
  /** The selected moves, by their index in the plan. */
  readonly moves = new Map<number, Move>();
  readonly blockers: Blocker[] = [];
  blockedCount = 0;
  /** How many moves have yet to start their last step, including those selected here. */
  waitingMoves = 0;
  isGoalReached = false;

  block({ topicId, partitionIndex }: Omit<Blocker, "reason">, reason: string): void {
    this.blockedCount += 1;
    if (this.blockers.length < MAX_LISTED_BLOCKERS)
      this.blockers.push({ topicId, partitionIndex, reason });
  }
}

export class MoveQueue {
  #plan: PlannedMoves | null = null;
  /** 1 for each move of the plan that needs no further step. */
  #removed = new Uint8Array(0);
  #size = 0;
  #executedPlans = 0;

  /** Removes a move whose last step has started. */
  remove(index: number): void {
    this.#removed[index] = 1;
    this.#size -= 1;
  }

  /** Finds the moves that can start now. If none can and none is running, it makes a new plan. */
  *selecting(view: MetadataView, operation: OperationState): Steps<Selection> {
    if (this.#plan !== null) {
      const selection = yield* this.#searching(view, operation, this.#plan);
      if (selection.moves.size > 0 || operation.moves.length > 0) return selection;
      if (this.#size === 0 && selection.blockedCount === 0) this.#executedPlans += 1;
      selection.isGoalReached =
        operation.kind === "rebalance" && this.#executedPlans >= MAX_REBALANCE_PLANS;
      if (selection.isGoalReached) return selection;
      this.#plan = null;
    }
    const plan = yield* planning(view, operation);
    if (plan instanceof Refusal) {
      const refused = new Selection();
      if (plan instanceof PartitionRefusal)
        refused.block(plan.at, `${plan.message} ${START_AGAIN}`);
      else refused.block({ topicId: ZERO_UUID, partitionIndex: -1 }, plan.message ?? "");
      return refused;
    }
    this.#plan = plan;
    this.#removed = new Uint8Array(plan.moveCount);
    this.#size = plan.moveCount;
    const selection = yield* this.#searching(view, operation, plan);
    if (plan.moveCount > 0 || operation.moves.length > 0) return selection;
    if (operation.kind === "decommission") yield* blockingOnRemovals(view, operation, selection);
    selection.isGoalReached = selection.blockedCount === 0;
    return selection;
  }

  *#searching(view: MetadataView, operation: OperationState, plan: PlannedMoves): Steps<Selection> {
    const selection = new Selection();
    if (operation.kind === "rebalance" && this.#size > 0) yield* blockingOnMinIsr(view, selection);
    if (selection.blockedCount === 0) yield* this.#fillingSlots(view, operation, plan, selection);
    for (const blocked of plan.blocked) {
      // A plan lasts until its copies have ended. Its partitions may have recovered meanwhile.
      const reason = "plannedReplicas" in blocked ? currentBlocker(view, blocked) : blocked.message;
      if (reason !== null) selection.block(blocked, reason);
      yield;
    }
    selection.blockedCount += plan.blockedCount - plan.blocked.length;
    selection.waitingMoves = this.#size + plan.blockedCount;
    return selection;
  }

  *#fillingSlots(
    view: MetadataView,
    operation: OperationState,
    plan: PlannedMoves,
    selection: Selection,
  ): Steps<void> {
    const { slots, copying } = yield* countingCopies(view, operation);
    if (slots.isFull) return;
    const stepOf = acceptedSteps(view, operation);
    const groups = yield* this.#groupingByDanger(view, operation, plan);
    for (const indexes of groups) {
      // Only the least urgent group may skip moves that lack a slot. The others must reach `take`,
      // so that the slot is reserved for them.
      const isLast = indexes === groups.at(-1);
      const isExcluded = (move: Move) =>
        (isLast && lacksSlot(move, slots)) || copying.has(partitionKey(move));
      const offer = (index: number, move: Move): void => {
        const step = stepOf(move);
        if (step.kind === "obsolete") this.remove(index);
        else if (step.kind === "blocked") selection.block(move, step.reason);
        else if (slots.take(step)) selection.moves.set(index, move);
      };
      for (const index of indexes) {
        if (slots.isFull || selection.moves.size >= MAX_SELECTED) return;
        if (!isPause(index)) {
          const move = plan.moveAt(index);
          if (isExcluded(move)) continue;
          offer(index, move);
        }
        yield;
      }
      slots.reserveAwaited();
    }
  }

  /** Groups the indexes of the waiting moves by `DANGERS`, the most urgent group first. */
  *#groupingByDanger(
    view: MetadataView,
    { kind }: OperationState,
    plan: PlannedMoves,
  ): Steps<Iterable<number | Pause>[]> {
    // Grouping is not worthwhile for a rebalance, which repairs nothing and has the most moves.
    if (kind === "rebalance" || view.markedCounts().underReplicatedPartitions === 0)
      return [this.#indexes()];
    const minIsr = new MinIsr(view);
    const dangers = new Uint8Array(plan.moveCount);
    const found = new Set<number>();
    for (const index of this.#indexes()) {
      yield;
      if (isPause(index)) continue;
      const { topicId, partitionIndex } = plan.moveAt(index);
      const partition = view.partition(topicId, partitionIndex);
      const danger = DANGERS.indexOf(
        partition === null ? "none" : dangerOf({ topicId, partition }, minIsr),
      );
      dangers[index] = danger;
      found.add(danger);
    }
    return [...found].sort().map((danger) => this.#indexes((index) => dangers[index] === danger));
  }

  /** The indexes of the waiting moves. */
  *#indexes(matches = (_index: number) => true): Iterable<number | Pause> {
    let found = 0;
    for (let index = 0; index < this.#removed.length; index++) {
      if (index % FINISHED_PER_STEP === 0) yield PAUSE;
      if (this.#removed[index] === 1 || !matches(index)) continue;
      found += 1;
      if (found % SKIPPED_PER_STEP === 0) yield PAUSE;
      yield index;
    }
  }
}

function* planning(view: MetadataView, operation: OperationState): Steps<PlannedMoves | Refusal> {
  const { kind, brokerIds, topicId, replicationFactor, destinationIds } = operation;
  const remedy = kind === "decommission" ? REPEAT : RESTART;
  if (operation.awaitsTargets)
    return new Refusal(ErrorCode.INVALID_REQUEST, `${INCOMPLETE_LIST} ${remedy}`);
  const { moveCount, moveAt } = yield* findingAssignedMoves(view, operation);
  const isListed = operation.targetPages > 0;
  const isDeleted = kind === "replication-factor" && view.topicById(topicId) === null;
  // When a list is used up, a rebalance may end short of its goal. Other goals are planned once
  // more, or a decommission could report that its brokers are empty when they are not.
  if (moveCount > 0 || kind === "assignments" || (isListed && kind === "rebalance") || isDeleted)
    return { moveCount, moveAt, blocked: [], blockedCount: 0 };
  const { topics, excludeTopics, toBrokerIds, acceptedRisks } = operation;
  const goal = { kind, brokerIds, topicId, replicationFactor, topics, excludeTopics, toBrokerIds };
  const plan = yield* planMoves(view, goal, { destinationIds });
  if (plan instanceof Refusal || plan.copies === 0) return plan;
  if (isListed) return heldBack(plan, remedy);
  // Mixed racks block the whole plan. Other risks hold back only the moves that have them.
  const mixed = plan.risks.find(({ risk }) => risk === "mixed-racks");
  if (mixed === undefined || acceptedRisks.includes(mixed.risk)) return plan;
  return new Refusal(ErrorCode.POLICY_VIOLATION, unacceptedReason(mixed.risk, mixed.message));
}

/**
 * Reports all of a plan's moves as blocked. They are not on the operator's list, so nobody has
 * checked that the disks have room for them.
 */
function heldBack(plan: Plan, remedy: string): PlannedMoves {
  const message = `The partition has to move, but the checked plan lacks it. ${remedy}`;
  const first = Array.from(
    { length: Math.min(plan.moveCount, MAX_LISTED_BLOCKERS) },
    (_, index) => {
      return { ...plan.moveAt(index), message };
    },
  );
  const blockedCount = plan.moveCount + plan.blockedCount;
  return { moveCount: 0, moveAt: plan.moveAt, blocked: [...first, ...plan.blocked], blockedCount };
}

function* countingCopies(
  view: MetadataView,
  { moves, maxMovesPerBroker }: OperationState,
): Steps<{ slots: CopySlots; copying: ReadonlySet<string> }> {
  const slots = new CopySlots(maxMovesPerBroker);
  const copying = new Set<string>();
  for (const move of moves) {
    yield;
    const partition = view.partition(move.topicId, move.partitionIndex);
    if (partition === null || progressOf(move, partition) !== "copying") continue;
    slots.add(partition);
    copying.add(partitionKey(move));
  }
  return { slots, copying };
}

/**
 * A quick test that rules out most waiting moves without reading their partitions. It assumes that
 * the preferred replica is the leader.
 */
function lacksSlot({ from, to }: Move, slots: CopySlots): boolean {
  const added = without(to, from);
  if (added.length === 0) return false;
  return !slots.canSend(from[0] ?? -1) || !added.some((id) => slots.canReceive(id));
}

/**
 * Blocks a rebalance while any partition is below min.insync.replicas. Its copies would compete
 * with the replicas that producers are waiting for.
 */
function* blockingOnMinIsr(view: MetadataView, selection: Selection): Steps<void> {
  for (const at of view.searchMarked("under-replicated")) {
    yield;
    if (isPause(at)) continue;
    const { isr, replicas, addingReplicas } = at.partition;
    if (isr.length >= replicas.length - addingReplicas.length) continue;
    if (isr.length >= chosenMinIsr(view, at.topicId)) continue;
    const reasons =
      at.partition.leader === NO_LEADER
        ? leaderlessReason(view, at.partition)
        : lagReasons(view, at.partition, without(replicas, isr));
    selection.block(at, `${BELOW_MIN_ISR} ${reasons}`);
  }
}

/**
 * Keeps a decommission from ending while another client is still moving replicas off its brokers.
 * The plan treats those reassignments as finished, but the brokers are not empty yet.
 */
function* blockingOnRemovals(
  view: MetadataView,
  { brokerIds }: OperationState,
  selection: Selection,
): Steps<void> {
  for (const at of view.searchMarked("reassigning")) {
    yield;
    if (!isPause(at) && at.partition.removingReplicas.some((id) => brokerIds.includes(id)))
      selection.block(at, foreignReason(view, at.partition));
  }
}
