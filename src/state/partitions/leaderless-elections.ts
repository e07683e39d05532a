/**
 * Elects leaders for leaderless partitions in steps, after a broker has become active or was
 * unregistered.
 */

import type { WorkBudget } from "../../base/work-budget.ts";
import type { MetadataView, PartitionPosition } from "../model/metadata-view.ts";
import { partitionChange } from "./partition-change.ts";
import { isBefore, type PartitionStep, partitionStep } from "./partition-steps.ts";
import { TopicRuleCache } from "./topic-rules.ts";

/** All leaderless partitions, or those that an emptied replica may keep offline. */
type LeaderlessMark = "leaderless" | "awaiting-survivor";

interface StepScope {
  readonly from: PartitionPosition;
  readonly budget: WorkBudget;
  readonly mark?: LeaderlessMark;
}

const NO_BROKER = -1;
const NOTHING: PartitionStep = { records: [], next: null };

/**
 * Elects leaders among all active brokers. `brokerId`, if not null, is about to be unfenced and
 * counts as active. Without active brokers there is nothing to elect, so no partition is read.
 */
export function leaderlessStep(
  view: MetadataView,
  brokerId: number | null,
  { from, budget, mark = "leaderless" }: StepScope,
): PartitionStep {
  if (brokerId === null && view.brokers().every(({ fenced }) => fenced)) return NOTHING;
  const rules = new TopicRuleCache(view);
  const assumedActive = brokerId ?? NO_BROKER;
  return partitionStep(view.searchMarked(mark, from), { budget }, (at) => {
    const { topicId, partitionIndex, partition } = at;
    const changeRules = rules.changeRules(topicId, partition, { assumedActive });
    return partitionChange(partition, { topicId, partitionIndex }, changeRules);
  });
}

/**
 * Tracks a pass over the leaderless partitions that takes several events. Whenever another broker
 * becomes active, all of them need another look. Starting over each time might never reach the last
 * ones, so the pass continues to the end and then wraps around.
 */
export class LeaderlessSearch {
  /** The ranges that are left to search, in order. A null `until` means to the end. */
  #ranges: { readonly from: PartitionPosition; readonly until: PartitionPosition | null }[] = [];
  readonly #mark: LeaderlessMark;

  constructor(mark: LeaderlessMark = "leaderless") {
    this.#mark = mark;
  }

  get isComplete(): boolean {
    return this.#ranges.length === 0;
  }

  /**
   * Schedules another look at the partitions from `from` on. The caller has just handled the
   * earlier ones, or all of them if `from` is null.
   */
  restart(from: PartitionPosition | null): void {
    const [current] = this.#ranges;
    if (from === null) this.#ranges = [];
    else if (current === undefined || isBefore(current.from, from)) {
      this.#ranges = [{ from, until: null }];
    } else {
      this.#ranges = [
        { from: current.from, until: null },
        { from, until: current.from },
      ];
    }
  }

  /** Takes the next step; null when the search is complete. */
  step(view: MetadataView, budget: WorkBudget): PartitionStep | null {
    const current = this.#ranges.shift();
    if (current === undefined) return null;
    const step = leaderlessStep(view, null, { from: current.from, budget, mark: this.#mark });
    const { next } = step;
    const isInRange = next !== null && (current.until === null || isBefore(next, current.until));
    if (isInRange) this.#ranges.unshift({ from: next, until: current.until });
    return step;
  }
}
