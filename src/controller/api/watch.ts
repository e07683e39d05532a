/**
 * What a watch of the metadata selects. A controller computes the changes of a batch once for all watchers, and the gateway
 * applies the filter of each watcher to them.
 */

import * as v from "valibot";
import { int32, shortText } from "../../limits/call-input.ts";
import type { ImageItem } from "./read-result.ts";

/** Each read of a watch checks the permissions on all of its topics. */
export const MAX_WATCHED_TOPICS = 100;
export const WATCHED_TOPICS = v.nullable(
  v.pipe(v.array(shortText), v.maxLength(MAX_WATCHED_TOPICS)),
);

/** Null matches all. */
export const WATCH_FILTER = v.object({ brokerId: v.nullable(int32), topics: WATCHED_TOPICS });
export type WatchFilter = v.InferOutput<typeof WATCH_FILTER>;

export interface WatchedChange {
  /** The item after the batch; for a deletion, before it. */
  readonly item: ImageItem;
  /** `none`: the item is the same, but its topic has reached or left a broker. */
  readonly effect: "put" | "delete" | "none";
  /** For an item of a topic: the brokers with a replica of the partition, or of any partition of the topic. */
  readonly brokers?: { readonly before: readonly number[]; readonly after: readonly number[] };
}

/** The changes of one batch of the log, or a part of them. */
export interface BatchChanges {
  readonly lastOffset: number;
  readonly timestampMs: number;
  readonly changes: readonly WatchedChange[];
  /** Where the next part of this batch begins; null for its last part. */
  readonly nextIndex: number | null;
  /** Whether a metadata transaction (KIP-868) is open after the batch; null if the batch does not change that. */
  readonly isInTransaction: boolean | null;
}

/** The topic to which an item belongs; null for other items. */
export function topicNameOf(item: ImageItem): string | null {
  if (item.kind === "topic") return item.topic.name;
  if (item.kind === "partition") return item.topic;
  return item.kind === "config" && item.type === "TOPIC" ? item.setting.resourceName : null;
}

/** The broker resources whose configs a filter selects. The empty name stands for the defaults of all brokers. */
export function brokerResourcesOf({ brokerId, topics }: WatchFilter): readonly string[] {
  // The permissions on topics do not cover the configs of brokers.
  return topics === null ? ["", String(brokerId)] : [];
}

export function selectsAll({ brokerId, topics }: WatchFilter): boolean {
  return brokerId === null && topics === null;
}

/** What a change does to the copy of a watcher with this filter. */
export function effectOn(filter: WatchFilter, change: WatchedChange): WatchedChange["effect"] {
  const { item, effect, brokers } = change;
  if (selectsAll(filter) || item.kind === "broker" || item.kind === "feature") return effect;
  if (item.kind === "config" && item.type === "BROKER")
    return brokerResourcesOf(filter).includes(item.setting.resourceName) ? effect : "none";
  if (brokers === undefined || filter.topics?.includes(topicNameOf(item) ?? "") === false)
    return "none";
  if (filter.brokerId === null) return effect;
  const wasSelected = brokers.before.includes(filter.brokerId);
  if (brokers.after.includes(filter.brokerId)) return wasSelected ? effect : "put";
  return wasSelected ? "delete" : "none";
}
