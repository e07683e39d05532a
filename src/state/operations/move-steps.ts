/**
 * Divides a planned move into steps that add at most one replica, and decides whether the next step
 * can start.
 */

import {
  type MetadataView,
  NO_LEADER,
  type PartitionPosition,
  type PartitionState,
} from "../model/metadata-view.ts";
import type { ActiveMove } from "../model/operation-state.ts";
import { COMMANDS } from "../model/operator-commands.ts";
import { chosenMinIsr } from "../partitions/min-isr.ts";
import {
  destinationObstacle,
  lagReasons,
  leaderlessReason,
  offlineReason,
  reservationOf,
} from "../partitions/obstacles.ts";
import { isSameList } from "../partitions/partition-change.ts";
import { isReassigning } from "../partitions/partition-reassignment.ts";
import type { Move } from "../planning/plan.ts";
import { finalReplicas } from "../planning/rack-spread.ts";

/** The most copies at a time in the whole cluster. Each OperationRecord lists all of them. */
export const MAX_ACTIVE_MOVES = 50;

const CANCEL = `cancel the operation with ${COMMANDS.cancelOperation}`;

export interface ReadyStep {
  readonly kind: "ready";
  readonly partition: PartitionState;
  readonly to: readonly number[];
  /** The broker that gets a new replica. If there is none, the step completes immediately. */
  readonly destination: number | undefined;
}

type NextStep =
  | ReadyStep
  | { readonly kind: "blocked"; readonly reason: string }
  /** The partition was deleted, has reached its target, or has been moved elsewhere. */
  | { readonly kind: "obsolete" };

export function nextStep(view: MetadataView, move: Move): NextStep {
  const partition = view.partition(move.topicId, move.partitionIndex);
  if (partition === null) return { kind: "obsolete" };
  if (isReassigning(partition)) return { kind: "blocked", reason: foreignReason(view, partition) };
  if (!isOnTheWay(partition.replicas, move)) return { kind: "obsolete" };
  if (partition.leader === NO_LEADER)
    return { kind: "blocked", reason: leaderlessReason(view, partition) };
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
 * The replicas after a step that adds `destination`. It replaces at most one replica, so the ISR
 * never shrinks. We prefer to replace a replica that is out of sync, and otherwise one in the
 * fullest rack, because the operation may be paused or cancelled after this step.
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
    if (!partition.isr.includes(id) || offlineReason(view, partition, id) !== null)
      return `The replica on broker ${id} must be in sync before another one is removed. ${lagReasons(view, partition, [id])}`;
    const reservation = reservationOf(view, id);
    if (reservation !== null)
      return `No replica is removed while a remaining one may stop. ${reservation}`;
  }
  const minIsr = chosenMinIsr(view, topicId);
  if (to.length >= minIsr) return null;
  return `The partition would have fewer replicas than min.insync.replicas=${minIsr}. Lower that config to ${to.length}, or ${CANCEL}.`;
}

function destinationProblem(view: MetadataView, brokerId: number): string | null {
  const obstacle = destinationObstacle(view, brokerId);
  return obstacle && `${obstacle} ${destinationRemedy(view, brokerId)}`;
}

/** Tells the operator what to do if a destination is never going to take its replicas. */
export function destinationRemedy(view: MetadataView, brokerId: number): string {
  if (view.operation()?.kind !== "decommission") return `Otherwise ${CANCEL}.`;
  return `To decommission that broker too, run ${COMMANDS.decommission(brokerId)}. Otherwise ${CANCEL}.`;
}

/** Explains the wait for a reassignment that another client has started. */
export function foreignReason(view: MetadataView, partition: PartitionState): string {
  // Without a leader the reassignment neither ends nor can be cancelled.
  if (partition.leader === NO_LEADER) return leaderlessReason(view, partition);
  const target = finalReplicas(partition);
  const { addingReplicas, removingReplicas, isr } = partition;
  const awaited = addingReplicas.length < removingReplicas.length ? target : addingReplicas;
  const reasons = lagReasons(view, partition, without(awaited, isr));
  return `Another client is reassigning the partition to ${target.join()}. ${reasons && `${reasons} `}Wait for that reassignment to finish, or run ${COMMANDS.cancelReassignment}.`;
}

/** How far a move has got. `overridden` means that a client has cancelled or replaced it. */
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
   * Reserves the free slots on the brokers that refused steps are waiting for. A step needs slots
   * on two brokers at once, and would starve if less urgent steps took each slot as it became free.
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
