/**
 * Keeps a copy from raising a partition's minimum ISR, whoever has asked for the copy.
 *
 * Brokers cap min.insync.replicas at the number of replicas, but count those that are still being
 * copied. With a cluster-wide value of 2, a partition with one replica would thus refuse acks=all
 * until its copy ends. So we hold the topic's value at the partition's original number of replicas.
 *
 * The hold is a function of the topic's current state, and has no memory of who caused it.
 * Decisions that start a copy include it in their batch, and `MinIsrHolds` follows all other
 * changes.
 */

import { complete, isPause, type Steps, withoutPauses } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { inheritedTopicConfig } from "../configs/effective-config.ts";
import { heldMinIsr, heldText, ownTopicConfigs } from "../configs/held-value.ts";
import { MIN_INSYNC_REPLICAS } from "../features/cluster-min-isr.ts";
import {
  ConfigResource,
  type MetadataView,
  NO_LEADER,
  type PartitionState,
} from "../model/metadata-view.ts";
import { leftIsrEpoch } from "../model/survivors.ts";
import { chosenMinIsr, parseMinIsr } from "./min-isr.ts";
import { partitionAfter } from "./partition-after.ts";
import type { PartitionChange } from "./partition-change.ts";
import { onlyOfTopic } from "./partition-steps.ts";

/** Partitions of one topic as a batch leaves them, by index. */
type Changed = ReadonlyMap<number, PartitionState>;

const UNCHANGED: Changed = new Map();

interface Needs {
  readonly hasCopies: boolean;
  /**
   * The fewest original replicas of a partition that is being copied; Infinity if there is none.
   */
  readonly fewestReplicas: number;
  /** Whether a hold would weaken a partition that is waiting for its replicas. */
  readonly hasShortPartition: boolean;
}

/** The records for the holds, which must precede `changes` in the same batch. */
export function* decideHolds(
  view: MetadataView,
  changes: Iterable<PartitionChange>,
  endedTopicIds: Iterable<Uuid> = [],
): Steps<NewRecord[]> {
  const byTopic = new Map<Uuid, Map<number, PartitionState>>();
  for (const topicId of endedTopicIds) byTopic.set(topicId, new Map());
  for (const { data } of changes) {
    const { topicId = "", partitionId = -1 } = data;
    const changed = byTopic.get(topicId) ?? new Map<number, PartitionState>();
    const before = changed.get(partitionId) ?? view.partition(topicId, partitionId);
    if (before !== null)
      byTopic.set(topicId, changed.set(partitionId, partitionAfter(before, data)));
    yield;
  }
  const records: NewRecord[] = [];
  const minIsr = inheritedMinIsr(view);
  for (const [topicId, changed] of byTopic) {
    yield;
    const name = view.topicById(topicId)?.name ?? "";
    // Most copies are of replicated partitions, and need no look at the rest of their topic.
    const mayNeedHold = [...changed.values()].some((one) => originalCount(one, false) < minIsr);
    if (mayNeedHold || heldMinIsr(view, name) !== null)
      records.push(...(yield* decideHold(view, topicId, changed)).records);
  }
  return records;
}

/**
 * The record that takes, changes or ends the hold of a topic, if one is due.
 *
 * Unlike a client's change of this config, it comes without a ClearElrRecord, which would leave the
 * topic's offline partitions without an eligible leader. None is needed: the value falls only while
 * no partition with a leader has an ELR, and an ELR stays valid when the value rises.
 */
export function* decideHold(
  view: MetadataView,
  topicId: Uuid,
  changed = UNCHANGED,
  { mayHold } = { mayHold: true },
): Steps<{ readonly records: readonly NewRecord[]; readonly hasCopies: boolean }> {
  const name = view.topicById(topicId)?.name;
  if (name === undefined) return { records: [], hasCopies: false };
  const { hasCopies, fewestReplicas, hasShortPartition } = yield* findingNeeds(
    view,
    topicId,
    changed,
  );
  const isNeeded = needsHold(view, name, fewestReplicas);
  const wanted = isNeeded && mayHold && !hasShortPartition ? fewestReplicas : null;
  return {
    records: wanted === heldMinIsr(view, name) ? [] : [holdRecord(name, wanted)],
    hasCopies,
  };
}

