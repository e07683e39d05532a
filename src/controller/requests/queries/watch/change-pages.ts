/**
 * The items of the image that each committed batch changes, for watchers. The changes do not depend
 * on a filter or a caller, so all watchers share them.
 */

import { BoundedCache } from "../../../../base/bounded-cache.ts";
import { SeededMap } from "../../../../base/seeded-keys.ts";
import { countSteps, isPause, type Steps } from "../../../../base/steps.ts";
import { decodeRecord, recordTypeOf } from "../../../../protocol/metadata-record.ts";
import { type Batch, readRecords } from "../../../../protocol/record-batch.ts";
import { ConfigResource, type MetadataView } from "../../../../state/model/metadata-view.ts";
import { MAX_PAGE_SIZE, SIZE_PER_STEP, textSize } from "../../../../state/model/text-size.ts";
import type { ImageItem, MetadataChange } from "../../../call-data/read-result.ts";
import { isInTransactionAfter } from "../../../engine/metadata/spanning-transactions.ts";
import { type Past, UnreadableOffsetError } from "../history/past.ts";
import { placesIn } from "../history/read-diff.ts";
import { changesOf, configSubject, topicSubject } from "../history/subjects.ts";
import { itemJson } from "../item-json.ts";
import { type EncodedChange, topicNameOf, type WatchedChange } from "./watched-change.ts";

const READ_BYTES = 16_384;
/** About the JSON of an item without its texts. */
const ITEM_SIZE = 400;
/** A batch or a compared row counts this much towards the size of a page, also without a change. */
const EXAMINED_SIZE = 256;
/** The size of a broker id in a list. */
const ID_SIZE = 4;
/** Enough for the pages that all waiting watchers read in turn. */
const CACHED_SIZE = 2 * MAX_PAGE_SIZE;
const BYTES_PER_SIZE = 3;
const RECORDS_OF_RIGHTS: ReadonlySet<string> = new Set([
  "accessControlEntry",
  "removeAccessControlEntry",
  "accessToken",
  "removeAccessToken",
]);

/** The changes of one batch of the log, or a part of them. */
export interface ChangePage {
  readonly endOffset: number;
  readonly timestampMs: number;
  readonly changes: readonly EncodedChange[];
  /** Where the next page of this batch begins; null for its last page. */
  readonly nextIndex: number | null;
  /**
   * Whether a metadata transaction (KIP-868) is open after the batch; null if the batch does not
   * change that.
   */
  readonly isInTransaction: boolean | null;
  /** Whether the batch changes an access token or an ACL. */
  readonly changesRights: boolean;
  /** About the characters of its JSON, and more for rows that were compared. */
  readonly size: number;
}

export class ChangePages {
  /** By base offset and index. A committed batch never changes. */
  readonly #pages = new BoundedCache<string, ChangePage>(CACHED_SIZE, BYTES_PER_SIZE);
  /**
   * The batches that followed the last one in its read of the log. A watcher that is behind needs
   * them next.
   */
  #following: Batch[] = [];

  /**
   * `index` is 0, or the `nextIndex` of a page. Throws an UnreadableOffsetError unless a retained
   * batch begins at the offset.
   */
  *page(past: Past, baseOffset: number, index: number): Steps<ChangePage> {
    const key = `${baseOffset} ${index}`;
    const cached = this.#pages.get(key);
    if (cached !== undefined) return cached;
    past.requireState(baseOffset - 1);
    if (this.#following[0]?.baseOffset !== baseOffset)
      this.#following = past.batches(baseOffset, READ_BYTES);
    const batch = this.#following.shift();
    if (batch === undefined)
      throw new UnreadableOffsetError(`Offset ${baseOffset} is no longer in the log.`);
    const page = yield* pageOf(past, batch, index);
    // The state may have been pruned between the steps.
    past.requireState(baseOffset - 1);
    return this.#pages.set(key, page, page.size);
  }
}

function* pageOf(past: Past, batch: Batch, fromIndex: number): Steps<ChangePage> {
  const { baseOffset, lastOffset, timestampMs } = batch;
  const views = { before: past.view(baseOffset - 1), after: past.view(lastOffset) };
  const placement = new Placement(views);
  const changes: EncodedChange[] = [];
  let size = EXAMINED_SIZE;
  let nextIndex: number | null = null;
  for (const place of placesIn(past, batch, fromIndex)) {
    yield;
    if (isPause(place) || place.subject === null) continue;
    if (size >= MAX_PAGE_SIZE) {
      nextIndex = place.index;
      break;
    }
    size += EXAMINED_SIZE;
    for (const change of changesOf(place.subject, views, lastOffset)) {
      for (const watched of yield* placement.annotate(change)) {
        changes.push({ ...watched, json: JSON.stringify(itemJson(watched.item)) });
        size += yield* measure(watched);
      }
    }
  }
  const isInTransaction = isInTransactionAfter(batch);
  const changesRights = !batch.control && readRecords(batch).some(({ value }) => isOfRights(value));
  const endOffset = lastOffset + 1;
  return { endOffset, timestampMs, changes, nextIndex, isInTransaction, changesRights, size };
}

function isOfRights(record: Uint8Array): boolean {
  const type = recordTypeOf(record);
  // An access token is an extension record, which Kafka sees as a NoOpRecord.
  return RECORDS_OF_RIGHTS.has(type === "noOp" ? decodeRecord(record).type : type);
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
  /**
   * By name. `isRepeated`: the unchanged items of the topic are among the changes, if they have to
   * be.
   */
  readonly #topics = new SeededMap<string, { readonly brokers: Brokers; isRepeated: boolean }>();

  constructor(views: Views) {
    this.#views = views;
  }

  /**
   * The change with its brokers. A watcher of one broker also needs the unchanged items of a topic
   * that reaches or leaves it.
   */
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
