/**
 * A mark is a condition of a partition, such as "leaderless" (see `PartitionMark`). The state
 * indexes partitions by mark and by broker, so that an election, for example, can find the few
 * partitions that need it without reading all of them. This file decides which index entries a
 * partition has.
 */

import { BoundedCache } from "../../base/bounded-cache.ts";
import { NO_LEADER, type PartitionMark, type PartitionState } from "./metadata-view.ts";
import { awaitsSurvivor } from "./survivors.ts";

const electableMarks = new BoundedCache<number, PartitionMark>(1024);

function electable(brokerId: number): PartitionMark {
  return electableMarks.get(brokerId) ?? electableMarks.set(brokerId, `electable-${brokerId}`);
}

/** Appends the marks of a partition. Most have none, so an array is faster than a set. */
function addMarks(marks: PartitionMark[], partition: PartitionState): void {
  const { leader, replicas, isr, elr, lastKnownElr, addingReplicas, removingReplicas } = partition;
  const preferred = replicas[0] ?? NO_LEADER;
  if (addingReplicas.length > 0 || removingReplicas.length > 0) marks.push("reassigning");
  if (elr.length > 0 || lastKnownElr.length > 0) marks.push("elr");
  if (leader !== preferred) marks.push("imbalanced");
  if (isUnderReplicated(partition)) marks.push("under-replicated");
  if (leader === NO_LEADER) {
    marks.push("leaderless");
    if (awaitsSurvivor(partition)) marks.push("awaiting-survivor");
    const eligible = isr.length > 0 ? isr : elr;
    const candidates =
      eligible.length > 0 ? eligible : lastKnownElr.filter((id) => id !== NO_LEADER);
    for (const id of candidates) marks.push(electable(id));
  } else if (leader !== preferred && isr.includes(preferred)) {
    marks.push(electable(preferred));
  }
}

/**
 * As in the broker metric UnderReplicatedPartitions: offline partitions and replicas that are being
 * added do not count.
 */
export function isUnderReplicated({
  leader,
  replicas,
  isr,
  addingReplicas,
}: PartitionState): boolean {
  return leader !== NO_LEADER && isr.length < replicas.length - addingReplicas.length;
}

/** The order matters, because it determines the bit that is stored for each mark. */
const MARKS: readonly PartitionMark[] = [
  "reassigning",
  "elr",
  "imbalanced",
  "under-replicated",
  "leaderless",
  "awaiting-survivor",
];

/** The bit of a mark in `markBitsOf`. The marks `electable-…` share the lowest bit. */
export function markBit(mark: PartitionMark): number {
  return 1 << (MARKS.indexOf(mark) + 1);
}

/** The marks of a partition in seven bits. */
export function markBitsOf(partition: PartitionState): number {
  const marks: PartitionMark[] = [];
  addMarks(marks, partition);
  return marks.reduce((bits, mark) => bits | markBit(mark), 0);
}

export function hasMark(mark: PartitionMark, partition: PartitionState): boolean {
  const marks: PartitionMark[] = [];
  addMarks(marks, partition);
  return marks.includes(mark);
}

/** The distinct marks that occur in any of the partitions. */
export function marksOf(partitions: readonly (PartitionState | null)[]): PartitionMark[] {
  const marks: PartitionMark[] = [];
  for (const partition of partitions) if (partition !== null) addMarks(marks, partition);
  return marks.length > 1 ? [...new Set(marks)] : marks;
}

/**
 * True when the index of the broker contains the partition: the broker is a replica, or a former
 * replica in the ELR.
 */
export function isIndexedBy(brokerId: number, { replicas, elr }: PartitionState): boolean {
  return replicas.includes(brokerId) || elr.includes(brokerId);
}

/** The brokers that are a replica or an ELR member of any of the partitions. */
export function brokersOf(partitions: readonly (PartitionState | null)[]): Set<number> {
  const brokers = new Set<number>();
  for (const partition of partitions) {
    if (partition === null) continue;
    for (const replica of partition.replicas) brokers.add(replica);
    for (const member of partition.elr) brokers.add(member);
  }
  return brokers;
}

/** True when the ELR has a broker that is no longer a replica. */
export function hasFormerReplica({ replicas, elr }: PartitionState): boolean {
  return elr.some((member) => !replicas.includes(member));
}
