/**
 * Compares the ISRs of partitions with min.insync.replicas, below which brokers refuse producers
 * with acks=all.
 */

import { isPause, PAUSE } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import { effectiveTopicConfig } from "../configs/effective-config.ts";
import {
  ConfigResource,
  FIRST_PARTITION,
  type MetadataView,
  NO_LEADER,
  type PartitionAt,
  type PartitionPosition,
  type PauseAtPartition,
} from "../model/metadata-view.ts";
import { isUnderReplicated } from "../model/partition-mark.ts";
import { isBefore } from "./partition-steps.ts";

export const MIN_ISR_CONFIG = "min.insync.replicas";

/** Neither applies to an offline partition, or to one whose replicas are all in sync. */
export type MinIsrState = "at-min-isr" | "under-min-isr";

export type MinIsrCounts = Record<MinIsrState, number>;

/** The topic's min.insync.replicas, before brokers cap it at the number of replicas. */
export function configuredMinIsr(view: MetadataView, topicId: Uuid): number {
  const name = view.topicById(topicId)?.name ?? "";
  return parseMinIsr(effectiveTopicConfig(view, name, MIN_ISR_CONFIG));
}

export function parseMinIsr(text: string): number {
  const value = Number(text);
  // The value may come from a broker config, which is not validated when it is set.
  return Number.isInteger(value) ? Math.max(value, 1) : 1;
}

/** Whether an operation may hold the topic's value at 1, as `held-min-isr.ts` explains. */
export function canHoldMinIsr(view: MetadataView, topicId: Uuid): boolean {
  const name = view.topicById(topicId)?.name ?? "";
  if (view.configs(ConfigResource.TOPIC, name).has(MIN_ISR_CONFIG)) return false;
  // An ELR is only complete as long as the value does not fall.
  for (const at of view.searchMarked("elr", { topicId, partitionIndex: 0 })) {
    if (at.topicId !== topicId) break;
    if (!isPause(at)) return false;
  }
  // A replicated partition could otherwise acknowledge messages that only one broker has.
  for (const { partition } of view.partitions(topicId))
    if (partition.replicas.length - partition.addingReplicas.length > 1) return false;
  return true;
}

/** Caches the config of the last topic, for a pass over partitions topic by topic. */
export class MinIsr {
  readonly #view: MetadataView;
  #last: { readonly topicId: Uuid; readonly configured: number; canHold?: boolean } | null = null;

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
    return this.#topic(topicId).configured;
  }

  /**
   * Whether a partition with this many replicas would refuse acks=all while an operation copies it.
   * The new replica counts towards the cap at once, and so can raise the minimum above the ISR.
   */
  isStoppedByCopy(topicId: Uuid, replicaCount: number): boolean {
    const topic = this.#topic(topicId);
    if (replicaCount >= topic.configured) return false;
    if (replicaCount > 1) return true;
    topic.canHold ??= canHoldMinIsr(this.#view, topicId);
    return !topic.canHold;
  }

  #topic(topicId: Uuid) {
    if (this.#last?.topicId !== topicId)
      this.#last = { topicId, configured: configuredMinIsr(this.#view, topicId) };
    return this.#last;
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
