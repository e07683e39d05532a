/**
 * What a goal allows: the brokers that can get replicas, and the replicas of a partition that stay
 * or leave.
 */

import { SeededSet } from "../../base/seeded-keys.ts";
import {
  type BrokerState,
  isInMaintenance,
  type MetadataView,
  NO_LEADER,
  type PartitionState,
} from "../model/metadata-view.ts";
import { isUnderReplicated } from "../model/partition-mark.ts";
import { isReassigning } from "../partitions/partition-reassignment.ts";
import { diskProblemOf } from "../partitions/replica-problems.ts";
import type { Goal, PlanOptions, Scope } from "./plan.ts";
import { canReceiveReplicas, finalReplicas, isClosedToReplicas } from "./rack-spread.ts";
import { Role } from "./replica-table.ts";

export function isInScope({ topics = [], excludeTopics = [] }: Scope, topic: string): boolean {
  return (topics.length === 0 || topics.includes(topic)) && !excludeTopics.includes(topic);
}

export function countsAsInSync({ isr, addingReplicas }: PartitionState, brokerId: number): boolean {
  return isr.includes(brokerId) || addingReplicas.includes(brokerId);
}

/**
 * Whether the goal replaces replicas that are offline. Other goals can wait for the end of a
 * maintenance.
 */
function isUrgent(view: MetadataView, goal: Goal): boolean {
  if (goal.kind !== "decommission") return goal.kind === "repair";
  return goal.brokerIds.some((id) => {
    const broker = view.broker(id);
    return broker === null || broker.fenced || broker.failedLogDirs.length > 0;
  });
}

/**
 * Whether only maintenance stands in the way of using a broker. Such a broker is expected back,
 * whereas an ordinary fenced broker may be dead.
 */
function isOnlyInMaintenance(view: MetadataView, broker: BrokerState): boolean {
  return (
    isInMaintenance(broker) &&
    broker.failedLogDirs.length === 0 &&
    !isClosedToReplicas(view, broker)
  );
}

export class GoalRules {
  readonly goal: Goal;
  /** The brokers that the goal decommissions. */
  readonly leavingIds: SeededSet<number>;
  /** The brokers whose counts the plan evens out, by id. */
  readonly destinations: readonly BrokerState[];
  /** The destinations that the scope allows to get new replicas. */
  readonly receiverIds: readonly number[];
  readonly #view: MetadataView;
  readonly #destinationIds: SeededSet<number>;

  constructor(view: MetadataView, goal: Goal, options: PlanOptions = {}) {
    const named = new SeededSet(goal.toBrokerIds ?? []);
    const earlier = options.destinationIds && new SeededSet(options.destinationIds);
    const canWait = !isUrgent(view, goal);
    const isDestination = (broker: BrokerState) =>
      earlier?.has(broker.brokerId) ??
      (named.has(broker.brokerId) ||
        canReceiveReplicas(view, broker) ||
        (canWait && isOnlyInMaintenance(view, broker)));
    this.#view = view;
    this.goal = goal;
    this.leavingIds = new SeededSet(goal.kind === "decommission" ? goal.brokerIds : []);
    this.destinations = view
      .brokers()
      .filter((broker) => !this.leavingIds.has(broker.brokerId) && isDestination(broker));
    const ids = this.destinations.map(({ brokerId }) => brokerId);
    this.#destinationIds = new SeededSet(ids);
    this.receiverIds = named.size === 0 ? ids : ids.filter((id) => named.has(id));
  }

  isDestination(brokerId: number): boolean {
    return this.#destinationIds.has(brokerId);
  }

  /** The replication factor of a partition after the plan. */
  sizeOf(partition: PartitionState): number {
    const { goal } = this;
    return goal.kind === "replication-factor"
      ? goal.replicationFactor
      : finalReplicas(partition).length;
  }

  /** Whether each replica must stay, may leave or must leave, in the order of `finalReplicas`. */
  rolesOf(partition: PartitionState): Role[] {
    const ids = finalReplicas(partition);
    const isShrinking = this.sizeOf(partition) < ids.length;
    return ids.map((id, position) => {
      if (this.goal.kind === "rebalance")
        return this.isDestination(id) ? Role.MAY_LEAVE : Role.STAYS;
      if (!isShrinking) return this.mustLeave(partition, id) ? Role.LEAVES : Role.STAYS;
      if (!countsAsInSync(partition, id)) return Role.LEAVES;
      return position === 0 ? Role.STAYS : Role.MAY_LEAVE;
    });
  }

  /**
   * Whether the goal is to replace a replica. A repair keeps an emptied replica, which its broker
   * is copying again.
   */
  mustLeave(partition: PartitionState, brokerId: number): boolean {
    if (this.goal.kind !== "repair") return this.leavingIds.has(brokerId);
    // Leave a partition with a complete ISR alone. `checkGoal` does not look at those, and the
    // search relies on it to have checked that there are enough brokers.
    const isComplete = !isUnderReplicated(partition) && !isReassigning(partition);
    if (isComplete && partition.leader !== NO_LEADER) return false;
    const problem = diskProblemOf(this.#view, partition, brokerId);
    return problem === "failed" || problem === "missing";
  }
}