/** Whether the copy of a partition with this many replicas calls for a hold of its topic. */
export function needsHold(view: MetadataView, topic: string, replicaCount: number): boolean {
  return (
    replicaCount < inheritedMinIsr(view) && !ownTopicConfigs(view, topic).has(MIN_INSYNC_REPLICAS)
  );
}

/** Predicts what a copy would do to producers. Caches the last topic, for a pass topic by topic. */
export class CopyOutages {
  readonly #view: MetadataView;
  #last: { readonly topicId: Uuid; readonly minIsr: number; canHold?: boolean } | null = null;

  constructor(view: MetadataView) {
    this.#view = view;
  }

  /** Whether a partition with this many replicas would refuse acks=all during a copy. */
  isStoppedByCopy(topicId: Uuid, replicaCount: number): boolean {
    const view = this.#view;
    if (this.#last?.topicId !== topicId)
      this.#last = { topicId, minIsr: chosenMinIsr(view, topicId) };
    if (replicaCount >= this.#last.minIsr) return false;
    this.#last.canHold ??=
      needsHold(view, view.topicById(topicId)?.name ?? "", replicaCount) &&
      !complete(findingNeeds(view, topicId, UNCHANGED)).hasShortPartition;
    return !this.#last.canHold;
  }
}

/** The names of all held topics. This has no pauses, so it is only for commands. */
export function heldTopics(view: MetadataView): string[] {
  return [...withoutPauses(view.searchHeldTopics())].map(({ name }) => name);
}

/** The record that holds a topic at `minIsr`, or ends its hold if that is null. */
export function holdRecord(topic: string, minIsr: number | null): NewRecord {
  const value = minIsr === null ? null : heldText(minIsr);
  const resource = { resourceType: ConfigResource.TOPIC, resourceName: topic };
  return { type: "config", version: 0, data: { ...resource, name: MIN_INSYNC_REPLICAS, value } };
}

/**
 * The number of replicas without those that are being copied.
 *
 * When a reassignment replaces another, Kafka no longer lists the first one's unfinished copies as
 * adding. We recognize them by their history. That is unknown after an import, so it may only
 * continue a hold, and never begin one.
 */
export function originalCount(partition: PartitionState, isTopicHeld: boolean): number {
  const { replicas, addingReplicas, isr } = partition;
  const mayHaveUnlisted = isTopicHeld && addingReplicas.length > 0;
  const isCopy = (id: number) =>
    addingReplicas.includes(id) ||
    (mayHaveUnlisted && !isr.includes(id) && leftIsrEpoch(partition, id) === 0);
  return Math.max(replicas.filter((id) => !isCopy(id)).length, 1);
}

function* findingNeeds(view: MetadataView, topicId: Uuid, changed: Changed): Steps<Needs> {
  const minIsr = inheritedMinIsr(view);
  const isTopicHeld = heldMinIsr(view, view.topicById(topicId)?.name ?? "") !== null;
  const needs = { hasCopies: false, fewestReplicas: Infinity, hasShortPartition: false };
  const examine = (partition: PartitionState): void => {
    const { leader, replicas, addingReplicas, isr, elr } = partition;
    const count = originalCount(partition, isTopicHeld);
    if (addingReplicas.length > 0) {
      needs.hasCopies = true;
      needs.fewestReplicas = Math.min(needs.fewestReplicas, count);
    }
    // Kafka has one value for the whole topic. Under a hold, this partition's leader would
    // acknowledge messages that too few brokers have, and its ELR would no longer be complete.
    const isShort = isr.length < Math.min(minIsr, count) || elr.some((id) => replicas.includes(id));
    needs.hasShortPartition ||= isShort && leader !== NO_LEADER;
  };
  for (const partition of changed.values()) {
    examine(partition);
    yield;
  }
  for (const mark of ["reassigning", "under-replicated"] as const) {
    const found = view.searchMarked(mark, { topicId, partitionIndex: 0 });
    for (const at of onlyOfTopic(topicId, found)) {
      if (!isPause(at) && !changed.has(at.partitionIndex)) examine(at.partition);
      yield;
    }
  }
  return needs;
}

function inheritedMinIsr(view: MetadataView): number {
  return parseMinIsr(inheritedTopicConfig(view, MIN_INSYNC_REPLICAS));
}
