/**
 * Turns the result of the search into a `Plan`, by comparing the replicas before and after. It also
 * counts the copies, and computes a lower bound for the copies that any equally even plan needs.
 */

import type { Steps } from "../../base/steps.ts";
import { effectiveTopicConfig } from "../configs/effective-config.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { needsHold } from "../partitions/min-isr-hold.ts";
import { isTrue } from "../partitions/topic-rules.ts";
import { Column } from "./column.ts";
import { Counts, type TopicRange } from "./distribution.ts";
import { Cost, type Effort } from "./effort.ts";
import { idsOf, type Layout } from "./layout.ts";
import type { BrokerCounts, Plan } from "./plan.ts";
import { type Findings, planWarnings } from "./plan-warnings.ts";
import type { ReplicaTable } from "./replica-table.ts";

interface Summary extends Findings {
  /** The partitions that change. */
  readonly moved: Column;
  copies: number;
  /** The sum of the lower bounds of the topics. */
  lowerBound: number;
}

export function* summarize(
  view: MetadataView,
  layout: Layout,
  effort: Effort,
): Steps<Omit<Plan, "risks">> {
  const { table, brokerIds, replicas } = layout;
  const summary: Summary = {
    moved: new Column(Uint32Array),
    copies: 0,
    lowerBound: 0,
    rackViolations: layout.rackViolations,
    tieredTopics: 0,
    needsHold: false,
  };
  for (const topic of table.topics()) yield* addTopic(summary, view, layout, topic, effort);
  const { moved, copies } = summary;
  const lowerBound = Math.max(summary.lowerBound, growth(replicas.before, replicas.after));
  return {
    moveCount: moved.length,
    moveAt: moveDecoder(table, brokerIds, moved),
    brokers: brokerCounts(view, layout),
    destinationIds: idsOf(layout.destinations, brokerIds),
    copies,
    // Only a rebalance has a choice. Other goals copy exactly the replicas that they must.
    copiesLowerBound: layout.rules.goal.kind === "rebalance" ? lowerBound : copies,
    rackViolationsBefore: layout.rackViolations,
    rackViolationsAfter: summary.rackViolations,
    blockedCount: layout.blockedCount,
    blocked: layout.blocked,
    skippedCount: layout.skippedCount,
    skipped: layout.skipped,
    warnings: planWarnings(view, layout, summary),
    memoryBytes: table.bytes + moved.bytes,
  };
}

function* addTopic(
  summary: Summary,
  view: MetadataView,
  layout: Layout,
  { start, end }: TopicRange,
  effort: Effort,
): Steps<void> {
  const { table, brokerIds, racks, rackRule } = layout;
  const counts = { before: new Counts(), after: new Counts() };
  let rackRepairs = 0;
  /** Of the partitions that get a new replica. */
  let fewestReplicas = Number.POSITIVE_INFINITY;
  for (let partition = start; partition < end; partition++) {
    const before = table.before(partition);
    const after = table.after(partition);
    counts.before.addAll(before, 1);
    counts.after.addAll(after, 1);
    effort.add(2 * after.length * Cost.REPLICA);
    if (effort.isPauseDue) yield* effort.pause();
    const copies = after.filter((broker) => !before.includes(broker)).length;
    const hasSameReplicas = copies === 0 && after.length === before.length;
    if (hasSameReplicas && table.leaders.get(partition) === before[0]) continue;

    summary.moved.push(partition);
    summary.copies += copies;
    if (copies > 0) fewestReplicas = Math.min(fewestReplicas, before.length);
    if (rackRule.isViolation(idsOf(after, brokerIds))) summary.rackViolations += 1;
    if (rackRule.isViolation(idsOf(before, brokerIds))) {
      summary.rackViolations -= 1;
      rackRepairs += growth(countByRack(before, racks), countByRack(after, racks));
    }
    effort.add(4 * after.length * Cost.REPLICA);
  }
  effort.add(4 * brokerIds.length * Cost.BROKER);
  if (!Number.isFinite(fewestReplicas)) return;

  summary.lowerBound += Math.max(rackRepairs, growth(counts.before, counts.after));
  const name = view.topicById(table.identify(start).topicId)?.name ?? "";
  if (isTrue(effectiveTopicConfig(view, name, "remote.storage.enable"))) summary.tieredTopics += 1;
  summary.needsHold ||= needsHold(view, name, fewestReplicas);
  yield;
}

/**
 * The fewest additions that turn the counts `before` into the counts `after`, in any order. We pair
 * the largest with the largest, and so on.
 */
function growth(before: Counts, after: Counts): number {
  const former = before.descending();
  return after
    .descending()
    .reduce((sum, count, i) => sum + Math.max(count - (former[i] ?? 0), 0), 0);
}

function countByRack(brokers: readonly number[], racks: readonly number[]): Counts {
  const counts = new Counts();
  for (const broker of brokers) counts.add(racks[broker] ?? 0, 1);
  return counts;
}

/**
 * Builds `Plan.moveAt`. It is a separate function so that the closure does not keep the view alive.
 */
function moveDecoder(
  table: ReplicaTable,
  brokerIds: readonly number[],
  moved: Column,
): Plan["moveAt"] {
  return (index) => {
    const partition = moved.get(index);
    const before = table.before(partition);
    const after = table.after(partition);
    const kept = before.filter((broker) => after.includes(broker));
    const ordered = new Set([table.leaders.get(partition), ...kept, ...after]);
    return {
      ...table.identify(partition),
      from: idsOf(before, brokerIds),
      to: idsOf([...ordered], brokerIds),
    };
  };
}

function brokerCounts(
  view: MetadataView,
  { brokerIds, receivers, replicas, leaders }: Layout,
): BrokerCounts[] {
  const receiving = new Set(receivers);
  return brokerIds
    .map((brokerId, broker) => ({
      brokerId,
      rack: view.broker(brokerId)?.rack ?? null,
      canReceive: receiving.has(broker),
      replicasBefore: replicas.before.of(broker),
      replicasAfter: replicas.after.of(broker),
      leadersBefore: leaders.before.of(broker),
      leadersAfter: leaders.after.of(broker),
    }))
    .sort((a, b) => a.brokerId - b.brokerId);
}
