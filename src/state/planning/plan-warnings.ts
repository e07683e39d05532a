/** What an operator should know before executing a plan. The sentences name no topics, which the reader may not be allowed to see. */

import { SeededSet } from "../../base/seeded-keys.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { idsOf, type Layout } from "./layout.ts";
import type { Goal } from "./plan.ts";

export interface Findings {
  /** Partitions that violate the rack rule after the plan. */
  rackViolations: number;
  /** Topics with copies that have fewer replicas than their min.insync.replicas. */
  topicsBelowMinIsr: number;
  /** Topics with copies that use tiered storage. */
  tieredTopics: number;
}

export function planWarnings(
  view: MetadataView,
  goal: Goal,
  layout: Layout,
  findings: Findings,
): string[] {
  const { rackViolations, topicsBelowMinIsr, tieredTopics } = findings;
  const { reassigningPartitions, offlinePartitions } = view.markedCounts();
  const isRebalance = goal.kind === "rebalance";
  const leaving = new SeededSet(goal.kind === "decommission" ? goal.brokerIds : []);
  const unavailable = layout.brokerIds.filter(
    (id, broker) => !layout.isDestination(broker) && !leaving.has(id),
  );
  const destinationIds = idsOf(layout.destinations, layout.brokerIds);
  const withoutRack = destinationIds.filter((id) => view.broker(id)?.rack === null);
  const totals = layout.destinations.map((broker) => layout.replicas.after.of(broker));
  const least = totals.reduce((a, b) => Math.min(a, b), Infinity);
  return [
    "The plan balances counts. It does not know the sizes of partitions or the free space of brokers.",
    unavailable.length > 0 &&
      `No replica moves to or from ${brokers(unavailable)} (not running, cordoned, in maintenance, decommissioned or with a failed log directory).`,
    withoutRack.length > 0 &&
      withoutRack.length < destinationIds.length &&
      `broker.rack is not set on ${brokers(withoutRack)}. The plan treats all brokers without a rack as one further rack.`,
    reassigningPartitions > 0 &&
      `The plan counts ${counted(reassigningPartitions, "running reassignment")} as finished.`,
    isRebalance &&
      offlinePartitions > 0 &&
      `The plan cannot move ${counted(offlinePartitions, "offline partition")}.`,
    isRebalance &&
      totals.some((total) => total > least + 1) &&
      "The counts stay uneven, because the spread over racks comes first or because some replicas cannot move.",
    !isRebalance &&
      rackViolations > 0 &&
      `The cluster keeps ${counted(rackViolations, "rack violation")} among replicas that this plan does not move. Run a rebalance afterwards.`,
    topicsBelowMinIsr > 0 &&
      `The plan adds replicas to ${counted(topicsBelowMinIsr, "topic")} with fewer replicas than min.insync.replicas. Such a partition refuses writes with acks=all until the new replica is in sync. To avoid that, lower the config first.`,
    tieredTopics > 0 &&
      `The plan copies replicas of ${counted(tieredTopics, "topic")} with tiered storage. Brokers with follower.fetch.last.tiered.offset.enable=true copy less (KIP-1023).`,
  ].filter((warning) => warning !== false);
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

function brokers(ids: readonly number[]): string {
  return `${ids.length === 1 ? "broker" : "brokers"} ${ids.join(", ")}`;
}
