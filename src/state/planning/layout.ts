/** Reads the brokers and replicas of a cluster into the compact form of the planner, and marks what a goal may change. */

import { present } from "../../base/assert.ts";
import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededMap, SeededSet } from "../../base/seeded-keys.ts";
import type { Steps } from "../../base/steps.ts";
import { SIZE } from "../../limits/limits.ts";
import {
  type BrokerState,
  type MetadataView,
  NO_LEADER,
  type PartitionAt,
  type PartitionState,
  type TopicState,
} from "../model/metadata-view.ts";
import { lagReasons, leaderlessReason } from "../partitions/obstacles.ts";
import { Counts } from "./distribution.ts";
import { Cost, type Effort } from "./effort.ts";
import { type BlockedPartition, type Goal, MAX_LISTED_BLOCKED } from "./plan.ts";
import { finalReplicas, rackViolationTest } from "./rack-spread.ts";
import { NO_BROKER, ReplicaTable, Role } from "./replica-table.ts";

/** Decoding a partition from its page, which the store counts only in part. */
const DECODING_NS = 2000;

const TOO_LARGE = new Refusal(
  ErrorCode.POLICY_VIOLATION,
  `The cluster is too large for a plan of at most ${SIZE.planBytes / 2 ** 20} MiB. Reassign its partitions explicitly.`,
);

export class Layout {
  readonly table = new ReplicaTable();
  /** The id and the rack of each broker, by its number. Destinations have the lowest numbers. */
  readonly brokerIds: number[] = [];
  readonly racks: number[] = [];
  readonly destinations: readonly number[];
  /** These also count the topics outside the goal, which are not in the table. */
  readonly replicas = { before: new Counts(), after: new Counts() };
  readonly leaders = { before: new Counts(), after: new Counts() };
  /** Takes broker ids. */
  readonly isRackViolation: (replicas: readonly number[]) => boolean;
  rackViolations = 0;
  readonly blocked: BlockedPartition[] = [];
  blockedCount = 0;

  readonly #view: MetadataView;
  readonly #goal: Goal;
  readonly #leavingIds: SeededSet<number>;
  readonly #numbers = new Map<number, number>();
  /** An unregistered broker has a rack of its own, under its id. */
  readonly #rackNumbers = new SeededMap<string | number | null, number>();

  constructor(view: MetadataView, goal: Goal, destinations: readonly BrokerState[]) {
    this.#view = view;
    this.#goal = goal;
    this.#leavingIds = new SeededSet(goal.kind === "decommission" ? goal.brokerIds : []);
    this.isRackViolation = rackViolationTest(view, destinations);
    this.destinations = destinations.map(({ brokerId }) => this.#numberOf(brokerId));
    for (const { brokerId } of view.brokers()) this.#numberOf(brokerId);
  }

  isDestination(broker: number): boolean {
    return broker < this.destinations.length;
  }

  *load(effort: Effort): Steps<Refusal | null> {
    const goal = this.#goal;
    for (const topic of this.#view.searchTopics("")) {
      yield;
      if (topic === null) continue;
      const isInGoal = goal.kind !== "replication-factor" || goal.topicId === topic.topicId;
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
    if (this.isRackViolation(ids)) this.rackViolations += 1;
    if (!isInGoal) return;

    const size =
      this.#goal.kind === "replication-factor" ? this.#goal.replicationFactor : ids.length;
    const reason = blockerOf(partition, size);
    if (reason === null) {
      this.table.addPartition(brokers, this.#rolesOf(partition, size), size);
      return;
    }
    this.table.addPartition(
      brokers,
      ids.map(() => Role.STAYS),
      ids.length,
    );
    if (!this.#mustChange(ids, size)) return;
    this.blockedCount += 1;
    if (this.blocked.length < MAX_LISTED_BLOCKED) {
      const message = blockerMessage(this.#view, partition, size);
      this.blocked.push({ topicId, topicName: name, partitionIndex, reason, message });
    }
  }

  #mustChange(ids: readonly number[], size: number): boolean {
    if (this.#goal.kind === "rebalance") return this.isRackViolation(ids);
    return size !== ids.length || ids.some((id) => this.#leavingIds.has(id));
  }

  #rolesOf(partition: PartitionState, size: number): Role[] {
    const ids = finalReplicas(partition);
    return ids.map((id, position) => {
      if (this.#goal.kind === "rebalance") {
        return this.isDestination(this.#numberOf(id)) ? Role.MAY_LEAVE : Role.STAYS;
      }
      if (size >= ids.length) return this.#leavingIds.has(id) ? Role.LEAVES : Role.STAYS;
      if (!countsAsInSync(partition, id)) return Role.LEAVES;
      return position === 0 ? Role.STAYS : Role.MAY_LEAVE;
    });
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
    return this.brokerIds.push(brokerId) - 1;
  }
}

/** Converts the numbers of brokers back to their ids. */
export function idsOf(brokers: readonly number[], brokerIds: readonly number[]): number[] {
  return brokers.map((broker) => present(brokerIds[broker], "each number belongs to a broker"));
}

function countsAsInSync({ isr, addingReplicas }: PartitionState, brokerId: number): boolean {
  return isr.includes(brokerId) || addingReplicas.includes(brokerId);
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
