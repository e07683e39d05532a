/**
 * Compares the replicas of an offline partition for an operator's election. The controller and
 * `quorate election unclean` share this rule, so that the command proposes no leader that the
 * controller refuses.
 */

import type { PartitionState } from "../model/metadata-view.ts";

/** What is known about a replica on a registered broker. */
export interface ReplicaEvidence {
  readonly brokerId: number;
  readonly isEmptied: boolean;
  /** See `syncOrderOf`. */
  readonly syncOrder: number;
  /** The size of its log as its broker reports it; undefined if that is unknown. */
  readonly bytes: number | undefined;
}

/**
 * Highest for the members of the ISR and the ELR, which have all committed messages. Otherwise
 * higher for a replica that was in the ISR later. `leftIsrEpoch` is 0 if the replica never was, or
 * that is unknown.
 */
export function syncOrderOf(
  { isr, elr, addingReplicas }: Pick<PartitionState, "isr" | "elr" | "addingReplicas">,
  brokerId: number,
  leftIsrEpoch: number,
): number {
  if (isr.includes(brokerId) || elr.includes(brokerId)) return Number.MAX_SAFE_INTEGER;
  return leftIsrEpoch || (addingReplicas.includes(brokerId) ? -1 : 0);
}

/**
 * The replicas that may have messages which the broker `leaderId` lacks, and would discard them if
 * it led.
 */
export function truncatedBy<Replica extends ReplicaEvidence>(
  leaderId: number,
  replicas: readonly Replica[],
): Replica[] {
  const absent = { brokerId: leaderId, isEmptied: true, syncOrder: -1, bytes: 0 };
  const leader = replicas.find(({ brokerId }) => brokerId === leaderId) ?? absent;
  return replicas.filter((other) => other !== leader && mayHaveMore(other, leader));
}

function mayHaveMore(other: ReplicaEvidence, leader: ReplicaEvidence): boolean {
  if (other.bytes === 0 || (other.bytes === undefined && other.isEmptied)) return false;
  if (leader.bytes === 0) return true;
  const wasInSyncLater = other.syncOrder > leader.syncOrder;
  // The order says nothing about how much of an emptied replica is left.
  if (other.bytes === undefined || leader.bytes === undefined)
    return wasInSyncLater || leader.isEmptied || other.isEmptied;
  // Retention and compaction can make the log with the newest messages the smaller one.
  return other.bytes > leader.bytes || (other.bytes < leader.bytes && wasInSyncLater);
}
