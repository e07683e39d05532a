/**
 * The items of the image that each committed batch changes, for watchers. The changes do not depend on a filter or a caller,
 * so all watchers share them.
 */

import { BoundedCache } from "../../base/bounded-cache.ts";
import { SeededMap } from "../../base/seeded-keys.ts";
import { countSteps, type Steps } from "../../base/steps.ts";
import type { Batch } from "../../protocol/record-batch.ts";
import { ConfigResource, type MetadataView } from "../../state/model/metadata-view.ts";
import { MAX_PAGE_SIZE, SIZE_PER_STEP, textSize } from "../../state/model/text-size.ts";
import type { ImageItem, MetadataChange } from "../api/read-result.ts";
import { type BatchChanges, topicNameOf, type WatchedChange } from "../api/watch.ts";
import { isInTransactionAfter } from "../metadata/spanning-transactions.ts";
import type { LogReply } from "../reads/read-log.ts";
import { type Past, UnreadableOffsetError } from "./past.ts";
import { placesIn } from "./read-diff.ts";
import { changesOf, configSubject, topicSubject } from "./subjects.ts";

const READ_BYTES = 65_536;
/** About the JSON of an item without its texts. */
const ITEM_SIZE = 400;
/** A batch or a compared row counts this much towards the size of a page, also without a change. */
const EXAMINED_SIZE = 256;
/** The size of a broker id in a list. */
const ID_SIZE = 4;
/** Enough for a page of the largest size, which is read by all watchers in turn. */
const CACHED_SIZE = 2 * MAX_PAGE_SIZE;
const BYTES_PER_SIZE = 2;
const NO_BYTES = new Uint8Array(0);

/** Where a watcher continues. */
export interface ChangePosition {
  /** The base offset of a batch. */
  readonly offset: number;
  /** The `nextIndex` of the previous part of that batch; 0 for its start. */
  readonly index: number;
}

interface Part {
  readonly changes: BatchChanges;
  readonly size: number;
}

export class CommittedChanges {
  /** By base offset and index. A committed batch never changes. */
  readonly #parts = new BoundedCache<string, Part>(CACHED_SIZE, BYTES_PER_SIZE);
  /** Equal reads get the same object, which a call to the controller transfers once. */
  readonly #replies = new BoundedCache<string, LogReply>(CACHED_SIZE, BYTES_PER_SIZE);

  /**
   * The next batches up to the offset of `past`, limited in size. The reply is shared and must not be changed. Throws an
   * UnreadableOffsetError if the position is not retained.
   */
  *read(past: Past, from: ChangePosition, epoch: number): Steps<LogReply> {
    const key = JSON.stringify([from, past.offset, epoch]);
    const cached = this.#replies.get(key);
    if (cached !== undefined) return cached;
    const batches: BatchChanges[] = [];
    let size = EXAMINED_SIZE;
    let nextOffset = from.offset;
    for (const batch of batchesFrom(past, from)) {
      const part = yield* this.#part(past, batch, batches.length === 0 ? from.index : 0);
      batches.push(part.changes);
      size += part.size;
      if (part.changes.nextIndex !== null) break;
      nextOffset = batch.lastOffset + 1;
      if (size >= MAX_PAGE_SIZE) break;
    }
    const { logStartOffset } = past;
    const at = { nextOffset, logStartOffset, highWatermark: past.offset + 1, epoch };
    return this.#replies.set(
      key,
      { kind: "log", records: [], raw: NO_BYTES, batches, ...at },
      size,
    );
  }

  *#part(past: Past, batch: Batch, index: number): Steps<Part> {
    const key = `${batch.baseOffset} ${index}`;
    const cached = this.#parts.get(key);
    if (cached !== undefined) return cached;
    const part = yield* partOf(past, batch, index);
    // The state may have been pruned between the steps.
    past.requireState(batch.baseOffset - 1);
    return this.#parts.set(key, part, part.size);
  }
}

function batchesFrom(past: Past, { offset }: ChangePosition): Batch[] {
  // A new leader may not know yet what its predecessor has committed.
  if (offset > past.offset + 1) return [];
  past.requireState(offset - 1);
  if (offset < past.logStartOffset)
    throw new UnreadableOffsetError(`Offset ${offset} is no longer in the log.`);
  return past.batches(offset, READ_BYTES);
}

