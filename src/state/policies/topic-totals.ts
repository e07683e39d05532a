/**
 * The numbers of topics and partitions that policies with a total select, in the memory of the
 * active controller. The first request that needs a total counts it, and later requests only read
 * the topics that the previous one has changed.
 */

import { SeededMap } from "../../base/seeded-keys.ts";
import { isPause, type Steps } from "../../base/steps.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { ALL_NAMES } from "../model/topic-name.ts";
import type { TopicPolicy } from "../model/topic-policy.ts";
import { isTotal } from "./bounds.ts";
import { isInternal, type Selection, selectedTopics, selects } from "./policy-set.ts";

export interface Total {
  topics: number;
  partitions: number;
}

interface Count extends Total {
  readonly selection: Selection;
  /**
   * The count covers the names up to this one. If a request reaches its limit of work, the next one
   * continues here.
   */
  lastName: string;
}

export function hasTotal({ bounds }: TopicPolicy): boolean {
  return bounds.some(isTotal);
}

export class TopicTotals {
  readonly #counts = new Map<string, Count>();
  /**
   * The numbers of partitions with which topics are counted since a decision, whose records may not
   * have been appended.
   */
  readonly #assumed = new SeededMap<string, number>();
  #policies: readonly TopicPolicy[] = [];

  /** To be called before each decision that is given these totals. */
  *settling(view: MetadataView, policies: readonly TopicPolicy[]): Steps<void> {
    if (policies !== this.#policies) {
      this.#policies = policies;
      const needed = new Set(policies.filter(hasTotal).map(keyOf));
      for (const key of this.#counts.keys()) if (!needed.has(key)) this.#counts.delete(key);
    }
    for (const [name, assumed] of [...this.#assumed]) {
      this.#adjust(name, assumed, view.topicByName(name)?.partitionCount ?? 0);
      this.#assumed.delete(name);
      yield;
    }
  }

  /**
   * The totals of a policy must be counted before `assume` is called for one of its topics in the
   * same decision.
   */
  *counting(view: MetadataView, selection: Selection): Steps<Readonly<Total>> {
    const key = keyOf(selection);
    const count = this.#counts.get(key) ?? { selection, topics: 0, partitions: 0, lastName: "" };
    if (count.lastName === ALL_NAMES.end) return count;
    this.#counts.set(key, count);
    for (const topic of selectedTopics(view, selection, count.lastName)) {
      if (!isPause(topic) && !isInternal(topic.name)) {
        count.topics += 1;
        count.partitions += topic.partitionCount;
        count.lastName = topic.name;
      }
      yield;
    }
    count.lastName = ALL_NAMES.end;
    return count;
  }

  /** Counts a change of the number of partitions, which is 0 for a topic that does not exist. */
  assume(name: string, before: number, after: number): void {
    if (this.#counts.size === 0 || isInternal(name)) return;
    this.#adjust(name, before, after);
    this.#assumed.set(name, after);
  }

  #adjust(name: string, before: number, after: number): void {
    for (const count of before === after ? [] : this.#counts.values()) {
      if (name > count.lastName || !selects(count.selection, name)) continue;
      count.topics += Math.sign(after) - Math.sign(before);
      count.partitions += after - before;
    }
  }
}

function keyOf({ patternType, pattern }: Selection): string {
  return `${patternType}/${pattern}`;
}
