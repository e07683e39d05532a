/**
 * Loads the cluster's brokers and replicas into the planner's compact form, and marks what the goal
 * may change. Brokers and racks get consecutive numbers, so that they can index arrays.
 */

import { present } from "../../base/assert.ts";
import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededMap } from "../../base/seeded-keys.ts";
import { isPause, type Steps } from "../../base/steps.ts";
import { SIZE } from "../../limits/limits.ts";
import {
  type MetadataView,
  NO_LEADER,
  type PartitionAt,
  type PartitionState,
  type TopicState,
} from "../model/metadata-view.ts";
import { CopyOutages } from "../partitions/min-isr-hold.ts";
import { lagReasons, leaderlessReason } from "../partitions/obstacles.ts";
import { Counts } from "./distribution.ts";
import { Cost, type Effort } from "./effort.ts";
import { countsAsInSync, type GoalRules, isInScope } from "./goal-rules.ts";
import { type BlockedPartition, MAX_LISTED_PARTITIONS, type NamedPartition } from "./plan.ts";
import { finalReplicas, RackRule } from "./rack-spread.ts";
import { NO_BROKER, ReplicaTable, Role } from "./replica-table.ts";

/** The cost of decoding a partition, beyond what the store has already charged. */
const DECODING_NS = 2000;

const TOO_LARGE = new Refusal(
  ErrorCode.POLICY_VIOLATION,
  `The cluster is too large for a plan of at most ${SIZE.planBytes / 2 ** 20} MiB. Reassign its partitions explicitly.`,
);

export class Layout {
  readonly table = new ReplicaTable();
  /** The ID and the rack number of each broker, indexed by the broker's number. */
  readonly brokerIds: number[] = [];
  readonly racks: number[] = [];
  /** The brokers over which the plan spreads replicas evenly. They have the lowest numbers. */
  readonly destinations: readonly number[];
  /**
   * The destinations that may get new replicas. Unless the goal's scope limits them, this is the
   * same array as `destinations`.
   */
  readonly receivers: readonly number[];
  /**
   * Each broker's number of replicas and of preferred leaderships, before and after the plan.
   * Unlike `table`, these counts include the topics that the goal does not cover.
   */
  readonly replicas = { before: new Counts(), after: new Counts() };
  readonly leaders = { before: new Counts(), after: new Counts() };
  /** Unlike the rest of the layout, this works with broker IDs rather than numbers. */
  readonly rackRule: RackRule;
  rackViolations = 0;
  /** `Plan` explains blocked and skipped partitions. */
  readonly blocked: BlockedPartition[] = [];
  blockedCount = 0;
  readonly skipped: NamedPartition[] = [];
  skippedCount = 0;
  readonly rules: GoalRules;

  readonly #view: MetadataView;
  readonly #outages: CopyOutages;
  readonly #numbers = new Map<number, number>();
  /**
   * The number of each rack. An unregistered broker counts as a rack of its own, keyed by its ID.
   */
  readonly #rackNumbers = new SeededMap<string | number | null, number>();

