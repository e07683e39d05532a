// Plans `rebalance --by size`. It works out which replicas may move and which brokers have room,
// and leaves the choice of moves to `size-search.ts`.

import type { MetadataItemPartition } from "../../client/generated/types.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { isHeld } from "../../src/state/configs/held-value.ts";
import { MIN_INSYNC_REPLICAS } from "../../src/state/features/cluster-min-isr.ts";
import { isInScope } from "../../src/state/planning/goal-rules.ts";
import type { Scope } from "../../src/state/planning/plan.ts";
import type { ClusterSizes } from "./cluster-sizes.ts";
import { type Move, sumArrivals } from "./copies.ts";
import { type DiskLimits, percentOf } from "./disk-check.ts";
import { diskUse } from "./disk-use.ts";
import { partitionBytes, partitionName } from "./log-dirs.ts";
import { evenOutBytes } from "./size-search.ts";

interface SizeGoal extends Scope, DiskLimits {
  /** The brokers between which a rebalance may move replicas. */
  readonly brokerIds: readonly number[];
}

/**
 * Like the controller's planner, it skips partitions without a leader, and those that a copy would
 * take below min.insync.replicas. `fullIds` are the brokers that had no room for a replica.
 */
export async function planBySize(
  client: QuorateClient,
  { logDirs, backlog }: ClusterSizes,
  goal: SizeGoal,
): Promise<{ readonly moves: Move[]; readonly fullIds: number[] }> {
  const { racks, partitions, ownMinIsrs } = await readMetadata(client);
  const sized = partitions.map((partition) => {
    const { topic_name: topic, replica_ids, removing_replicas, leader_id } = partition;
    const replicas = replica_ids.filter((id) => !removing_replicas.includes(id));
    const isSkipped = leader_id < 0 || replicas.length < (ownMinIsrs.get(topic) ?? 1);
    const bytes = partitionBytes(logDirs, replica_ids, partitionName(partition)) ?? 0;
    return { bytes, replicas, isFixed: isSkipped || !isInScope(goal, topic) };
  });
  const fullIds = new Set<number>();
  const planned = evenOutBytes({
    racks,
    brokerIds: goal.brokerIds,
    partitions: sized,
    canTake(id, arrivals) {
      if (goal.toBrokerIds?.includes(id) === false) return false;
      const use = diskUse(logDirs.get(id) ?? [], sumArrivals(arrivals, backlog.arrivals.get(id)));
      const hasRoom = percentOf(use?.peak ?? 0) <= goal.maxDiskPercent;
      if (!hasRoom) fullIds.add(id);
      return hasRoom;
    },
  });
  const moves = partitions.flatMap(({ topic_name, partition_id }, index) => {
    const from_replicas = sized[index]?.replicas ?? [];
    const to_replicas = planned[index] ?? [];
    const isSame = to_replicas.every((id) => from_replicas.includes(id));
    return isSame ? [] : { topic_name, partition_id, from_replicas, to_replicas };
  });
  return { moves, fullIds: [...fullIds].sort((a, b) => a - b) };
}

async function readMetadata(client: QuorateClient) {
  const racks = new Map<number, string | null>();
  const partitions: MetadataItemPartition[] = [];
  // The controller lowers an inherited value during a copy, but never a topic's own.
  const ownMinIsrs = new Map<string, number>();
  for await (const item of client.log.image()) {
    if (item.type === "BROKER") racks.set(item.broker_id, item.rack);
    if (item.type === "PARTITION") partitions.push(item);
    if (item.type !== "CONFIG" || item.resource_type !== "TOPIC") continue;
    if (item.name === MIN_INSYNC_REPLICAS && !isHeld(item.name, item.value))
      ownMinIsrs.set(item.resource_name, Number(item.value));
  }
  return { racks, partitions, ownMinIsrs };
}