function* partOf(past: Past, batch: Batch, fromIndex: number): Steps<Part> {
  const { baseOffset, lastOffset, timestampMs } = batch;
  const views = { before: past.view(baseOffset - 1), after: past.view(lastOffset) };
  const placement = new Placement(views);
  const changes: WatchedChange[] = [];
  let size = EXAMINED_SIZE;
  let nextIndex: number | null = null;
  for (const place of placesIn(past, batch, fromIndex)) {
    yield;
    if (place === null || place.subject === null) continue;
    if (size >= MAX_PAGE_SIZE) {
      nextIndex = place.index;
      break;
    }
    size += EXAMINED_SIZE;
    for (const change of changesOf(place.subject, views, lastOffset)) {
      for (const watched of yield* placement.annotate(change)) {
        changes.push(watched);
        size += yield* measure(watched);
      }
    }
  }
  const isInTransaction = isInTransactionAfter(batch);
  return { changes: { lastOffset, timestampMs, changes, nextIndex, isInTransaction }, size };
}

function* measure({ item, brokers }: WatchedChange): Steps<number> {
  const size =
    textSize(item) + ID_SIZE * (brokers ? brokers.before.length + brokers.after.length : 0);
  yield* countSteps(1 + Math.floor(size / SIZE_PER_STEP));
  return ITEM_SIZE + size;
}

type Views = { readonly before: MetadataView; readonly after: MetadataView };
type Brokers = NonNullable<WatchedChange["brokers"]>;

/** Finds the brokers that have replicas of the topics which one batch changes. */
class Placement {
  readonly #views: Views;
  /** By name. `isRepeated`: the unchanged items of the topic are among the changes, if they have to be. */
  readonly #topics = new SeededMap<string, { readonly brokers: Brokers; isRepeated: boolean }>();

  constructor(views: Views) {
    this.#views = views;
  }

  /** The change with its brokers. A watcher of one broker also needs the unchanged items of a topic that reaches or leaves it. */
  *annotate({ before, after }: MetadataChange): Steps<WatchedChange[]> {
    const item = (after ?? before) as ImageItem;
    const effect = after === null ? "delete" : "put";
    const name = topicNameOf(item);
    if (name === null) return [{ item, effect }];
    if (item.kind !== "partition") {
      const { brokers } = yield* this.#topic(name);
      const existing = { before: before ? brokers.before : [], after: after ? brokers.after : [] };
      return [{ item, effect, brokers: existing }];
    }
    const brokers = { before: replicasOf(before), after: replicasOf(after) };
    const change: WatchedChange = { item, effect, brokers };
    if (isSameSet(brokers)) return [change];
    const topic = yield* this.#topic(name);
    if (topic.isRepeated) return [change];
    topic.isRepeated = true;
    if (isSameSet(topic.brokers)) return [change];
    const repeated = unchangedItems(name, this.#views).map(
      (one): WatchedChange => ({ item: one, effect: "none", brokers: topic.brokers }),
    );
    return [...repeated, change];
  }

  *#topic(name: string) {
    const known = this.#topics.get(name);
    if (known !== undefined) return known;
    const before = yield* brokersOf(this.#views.before, name);
    const after = yield* brokersOf(this.#views.after, name);
    const topic = { brokers: { before, after }, isRepeated: false };
    this.#topics.set(name, topic);
    return topic;
  }
}

function* brokersOf(view: MetadataView, topicName: string): Steps<number[]> {
  const topic = view.topicByName(topicName);
  const brokerIds = new Set<number>();
  for (const { partition } of topic === null ? [] : view.partitions(topic.topicId)) {
    for (const brokerId of partition.replicas) brokerIds.add(brokerId);
    yield;
  }
  return [...brokerIds];
}

/** The topic and those of its configs that are the same in both states. */
function unchangedItems(topicName: string, { before, after }: Views): ImageItem[] {
  const subjects = [topicSubject(topicName), configSubject(ConfigResource.TOPIC, topicName, null)];
  return subjects.flatMap((subject) => {
    const earlier = new Set(subject.entries(before).map((entry) => JSON.stringify(entry)));
    const same = subject.entries(after).filter((entry) => earlier.has(JSON.stringify(entry)));
    return same.map(({ item }) => item);
  });
}

function replicasOf(item: ImageItem | null): readonly number[] {
  return item?.kind === "partition" ? item.partition.replicas : [];
}

function isSameSet({ before, after }: Brokers): boolean {
  const earlier = new Set(before);
  return earlier.size === after.length && after.every((brokerId) => earlier.has(brokerId));
}
