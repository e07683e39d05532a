/** Divides a planned move into steps that add at most one replica, and decides whether the next step can start. */

import {
  isInMaintenance,
  type MetadataView,
  NO_LEADER,
  type PartitionPosition,
  type PartitionState,
} from "../model/metadata-view.ts";
import type { ActiveMove } from "../model/operation-state.ts";
import { isActive, isDirectoryOnline } from "../partitions/leader-election.ts";
import { configuredMinIsr } from "../partitions/min-isr.ts";
import { isSameList } from "../partitions/partition-change.ts";
import { isReassigning } from "../partitions/partition-reassignment.ts";
import { hasUncordonedDirs } from "../partitions/placement.ts";
import { LEADERLESS, type Move } from "../planning/plan.ts";
import { finalReplicas } from "../planning/rack-spread.ts";

/** The limit for the whole cluster. Each OperationRecord lists all active moves. */
export const MAX_ACTIVE_MOVES = 50;

export const FOREIGN_REASSIGNMENT =
  "Another client is reassigning the partition. Wait for that reassignment, or cancel it.";

export interface ReadyStep {
  readonly kind: "ready";
  readonly partition: PartitionState;
  readonly to: readonly number[];
  /** The broker that gets a copy. Without one the step is complete at once. */
  readonly destination: number | undefined;
}

type NextStep =
  | ReadyStep
  | { readonly kind: "blocked"; readonly reason: string }
  /** The partition is deleted, has the planned replicas, or has others than the plan assumed. */
  | { readonly kind: "obsolete" };

export function nextStep(view: MetadataView, move: Move): NextStep {
  const partition = view.partition(move.topicId, move.partitionIndex);
  if (partition === null) return { kind: "obsolete" };
  if (isReassigning(partition)) return { kind: "blocked", reason: FOREIGN_REASSIGNMENT };
  if (!isOnTheWay(partition.replicas, move)) return { kind: "obsolete" };
  if (partition.leader === NO_LEADER) return { kind: "blocked", reason: LEADERLESS };
  const [destination] = without(move.to, partition.replicas);
  const reason =
    destination === undefined
      ? reductionProblem(view, partition, move)
      : destinationProblem(view, destination);
  if (reason !== null) return { kind: "blocked", reason };
  const to =
    destination === undefined ? move.to : withReplica(view, partition, move.to, destination);
  return { kind: "ready", partition, to, destination };
}

function isOnTheWay(replicas: readonly number[], { from, to }: Move): boolean {
  if (isSameList(replicas, to)) return false;
  const isKnown = replicas.every((id) => from.includes(id) || to.includes(id));
  return isKnown && without(from, replicas).every((id) => !to.includes(id));
}

/**
 * The new replica replaces at most one other, so the step never shrinks the ISR. It replaces one that is out of sync if possible, and
 * otherwise one in the rack with the most replicas, because a pause or a cancellation keeps the result of the step.
 */
function withReplica(
  view: MetadataView,
  { replicas, isr }: PartitionState,
  planned: readonly number[],
  destination: number,
): number[] {
  const surplus = without(replicas, planned);
  const rackOf = (id: number) => view.broker(id)?.rack;
  const racks = [...replicas, destination].map(rackOf);
  const countInRack = (id: number) => racks.filter((rack) => rack === rackOf(id)).length;
  const crowded = surplus.toSorted((a, b) => countInRack(a) - countInRack(b)).at(-1);
  const isGrowing = replicas.length < planned.length;
  const replaced = isGrowing ? undefined : (without(surplus, isr)[0] ?? crowded);
  return [
    ...planned.filter((id) => id === destination || replicas.includes(id)),
    ...surplus.filter((id) => id !== replaced),
  ];
}

function reductionProblem(
  view: MetadataView,
  partition: PartitionState,
  { topicId, to }: Move,
): string | null {
  if (to.length === partition.replicas.length) return null;
  for (const id of to) {
    const isOnline = isActive(view, id) && isDirectoryOnline(view, partition, id);
    if (!isOnline || !partition.isr.includes(id))
      return `The replica on broker ${id} must be in sync before another one is removed.`;
    if (isInMaintenance(view.broker(id)))
      return `Broker ${id} must leave maintenance before another replica is removed.`;
  }
  const minIsr = configuredMinIsr(view, topicId);
  if (to.length >= minIsr) return null;
  return `The partition would have fewer replicas than min.insync.replicas=${minIsr}. Lower that config, or cancel the operation.`;
}

