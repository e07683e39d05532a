/** Which brokers can get new replicas, and the rule for the spread of a partition over their racks. */

import {
  type BrokerState,
  isInMaintenance,
  type MetadataView,
  type PartitionState,
} from "../model/metadata-view.ts";
import { hasUncordonedDirs } from "../partitions/placement.ts";

export function canReceiveReplicas(view: MetadataView, broker: BrokerState): boolean {
  if (view.leavingBrokerIds().includes(broker.brokerId) || broker.failedLogDirs.length > 0)
    return false;
  if (isInMaintenance(broker)) return false;
  return !broker.fenced && !broker.inControlledShutdown && hasUncordonedDirs(broker);
}

/** The replicas of a partition once its reassignment, if any, has finished. */
export function finalReplicas({ replicas, removingReplicas }: PartitionState): readonly number[] {
  if (removingReplicas.length === 0) return replicas;
  return replicas.filter((brokerId) => !removingReplicas.includes(brokerId));
}

/**
 * Returns the test for a rack violation: one rack has at least two replicas more than another rack, in which a further destination
 * could take one. Brokers without a rack share one, as in the placement of new partitions. Unregistered brokers are in no rack.
 */
export function rackViolationTest(
  view: MetadataView,
  destinations: readonly BrokerState[] = view
    .brokers()
    .filter((one) => canReceiveReplicas(view, one)),
): (replicas: readonly number[]) => boolean {
  const destinationsByRack = new Map<string | null, number[]>();
  for (const { brokerId, rack } of destinations) {
    const members = destinationsByRack.get(rack) ?? [];
    members.push(brokerId);
    destinationsByRack.set(rack, members);
  }
  const racksById = new Map(view.brokers().map(({ brokerId, rack }) => [brokerId, rack]));
  return (replicas) => {
    const racks = replicas.map((brokerId) => racksById.get(brokerId));
    let most = 0;
    for (const rack of racks) if (rack !== undefined) most = Math.max(most, countOf(rack, racks));
    if (most < 2) return false;
    for (const [rack, members] of destinationsByRack) {
      if (countOf(rack, racks) > most - 2) continue;
      if (members.some((brokerId) => !replicas.includes(brokerId))) return true;
    }
    return false;
  };
}

function countOf<T>(wanted: T, items: readonly T[]): number {
  let count = 0;
  for (const item of items) if (item === wanted) count += 1;
  return count;
}
