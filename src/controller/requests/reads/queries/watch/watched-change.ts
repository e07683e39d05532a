/**
 * Works out which brokers each change of a batch concerns, for `change-pages.ts`.
 *
 * A broker watches only the partitions of which it has a replica, together with their topics and
 * topic configs. So when a reassignment gives a broker its first replica of a topic, the broker
 * must also receive the topic and its configs, although these have not changed.
 */

import { type BoundedCache, entrySize } from "../../../../../base/bounded-cache.ts";
import { SeededMap } from "../../../../../base/seeded-keys.ts";
import type { Steps } from "../../../../../base/steps.ts";
import { ConfigResource } from "../../../../../state/model/metadata-view.ts";
import type { MetadataReader } from "../../../../../state/table/metadata-reader.ts";
import type { ImageItem, MetadataChange } from "../../../../call-data/read-result.ts";
import { type ComparedViews, configSubject, topicSubject } from "../history/subjects.ts";

/** What a change does to a watcher's copy of an item. */
export type Effect = "put" | "delete" | "none";

/** Broker IDs before and after a batch. */
interface Brokers {
  readonly before: readonly number[];
  readonly after: readonly number[];
}

export interface WatchedChange {
  /** The item after the batch or, if it was deleted, before the batch. */
  readonly item: ImageItem;
  /** `none` means that the item is unchanged, but its topic has reached or left a broker. */
  readonly effect: Effect;
  /**
   * For a partition, its replicas. For a topic or a topic config, the brokers with any replica of
   * the topic. Absent for other items.
   */
  readonly brokers?: Brokers;
}

/** The brokers with a replica of a topic, by offset and topic name. Its size counts broker IDs. */
export type TopicBrokersCache = BoundedCache<string, readonly number[]>;

/** The topic to which an item belongs, or null if it belongs to none. */
export function topicNameOf(item: ImageItem): string | null {
  if (item.kind === "topic") return item.topic.name;
  if (item.kind === "partition") return item.topic;
  return item.kind === "config" && item.type === "TOPIC" ? item.setting.resourceName : null;
}

/** Adds the brokers to the changes of one page. */
export class Placement {
  readonly #views: ComparedViews;
  readonly #cache: TopicBrokersCache;
  /** By name. `hasMoved` is set at the topic's first partition whose replicas change. */
  readonly #topics = new SeededMap<string, { readonly brokers: Brokers; hasMoved: boolean }>();

  /** The pages share `cache`. Otherwise each page of a large topic would read the whole topic. */
  constructor(views: ComparedViews, cache: TopicBrokersCache) {
    this.#views = views;
    this.#cache = cache;
  }

  /**
   * Returns the change with its brokers. If its topic reaches or leaves a broker, the unchanged
   * topic and configs come first, once per page.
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
    if (topic.hasMoved) return [change];
    topic.hasMoved = true;
    if (isSameSet(topic.brokers)) return [change];
    const repeated = unchangedItems(name, this.#views).map(
      (one): WatchedChange => ({ item: one, effect: "none", brokers: topic.brokers }),
    );
    return [...repeated, change];
  }

  *#topic(name: string) {
    const known = this.#topics.get(name);
    if (known !== undefined) return known;
    const before = yield* this.#brokersOf(this.#views.before, name);
    const after = yield* this.#brokersOf(this.#views.after, name);
    const topic = { brokers: { before, after }, hasMoved: false };
    this.#topics.set(name, topic);
    return topic;
  }

  *#brokersOf(view: MetadataReader, topicName: string): Steps<readonly number[]> {
    const topic = view.topicByName(topicName);
    if (topic === null) return [];
    const key = `${view.offset} ${topicName}`;
    const cached = this.#cache.get(key);
    if (cached !== undefined) return cached;
    const brokerIds = new Set<number>();
    for (const { partition } of view.partitions(topic.topicId)) {
      for (const brokerId of partition.replicas) brokerIds.add(brokerId);
      yield;
    }
    return this.#cache.set(key, [...brokerIds], entrySize(key) + brokerIds.size);
  }
}

/** The topic and its configs, as far as they are the same in both views. */
function unchangedItems(topicName: string, { before, after }: ComparedViews): ImageItem[] {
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