/** Why a broker cannot copy a replica; null if it is active. */
export function absenceReason(view: MetadataView, brokerId: number): string | null {
  if (isActive(view, brokerId)) return null;
  const broker = view.broker(brokerId);
  const state = broker === null ? "not registered" : broker.fenced ? "fenced" : "shutting down";
  return `Broker ${brokerId} is ${state}. Start it again, or cancel the operation.`;
}

function destinationProblem(view: MetadataView, brokerId: number): string | null {
  const broker = view.broker(brokerId);
  if (broker === null || !isActive(view, brokerId)) return absenceReason(view, brokerId);
  if (broker.failedLogDirs.length > 0)
    return `Broker ${brokerId} has a failed log directory. Repair and restart it, or cancel the operation.`;
  if (isInMaintenance(broker))
    return `Broker ${brokerId} gets no replicas until its maintenance ends.`;
  if (view.leavingBrokerIds().includes(brokerId))
    return `Broker ${brokerId} is decommissioned. Recommission it, or cancel the operation.`;
  if (hasUncordonedDirs(broker)) return null;
  return `All log directories of broker ${brokerId} are cordoned. Uncordon one, or cancel the operation.`;
}

/** `overridden`: a client has cancelled or replaced the reassignment. */
export function progressOf(
  { to }: ActiveMove,
  partition: PartitionState,
): "copying" | "finished" | "overridden" {
  if (!isSameList(finalReplicas(partition), to)) return "overridden";
  return isReassigning(partition) ? "copying" : "finished";
}

/** Counts the copies that each broker sends as a leader, and those that it receives. */
export class CopySlots {
  readonly #maxPerBroker: number;
  readonly #sent = new Map<number, number>();
  readonly #received = new Map<number, number>();
  /** The sources and destinations of the steps that `take` has refused. */
  readonly #awaited = { sources: new Set<number>(), destinations: new Set<number>() };
  #count = 0;

  constructor(maxPerBroker: number) {
    this.#maxPerBroker = maxPerBroker;
  }

  get isFull(): boolean {
    return this.#count >= MAX_ACTIVE_MOVES;
  }

  canSend(brokerId: number): boolean {
    return (this.#sent.get(brokerId) ?? 0) < this.#maxPerBroker;
  }

  canReceive(brokerId: number): boolean {
    return (this.#received.get(brokerId) ?? 0) < this.#maxPerBroker;
  }

  /** Counts a copy in progress, which can exceed a limit after a change of the leader. */
  add({ leader, addingReplicas }: Pick<PartitionState, "leader" | "addingReplicas">): void {
    this.#count += 1;
    this.#sent.set(leader, (this.#sent.get(leader) ?? 0) + 1);
    for (const id of addingReplicas) this.#received.set(id, (this.#received.get(id) ?? 0) + 1);
  }

  /** Counts the copy of a step. Returns false if the step has to wait for a free slot. */
  take({ partition: { leader }, destination }: ReadyStep): boolean {
    if (destination === undefined) return true;
    if (this.isFull || !this.canSend(leader) || !this.canReceive(destination)) {
      this.#awaited.sources.add(leader);
      this.#awaited.destinations.add(destination);
      return false;
    }
    this.add({ leader, addingReplicas: [destination] });
    return true;
  }

  /**
   * Keeps the free slots of the steps that wait. A step needs a slot on two brokers at once, and would wait to the end if less
   * urgent steps took each slot as it becomes free.
   */
  reserveAwaited(): void {
    for (const id of this.#awaited.sources) this.#sent.set(id, this.#maxPerBroker);
    for (const id of this.#awaited.destinations) this.#received.set(id, this.#maxPerBroker);
  }
}

export function partitionKey({ topicId, partitionIndex }: PartitionPosition): string {
  return `${topicId}-${partitionIndex}`;
}

export function without(ids: readonly number[], removed: readonly number[]): number[] {
  return ids.filter((id) => !removed.includes(id));
}
