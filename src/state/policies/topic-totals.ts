/**
 * Counts the topics and partitions under each policy that caps their total. The counts are in the
 * active controller's memory, and the first request that needs one has to scan the topics.
 *
 * After that, decisions report their changes with `assume`. A decision's records may never be
 * appended, so `settling` checks those topics against the state before the next decision.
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
  /** The last topic counted so far. An interrupted count continues from here. */
  lastName: string;
}

export function hasTotal({ bounds }: TopicPolicy): boolean {
  return bounds.some(isTotal);
}

export class TopicTotals {
  readonly #counts = new Map<string, Count>();
  /** The partition counts that `assume` has recorded, and `settling` has yet to confirm. */
  readonly #assumed = new SeededMap<string, number>();
  #policies: readonly TopicPolicy[] = [];

  /**
   * Corrects the previous decision's assumptions. Call it before each decision that uses the
   * totals.
   */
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
   * Returns a policy's totals, counting them first if necessary. A decision must call this before
   * it calls `assume` for one of the policy's topics.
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

  /** Records a change to a topic's partition count. Use 0 for a topic that does not exist. */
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
