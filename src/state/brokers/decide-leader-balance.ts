/**
 * Periodic leader elections of the active controller, in steps that respect the work budget of an
 * event. Indexes lead to the candidates, so partitions that wait for a dead broker cost nothing.
 */

import { Refusal } from "../../base/refusal.ts";
import type { WorkBudget } from "../../base/work-budget.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { UNCLEAN_ELECTION_CONFIG } from "../configs/config-records.ts";
import { effectiveTopicConfig } from "../configs/effective-config.ts";
import {
  FIRST_PARTITION,
  isInMaintenance,
  type MetadataView,
  type PartitionAt,
  type PartitionPosition,
  type PauseAtPartition,
} from "../model/metadata-view.ts";
import { Elections } from "../partitions/decide-elect-leaders.ts";
import { isActive } from "../partitions/leader-election.ts";
import { onlyOfTopic, partitionStep } from "../partitions/partition-steps.ts";
import { isTrue, TopicRuleCache } from "../partitions/topic-rules.ts";

/** The most elections in one step, as in Kafka. */
const MAX_ELECTIONS = 1000;
/** The group of all leaderless partitions. No topic has this name. */
const ALL_TOPICS = "";

/**
 * Where a pass continues: at a partition within a group of candidates, which is a broker id or a
 * topic name.
 */
export interface BalanceCursor<G> {
  readonly group: G;
  readonly from: PartitionPosition;
}

export interface BalanceLimits<G> {
  /** Null at the start of a pass. */
  readonly cursor: BalanceCursor<G> | null;
  readonly budget: WorkBudget;
  readonly maxElections?: number;
}

export interface BalanceStep<G> {
  readonly records: readonly NewRecord[];
  /** Null when the pass is complete. */
  readonly next: BalanceCursor<G> | null;
}

interface Candidates<G> {
  /** The groups to search, in order, starting with the cursor's group. */
  readonly groups: Iterable<G>;
  search(group: G, from: PartitionPosition): Iterable<PartitionAt | PauseAtPartition>;
  elect(at: PartitionAt): NewRecord | Refusal | null;
}

/**
 * Elects the preferred leader where it is in sync, active and not in maintenance. Partitions
 * without a leader get any eligible one. `brokerIds` restricts the pass to the partitions that
 * these brokers can get.
 */
export function balanceLeaders(
  view: MetadataView,
  limits: BalanceLimits<number> & { readonly brokerIds?: readonly number[] },
): BalanceStep<number> {
  const elections = new Elections(view, "preferred");
  const brokerIds = activeBrokerIds(view).filter(
    (id) => !isInMaintenance(view.broker(id)) && (limits.brokerIds?.includes(id) ?? true),
  );
  return electionStep(limits, {
    groups: brokerIds.filter((id) => id >= (limits.cursor?.group ?? 0)),
    search: (brokerId, from) => view.searchMarked(`electable-${brokerId}`, from),
    elect: (at) => elections.elect(at),
  });
}

/**
 * Elects any active replica for leaderless partitions of topics with
 * unclean.leader.election.enable.
 */
export function electUncleanLeaders(
  view: MetadataView,
  limits: BalanceLimits<string>,
): BalanceStep<string> {
  if (activeBrokerIds(view).length === 0) return { records: [], next: null };
  const rules = new TopicRuleCache(view);
  const elections = new Elections(view, "unclean");
  const isDefault = isTrue(effectiveTopicConfig(view, ALL_TOPICS, UNCLEAN_ELECTION_CONFIG));
  return electionStep(limits, {
    groups: isDefault ? [ALL_TOPICS] : view.uncleanTopics(limits.cursor?.group ?? ""),
    search(name, from) {
      if (name === ALL_TOPICS) return view.searchMarked("leaderless", from);
      const topicId = view.topicByName(name)?.topicId;
      if (topicId === undefined) return [];
      const first = from.topicId === topicId ? from : { topicId, partitionIndex: 0 };
      return onlyOfTopic(topicId, view.searchMarked("leaderless", first));
    },
    elect: (at) => (rules.rulesOf(at.topicId).uncleanElection ? elections.elect(at) : null),
  });
}

function activeBrokerIds(view: MetadataView): number[] {
  return view.brokers().flatMap(({ brokerId }) => (isActive(view, brokerId) ? brokerId : []));
}

/**
 * Runs the next elections. A partition can be in several groups, so a step ends after the first
 * group that produces records. Otherwise it could elect a leader for the same partition twice.
 */
function electionStep<G>(
  { cursor, budget, maxElections = MAX_ELECTIONS }: BalanceLimits<G>,
  { groups, search, elect }: Candidates<G>,
): BalanceStep<G> {
  let records: readonly NewRecord[] | null = null;
  for (const group of groups) {
    const from = cursor?.group === group ? cursor.from : FIRST_PARTITION;
    if (records !== null && (records.length > 0 || budget.isSpent)) {
      return { records, next: { group, from } };
    }
    const step = partitionStep(search(group, from), { budget, maxRecords: maxElections }, (at) => {
      const elected = elect(at);
      return elected instanceof Refusal ? null : elected;
    });
    records = step.records;
    if (step.next !== null) return { records, next: { group, from: step.next } };
  }
  return { records: records ?? [], next: null };
}
