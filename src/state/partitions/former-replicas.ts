/**
 * Takes former replicas out of the eligible leader replicas (ELR). Apache's controllers leave a
 * broker there after a reassignment has deleted its log, and their log may now be ours. Such an ELR
 * keeps the last known leader from being elected.
 */

import type { WorkBudget } from "../../base/work-budget.ts";
import type { MetadataView, PartitionPosition } from "../model/metadata-view.ts";
import { hasFormerReplica } from "../model/partition-mark.ts";
import { partitionChange } from "./partition-change.ts";
import { type PartitionStep, partitionStep } from "./partition-steps.ts";
import { TopicRuleCache } from "./topic-rules.ts";

export function formerReplicasStep(
  view: MetadataView,
  from: PartitionPosition,
  budget: WorkBudget,
): PartitionStep {
  const rules = new TopicRuleCache(view);
  return partitionStep(view.searchMarked("elr", from), { budget }, (at) => {
    const { topicId, partitionIndex, partition } = at;
    if (!hasFormerReplica(partition)) return null;
    // Unclean elections have their own task, which waits for brokers to return.
    const changeRules = { ...rules.changeRules(topicId, partition), mode: "online" } as const;
    return partitionChange(partition, { topicId, partitionIndex }, changeRules);
  });
}
