/**
 * Marks of partitions. The index by mark finds the few partitions that need an action, such as an election, without
 * reading all of them.
 */

import { BoundedCache } from "../../base/bounded-cache.ts";
import { NO_LEADER, type PartitionMark, type PartitionState } from "../model/metadata-view.ts";

const NO_MARKS: ReadonlySet<PartitionMark> = new Set();

const electableMarks = new BoundedCache<number, PartitionMark>(1024);

function electable(brokerId: number): PartitionMark {
  return electableMarks.get(brokerId) ?? electableMarks.set(brokerId, `electable-${brokerId}`);
}

/** Calls `add` for each mark of a partition. */
function forEachMark(partition: PartitionState, add: (mark: PartitionMark) => void): void {
  const { leader, replicas, isr, elr, lastKnownElr, addingReplicas, removingReplicas } = partition;
  const preferred = replicas[0] ?? NO_LEADER;
  if (addingReplicas.length > 0 || removingReplicas.length > 0) add("reassigning");
  if (elr.length > 0 || lastKnownElr.length > 0) add("elr");
  if (leader !== preferred) add("imbalanced");
  if (isUnderReplicated(partition)) add("under-replicated");
  if (leader === NO_LEADER) {
    add("leaderless");
    const eligible = isr.length > 0 ? isr : elr;
    const candidates =
      eligible.length > 0 ? eligible : lastKnownElr.filter((id) => id !== NO_LEADER);
    for (const id of candidates) add(electable(id));
  } else if (leader !== preferred && isr.includes(preferred)) {
    add(electable(preferred));
  }
}

/** As in the broker metric UnderReplicatedPartitions: offline partitions and replicas that are being added do not count. */
export function isUnderReplicated({
  leader,
  replicas,
  isr,
  addingReplicas,
}: PartitionState): boolean {
  return leader !== NO_LEADER && isr.length < replicas.length - addingReplicas.length;
}

export function hasMark(mark: PartitionMark, partition: PartitionState): boolean {
  let isFound = false;
  forEachMark(partition, (other) => {
    isFound ||= other === mark;
  });
  return isFound;
}

/** The marks of at least one of the partitions. */
export function marksOf(
  partitions: readonly (PartitionState | null)[],
): ReadonlySet<PartitionMark> {
  let found: Set<PartitionMark> | null = null;
  const add = (mark: PartitionMark): void => {
    found ??= new Set();
    found.add(mark);
  };
  for (const partition of partitions) if (partition !== null) forEachMark(partition, add);
  return found ?? NO_MARKS;
}

/** True when the index of the broker contains the partition: the broker is a replica, or a former replica in the ELR. */
export function isIndexedBy(brokerId: number, { replicas, elr }: PartitionState): boolean {
  return replicas.includes(brokerId) || elr.includes(brokerId);
}

/** The brokers of all the partitions. */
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
