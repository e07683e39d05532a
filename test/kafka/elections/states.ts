/**
 * Enumerates the states of a partition as Apache's controller sees them. Elections depend on the
 * order of the replicas and not on their ids, so the replicas are always 1, 2, ... in this order.
 */

import {
  LeaderRecoveryState,
  NO_LEADER,
  type PartitionState,
} from "../../../src/state/model/metadata-view.ts";

export type Ids = readonly number[];

export interface State {
  readonly partition: PartitionState;
  /** The replicas whose brokers are registered and unfenced. */
  readonly active: Ids;
  readonly hasElr: boolean;
  readonly minIsr: number;
  /** The topic's unclean.leader.election.enable. */
  readonly isUncleanEnabled: boolean;
}

/** The directory of every replica. */
export const CURRENT_DIR = "Y3VycmVudCBkaXJlY3RvcQ";

export function subsetsOf(ids: Ids): Ids[] {
  const subsets: Ids[] = [[]];
  for (const id of ids) subsets.push(...subsets.map((some) => [...some, id]));
  return subsets;
}

export function without(ids: Ids, removed: Ids): Ids {
  return ids.filter((id) => !removed.includes(id));
}

export function* statesOf(replicaCount: number): Generator<State> {
  const replicas = Array.from({ length: replicaCount }, (_, index) => index + 1);
  const fixed = {
    replicas,
    directories: replicas.map(() => CURRENT_DIR),
    leaderRecoveryState: LeaderRecoveryState.RECOVERED,
    leaderEpoch: 10,
    partitionEpoch: 10,
  };
  for (const { active, hasElr, minIsr, ...members } of membershipsOf(replicas)) {
    for (const reassignment of reassignmentsOf(replicas)) {
      const partition = { ...fixed, ...members, ...reassignment };
      for (const isUncleanEnabled of [false, true])
        yield { partition, active, hasElr, minIsr, isUncleanEnabled };
    }
  }
}

/**
 * Leaves out brokers that are being removed from the ISR, new replicas that follow
 * old ones, and every min ISR but 2.
 */
export function isTypical({ partition, active, hasElr, minIsr }: State): boolean {
  const { leader, isr, addingReplicas } = partition;
  const isSettled = leader === NO_LEADER ? isr.length <= 1 : without(isr, active).length === 0;
  const addsFirst = addingReplicas.every((id) => id <= addingReplicas.length);
  return isSettled && addsFirst && (!hasElr || minIsr === 2);
}

/**
 * The replicas that a reassignment removes are the last ones. It does not add or remove all
 * replicas.
 */
function* reassignmentsOf(replicas: Ids) {
  for (let count = replicas.length; count > 0; count--) {
    for (const addingReplicas of subsetsOf(replicas.slice(0, count))) {
      if (addingReplicas.length < replicas.length)
        yield { addingReplicas, removingReplicas: replicas.slice(count) };
    }
  }
}

function* membershipsOf(replicas: Ids) {
  for (const active of subsetsOf(replicas)) {
    for (const isr of subsetsOf(replicas)) {
      for (const leader of leadersOf(isr, active)) {
        for (const elr of elrsOf(replicas, isr, leader)) yield { active, isr, leader, ...elr };
      }
    }
  }
}

/**
 * A leader is active. The other members of the ISR are not while their brokers are being removed
 * from many partitions. Without a leader, a member can be active: its broker has just been
 * unfenced, or its replica is emptied.
 */
function leadersOf(isr: Ids, active: Ids): Ids {
  return [...isr.filter((id) => active.includes(id)), NO_LEADER];
}

/** The ELR has members only below the min ISR, which is at most the number of replicas. */
function* elrsOf(replicas: Ids, isr: Ids, leader: number) {
  if (isr.length > 0) yield { hasElr: false, minIsr: 1, elr: [], lastKnownElr: [] };
  for (let minIsr = 1; minIsr <= replicas.length; minIsr++) {
    for (const elr of isr.length < minIsr ? subsetsOf(without(replicas, isr)) : [[]]) {
      for (const lastKnownElr of lastKnownElrsOf(replicas, [...isr, ...elr], leader))
        yield { hasElr: true, minIsr, elr, lastKnownElr };
    }
  }
}

/**
 * The last known leader is read only when the ISR and the ELR are empty, and a change removes at
 * most one member.
 */
function lastKnownElrsOf(replicas: Ids, members: Ids, leader: number): Ids[] {
  if (leader !== NO_LEADER) return [[]];
  return (members.length <= 1 ? replicas : members.slice(0, 1)).map((id) => [id]);
}
