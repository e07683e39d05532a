/**
 * Compares the ISRs of partitions with min.insync.replicas, below which brokers refuse producers
 * with acks=all.
 */

import { isPause, PAUSE } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import { effectiveTopicConfig, inheritedTopicConfig } from "../configs/effective-config.ts";
import { ownTopicConfigs } from "../configs/held-value.ts";
import { MIN_INSYNC_REPLICAS } from "../features/cluster-min-isr.ts";
import {
  FIRST_PARTITION,
  type MetadataView,
  NO_LEADER,
  type PartitionAt,
  type PartitionPosition,
  type PauseAtPartition,
} from "../model/metadata-view.ts";
import { isUnderReplicated } from "../model/partition-mark.ts";
import { isBefore } from "./partition-steps.ts";

/** Neither applies to an offline partition, or to one whose replicas are all in sync. */
export type MinIsrState = "at-min-isr" | "under-min-isr";

export type MinIsrCounts = Record<MinIsrState, number>;

/** The topic's min.insync.replicas, before brokers cap it at the number of replicas. */
export function configuredMinIsr(view: MetadataView, topicId: Uuid): number {
  const name = view.topicById(topicId)?.name ?? "";
  return parseMinIsr(effectiveTopicConfig(view, name, MIN_INSYNC_REPLICAS));
}

/** The value that users have chosen for the topic, which applies again after a hold. */
export function chosenMinIsr(view: MetadataView, topicId: Uuid): number {
  const own = ownTopicConfigs(view, view.topicById(topicId)?.name ?? "").get(MIN_INSYNC_REPLICAS);
  return parseMinIsr(own ?? inheritedTopicConfig(view, MIN_INSYNC_REPLICAS));
}

export function parseMinIsr(text: string): number {
  const value = Number(text);
  // The value may come from a broker config, which is not validated when it is set.
  return Number.isInteger(value) ? Math.max(value, 1) : 1;
}

/** Caches the config of the last topic, for a pass over partitions topic by topic. */
export class MinIsr {
  readonly #view: MetadataView;
  #last: { readonly topicId: Uuid; readonly configured: number } | null = null;

  constructor(view: MetadataView) {
    this.#view = view;
  }

  /**
   * The value that the leader applies: the config, but at most the number of replicas, including
   * those that are being added.
   */
  of({ topicId, partition }: Pick<PartitionAt, "topicId" | "partition">): number {
    return Math.min(this.configured(topicId), partition.replicas.length);
  }

  configured(topicId: Uuid): number {
    if (this.#last?.topicId !== topicId)
      this.#last = { topicId, configured: configuredMinIsr(this.#view, topicId) };
    return this.#last.configured;
  }

  stateOf(at: Pick<PartitionAt, "topicId" | "partition">): MinIsrState | null {
    const { leader, isr, replicas } = at.partition;
    if (leader === NO_LEADER || isr.length >= replicas.length) return null;
    const minimum = this.of(at);
    if (isr.length < minimum) return "under-min-isr";
    return isr.length === minimum && isUnderReplicated(at.partition) ? "at-min-isr" : null;
  }
}

/**
 * Finds the partitions that may be at or under their minimum ISR, in the same order as
 * `searchMarked`. There is no index for that, because one config change would have to rewrite it.
 * We merge the under-replicated partitions with those being reassigned, where a new replica can
 * raise the minimum.
 */
export function* searchIncompleteIsrs(
  view: MetadataView,
  from = FIRST_PARTITION,
): Iterable<PartitionAt | PauseAtPartition> {
  const moving = view.searchMarked("reassigning", from)[Symbol.iterator]();
  let next = moving.next();
  function* movingBefore(end: PartitionPosition | null) {
    for (; next.done !== true; next = moving.next()) {
      const at = next.value;
      if (isPause(at)) yield at;
      else if (end !== null && !isBefore(at, end)) return;
      // The other search finds this partition.
      else if (isUnderReplicated(at.partition))
        yield { ...PAUSE, topicId: at.topicId, partitionIndex: at.partitionIndex };
      else yield at;
    }
  }
  for (const at of view.searchMarked("under-replicated", from)) {
    if (!isPause(at) && next.done !== true) yield* movingBefore(at);
    yield at;
  }
  yield* movingBefore(null);
}
