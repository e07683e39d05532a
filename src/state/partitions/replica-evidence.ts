/**
 * Compares the replicas of an offline partition for an operator's election. The controller and
 * `quorate election unclean` share this rule, so that the command proposes no leader that the
 * controller refuses.
 */

import { isOrigin, OFFSETS_PER_EPOCH } from "../../protocol/log-gap.ts";
import type { MetadataView, PartitionState } from "../model/metadata-view.ts";
import { eligibleReplicas, leftIsrEpoch } from "../model/survivors.ts";

/** What is known about a replica on a registered broker. */
export interface ReplicaEvidence {
  readonly brokerId: number;
  readonly isEmptied: boolean;
  /** Whether its broker is active and its directory online. */
  readonly isAvailable: boolean;
  /** See `restoredReplicas`. */
  readonly isRestored: boolean;
  /** See `syncOrderOf`. */
  readonly syncOrder: number;
  /** The end of its log as its broker reports it; undefined if that is unknown. */
  readonly endOffset: number | undefined;
}

/**
 * The replicas of an offline partition whose place in the ISR dates from a restore or a recovery,
 * provided that the ISR has only shrunk since.
 *
 * We cannot rank these replicas. Any of them may have fallen behind after the backup, and they left
 * the ISR in whatever order their restored sessions expired. The state does not show whether their
 * brokers ran in between, so this also applies to the first real outage after a restore.
 */
export function restoredReplicas(view: MetadataView, partition: PartitionState): number[] {
  const gap = view.logGaps().at(-1);
  if (gap === undefined || isOrigin(gap) || partition.replicas.length === 1) return [];
  const epoch = gap.endOffset / OFFSETS_PER_EPOCH;
  if (partition.leaderEpoch < epoch) return [];
  const left = partition.replicas.filter((id) => leftIsrEpoch(partition, id) > epoch);
  // Each replica that left took one epoch, and we allow one more for a preferred election. A broker
  // that left and returned would have taken two.
  const lastEpoch = epoch + left.length + 1;
  const hasRejoined = left.some((id) => leftIsrEpoch(partition, id) > lastEpoch);
  const hasLedAgain = partition.leaderEpoch > lastEpoch + 1;
  return hasRejoined || hasLedAgain ? [] : [...new Set([...left, ...eligibleReplicas(partition)])];
}

/**
 * Ranks a replica by how recently it was in sync. Members of the ISR or the ELR and all restored
 * replicas share the highest rank. `leftIsrEpoch` is 0 if the replica was never in the ISR, or if
 * we do not know.
 */
export function syncOrderOf(
  { isr, elr, addingReplicas }: Pick<PartitionState, "isr" | "elr" | "addingReplicas">,
  replica: Pick<ReplicaEvidence, "brokerId" | "isRestored"> & { readonly leftIsrEpoch: number },
): number {
  const { brokerId, isRestored } = replica;
  if (isRestored || isr.includes(brokerId) || elr.includes(brokerId))
    return Number.MAX_SAFE_INTEGER;
  return replica.leftIsrEpoch || (addingReplicas.includes(brokerId) ? -1 : 0);
}

/**
 * The replicas that may have messages which the broker `leaderId` lacks, and would discard them if
 * it led.
 */
export function truncatedBy<Replica extends ReplicaEvidence>(
  leaderId: number,
  replicas: readonly Replica[],
): Replica[] {
  const leader = replicas.find(({ brokerId }) => brokerId === leaderId);
  return replicas.filter((other) => other !== leader && mayHaveMore(other, leader));
}

function mayHaveMore(other: ReplicaEvidence, leader: ReplicaEvidence | undefined): boolean {
  if (other.endOffset === 0 || (other.endOffset === undefined && other.isEmptied)) return false;
  if (leader === undefined || leader.endOffset === 0) return true;
  // The other replica was in sync later. Even if the leader's log is longer, its extra messages may
  // never have been committed.
  if (other.syncOrder > leader.syncOrder) return true;
  if (other.endOffset !== undefined && leader.endOffset !== undefined)
    return other.endOffset > leader.endOffset;
  // Without both log ends we rely on the ISR order, but that says nothing about an emptied replica,
  // or about what happened after a backup.
  return leader.isEmptied || other.isEmptied || (leader.isRestored && !other.isAvailable);
}
