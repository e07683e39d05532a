/**
 * What an operator should know before executing a plan. The sentences name no topics, which the
 * reader may not be allowed to see.
 */

import { SeededSet } from "../../base/seeded-keys.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { COMMANDS, OPTIONS } from "../model/operator-commands.ts";
import { brokersText, destinationObstacles } from "../partitions/obstacles.ts";
import type { Layout } from "./layout.ts";
import { canReceiveReplicas } from "./rack-spread.ts";

export interface Findings {
  /** Partitions that violate the rack rule after the plan. */
  rackViolations: number;
  /** How many topics with tiered storage have replicas to copy. */
  tieredTopics: number;
  /** Whether a copy needs a hold of min.insync.replicas. */
  needsHold: boolean;
}

export const HOLD_WARNING =
  "While a partition with fewer replicas than the cluster's min.insync.replicas is copied, its topic's value is lowered to that number, so that its producers can continue. The topic's other partitions then have no eligible leader replicas. If one of them falls below the cluster's value, that value returns, and the copied partitions stop too.";

export function planWarnings(view: MetadataView, layout: Layout, findings: Findings): string[] {
  const { rackViolations, tieredTopics, needsHold } = findings;
  const { goal, leavingIds, destinations, receiverIds } = layout.rules;
  const { reassigningPartitions, offlinePartitions } = view.markedCounts();
  const isRebalance = goal.kind === "rebalance";
  const unavailable = layout.brokerIds.filter(
    (id, broker) => !layout.isDestination(broker) && !leavingIds.has(id),
  );
  const receiving = new SeededSet(receiverIds);
  const awaited = destinations
    .filter((one) => receiving.has(one.brokerId) && !canReceiveReplicas(view, one))
    .map(({ brokerId }) => brokerId);
  const unfinished = layout.brokerIds.filter(
    (id, broker) => leavingIds.has(id) && layout.replicas.after.of(broker) > 0,
  );
  const totals = layout.destinations.map((broker) => layout.replicas.after.of(broker));
  const least = totals.reduce((a, b) => Math.min(a, b), Infinity);
  return [
    "The plan balances counts, because the controller does not know the sizes of partitions or the free space of brokers.",
    unavailable.length > 0 &&
      `No replica moves ${isRebalance ? "to or from" : "to"} ${brokersText(unavailable)}. ${destinationObstacles(view, unavailable)}`,
    (isRebalance || goal.kind === "decommission") &&
      view.brokers().some(({ failedLogDirs }) => failedLogDirs.length > 0) &&
      `To replace only the replicas in failed log directories, use ${COMMANDS.repairReplicas}.`,
    awaited.length > 0 &&
      `The moves to ${brokersText(awaited)} wait until a replica can be created there, unless ${OPTIONS.destinations} names only other brokers. ${destinationObstacles(view, awaited)}`,
    unfinished.length > 0 &&
      `Replicas remain on ${brokersText(unfinished)}, because their partitions are blocked or outside the scope.`,
    layout.skippedCount > 0 &&
      "The skipped partitions have fewer replicas than min.insync.replicas, so a move would make them refuse producers with acks=all, and hide new messages from consumers. To include them, lower or delete their topic's own value, or bring its other partitions back in sync.",
    needsHold && HOLD_WARNING,
    reassigningPartitions > 0 &&
      `The plan counts ${counted(reassigningPartitions, "running reassignment")} as finished.`,
    isRebalance &&
      offlinePartitions > 0 &&
      `The plan cannot move ${counted(offlinePartitions, "offline partition")}. See ${COMMANDS.listOfflinePartitions}.`,
    isRebalance &&
      totals.some((total) => total > least + 1) &&
      "The counts stay uneven, because the spread over racks comes first, or because some replicas cannot move or are outside the scope.",
    !isRebalance &&
      rackViolations > 0 &&
      `The cluster has ${counted(rackViolations, "rack violation")} after this plan. Run a rebalance afterwards, when all brokers are active.`,
    isRebalance &&
      rackViolations > 0 &&
      `The cluster keeps ${counted(rackViolations, "rack violation")}, because the plan cannot change those partitions or use the brokers that they need.`,
    tieredTopics > 0 &&
      `The plan copies replicas of ${counted(tieredTopics, "topic")} with tiered storage. Brokers with follower.fetch.last.tiered.offset.enable=true copy less (KIP-1023).`,
  ].filter((warning) => warning !== false);
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