  constructor(view: MetadataView, rules: GoalRules) {
    const { destinations, receiverIds } = rules;
    this.#view = view;
    this.#outages = new CopyOutages(view);
    this.rules = rules;
    this.rackRule = new RackRule(view, rules.leavingIds);
    this.destinations = destinations.map(({ brokerId }) => this.#numberOf(brokerId));
    const isLimited = receiverIds.length < destinations.length;
    this.receivers = isLimited ? receiverIds.map((id) => this.#numberOf(id)) : this.destinations;
    for (const { brokerId } of view.brokers()) this.#numberOf(brokerId);
  }

  isDestination(broker: number): boolean {
    return broker < this.destinations.length;
  }

  *load(effort: Effort): Steps<Refusal | null> {
    const { goal } = this.rules;
    for (const topic of this.#view.searchTopics("")) {
      yield;
      if (isPause(topic)) continue;
      const isInGoal =
        goal.kind === "replication-factor"
          ? goal.topicId === topic.topicId
          : isInScope(goal, topic.name);
      for (const at of this.#view.partitions(topic.topicId)) {
        this.#add(topic, at, isInGoal);
        if (this.#isTooLarge) return TOO_LARGE;
        effort.add(DECODING_NS + at.partition.replicas.length * Cost.REPLICA);
        if (effort.isPauseDue) yield* effort.pause();
      }
      if (isInGoal) this.table.endTopic(topic.topicId);
    }
    return null;
  }

  get #isTooLarge(): boolean {
    return this.table.bytes > SIZE.planBytes || this.brokerIds.length > NO_BROKER;
  }

  #add(
    { topicId, name }: TopicState,
    { partition, partitionIndex }: PartitionAt,
    isInGoal: boolean,
  ): void {
    const ids = finalReplicas(partition);
    const brokers = ids.map((id) => this.#numberOf(id));
    const leader = brokers.slice(0, 1);
    this.replicas.before.addAll(brokers, 1);
    this.replicas.after.addAll(brokers, 1);
    this.leaders.before.addAll(leader, 1);
    this.leaders.after.addAll(leader, 1);
    if (this.rackRule.isViolation(ids)) this.rackViolations += 1;
    if (!isInGoal) return;

    const size = this.rules.sizeOf(partition);
    const blocker = blockerOf(partition, size);
    const isSkipped =
      this.rules.goal.kind === "rebalance" && this.#outages.isStoppedByCopy(topicId, size);
    if (blocker === null && !isSkipped) {
      this.table.addPartition(brokers, this.rules.rolesOf(partition), size);
      return;
    }
    this.table.addPartition(
      brokers,
      ids.map(() => Role.STAYS),
      ids.length,
    );
    if (isSkipped) {
      this.skippedCount += 1;
      if (this.skipped.length < MAX_LISTED_PARTITIONS)
        this.skipped.push({ topic: name, partitionIndex });
    } else if (blocker !== null && this.#mustChange(partition, size)) {
      this.blockedCount += 1;
      if (this.blocked.length === MAX_LISTED_PARTITIONS) return;
      const message = blockerMessage(this.#view, partition, size);
      const at = { topicId, topicName: name, partitionIndex };
      this.blocked.push({ ...at, reason: blocker, message, plannedReplicas: size });
    }
  }

  #mustChange(partition: PartitionState, size: number): boolean {
    const ids = finalReplicas(partition);
    if (this.rules.goal.kind === "rebalance") return this.rackRule.isViolation(ids);
    return size !== ids.length || ids.some((id) => this.rules.mustLeave(partition, id));
  }

  #numberOf(brokerId: number): number {
    const known = this.#numbers.get(brokerId);
    if (known !== undefined) return known;
    const broker = this.#view.broker(brokerId);
    const rack = broker === null ? brokerId : broker.rack;
    const rackNumber = this.#rackNumbers.get(rack) ?? this.#rackNumbers.size;
    this.#rackNumbers.set(rack, rackNumber);
    this.#numbers.set(brokerId, this.brokerIds.length);
    this.racks.push(rackNumber);
    this.brokerIds.push(brokerId);
    return this.brokerIds.length - 1;
  }
}

/** Converts the numbers of brokers back to their ids. */
export function idsOf(brokers: readonly number[], brokerIds: readonly number[]): number[] {
  return brokers.map((broker) => present(brokerIds[broker], "each number belongs to a broker"));
}

/** Why a partition that was blocked in a plan is blocked now; null if it no longer is. */
export function currentBlocker(view: MetadataView, blocked: BlockedPartition): string | null {
  const { topicId, partitionIndex, plannedReplicas } = blocked;
  const partition = view.partition(topicId, partitionIndex);
  if (partition === null || blockerOf(partition, plannedReplicas) === null) return null;
  return blockerMessage(view, partition, plannedReplicas);
}

function blockerOf(partition: PartitionState, size: number): BlockedPartition["reason"] | null {
  if (partition.leader === NO_LEADER) return "no-leader";
  const ids = finalReplicas(partition);
  if (size >= ids.length) return null;
  return ids.filter((id) => countsAsInSync(partition, id)).length < size ? "out-of-sync" : null;
}

function blockerMessage(view: MetadataView, partition: PartitionState, size: number): string {
  if (partition.leader === NO_LEADER) return leaderlessReason(view, partition);
  const lagging = finalReplicas(partition).filter((id) => !countsAsInSync(partition, id));
  return `The ${size} remaining replicas must be in sync. ${lagReasons(view, partition, lagging)}`;
}
