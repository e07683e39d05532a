/**
 * Reassignment of partitions (KIP-455): the replica lists of a new and of a cancelled reassignment.
 */

import type { PartitionState } from "../model/metadata-view.ts";
import type { PartitionTarget } from "./partition-change.ts";

type ReplicaTarget = Pick<
  PartitionTarget,
  "isr" | "replicas" | "removingReplicas" | "addingReplicas"
>;

export function isReassigning({ addingReplicas, removingReplicas }: PartitionState): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0;
}

/**
 * The replica lists for a reassignment to `target`: the target replicas first, then those to
 * remove. It may replace a reassignment in progress. An empty list of adding or removing replicas
 * is omitted, so the partition keeps the previous reassignment's list.
 */
export function reassignmentTo(
  { replicas }: PartitionState,
  target: readonly number[],
): ReplicaTarget {
  const removingReplicas = difference(replicas, target);
  const addingReplicas = difference(target, replicas);
  return {
    replicas: [...target, ...removingReplicas],
    ...(removingReplicas.length > 0 && { removingReplicas }),
    ...(addingReplicas.length > 0 && { addingReplicas }),
  };
}

interface Revert {
  readonly target: ReplicaTarget;
  /**
   * True when none of the original replicas is in sync, so that one of them is elected uncleanly.
   */
  readonly unclean: boolean;
}

/**
 * The target of a cancellation: the replicas before the reassignment; null when none would remain.
 * If none of them is in sync, the first one that is not emptied becomes the ISR.
 */
export function reassignmentRevert(
  { replicas, isr, addingReplicas }: PartitionState,
  isEmptied: (replica: number) => boolean = () => false,
): Revert | null {
  const remains = (replica: number): boolean => !addingReplicas.includes(replica);
  const remaining = replicas.filter(remains);
  const inSync = isr.filter(remains);
  const first = remaining.find((id) => !isEmptied(id)) ?? remaining[0];
  const unclean = inSync.length === 0;
  if (unclean && first === undefined) return null;
  return {
    target: {
      replicas: remaining,
      isr: unclean && first !== undefined ? [first] : inSync,
      removingReplicas: [],
      addingReplicas: [],
    },
    unclean,
  };
}

/** The members of `a` that are not in `b`, by id. */
function difference(a: readonly number[], b: readonly number[]): number[] {
  return [...new Set(a)].filter((id) => !b.includes(id)).sort((x, y) => x - y);
}
