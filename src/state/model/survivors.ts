/**
 * Tells which replicas of a partition still have their data, and which probably has the most. A
 * replica is "emptied" if it has lost its disk, and is otherwise a "survivor".
 *
 * The controller cannot see where the replicas' logs end. It assumes that the later a replica left
 * the ISR, the more it has.
 */

import { NO_LEADER, type NodeConfig, type PartitionState } from "./metadata-view.ts";

export const SURVIVOR_ELECTION_PROPERTY = "quorate.survivor.election.enable";

/** False when elections follow Apache's rules, which ignore the history of the replicas. */
export function electsSurvivors({ properties }: NodeConfig): boolean {
  return properties.get(SURVIVOR_ELECTION_PROPERTY)?.toLowerCase() !== "false";
}

export function isEmptied({ history }: PartitionState, brokerId: number): boolean {
  return history?.some((one) => one.brokerId === brokerId && one.isEmptied) ?? false;
}

/**
 * The partition epoch at which the replica left the ISR; 0 if it is in the ISR, never was, or the
 * history is unknown.
 */
export function leftIsrEpoch({ history }: PartitionState, brokerId: number): number {
  return history?.find((one) => one.brokerId === brokerId)?.leftIsrEpoch ?? 0;
}

/**
 * Higher for a replica that is probably more complete. A replica that a reassignment is adding may
 * still be empty.
 */
function rankOf(partition: PartitionState, brokerId: number): number {
  if (isEmptied(partition, brokerId)) return -2;
  if (partition.isr.includes(brokerId)) return partition.partitionEpoch + 1;
  const isNew =
    partition.addingReplicas.includes(brokerId) || !partition.replicas.includes(brokerId);
  return leftIsrEpoch(partition, brokerId) || (isNew ? -1 : 0);
}

/** The replicas with the probably most complete one first. Those of equal rank keep their order. */
export function ranked(partition: PartitionState, replicas = partition.replicas): number[] {
  return replicas.toSorted((a, b) => rankOf(partition, b) - rankOf(partition, a));
}

/**
 * The replicas that can lead without an unclean election: the ISR, else the ELR, else the last
 * known leader (KIP-966).
 */
export function eligibleReplicas({
  replicas,
  isr,
  elr,
  lastKnownElr,
}: Pick<PartitionState, "replicas" | "isr" | "elr" | "lastKnownElr">): number[] {
  const eligible = [isr, elr].find((ids) => ids.length > 0) ?? lastKnownElr;
  return eligible.filter((id) => replicas.includes(id));
}

/**
 * Whether the partition is offline, an eligible replica is emptied, and some other replica is not.
 * This covers every partition that `partitions/emptied-veto.ts` keeps offline. The result is stored
 * in an index, so it must not depend on which brokers are registered.
 */
export function awaitsSurvivor(partition: PartitionState): boolean {
  if (partition.leader !== NO_LEADER || partition.history === undefined) return false;
  const isLost = (id: number) => isEmptied(partition, id);
  return eligibleReplicas(partition).some(isLost) && !partition.replicas.every(isLost);
}
