/** The change of one item, and what it means for a watcher with a filter. */

import type { ImageItem } from "../../../call-data/read-result.ts";
import { brokerResourcesOf, selectsAll, type WatchFilter } from "../../../call-data/watch.ts";

export interface WatchedChange {
  /** The item after the batch; for a deletion, before it. */
  readonly item: ImageItem;
  /** `none`: the item is the same, but its topic has reached or left a broker. */
  readonly effect: "put" | "delete" | "none";
  /**
   * For an item of a topic: the brokers with a replica of the partition, or of any partition of the
   * topic.
   */
  readonly brokers?: { readonly before: readonly number[]; readonly after: readonly number[] };
}

export interface EncodedChange extends WatchedChange {
  /** The JSON of `item`. */
  readonly json: string;
}

/** The JSON of the event that a watcher gets; null if the change does not concern it. */
export function eventFor(filter: WatchFilter, change: EncodedChange): string | null {
  const effect = effectOn(filter, change);
  if (effect === "none") return null;
  return effect === "put" ? change.json : `{"type":"DELETED","item":${change.json}}`;
}

/** The topic to which an item belongs; null for other items. */
export function topicNameOf(item: ImageItem): string | null {
  if (item.kind === "topic") return item.topic.name;
  if (item.kind === "partition") return item.topic;
  return item.kind === "config" && item.type === "TOPIC" ? item.setting.resourceName : null;
}

/** What a change does to the copy of a watcher with this filter. */
function effectOn(filter: WatchFilter, change: WatchedChange): WatchedChange["effect"] {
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
