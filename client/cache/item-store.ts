/** Stores the items of a `MetadataCache`, and works out what each update changes. */

import type { MetadataUpdate } from "../calls/watch.ts";
import type { MetadataItem } from "../generated/types.ts";

/** An item before and after an update; null where it does not exist. */
export interface ItemChange {
  readonly before: MetadataItem | null;
  readonly after: MetadataItem | null;
}

export type ItemOf<T extends MetadataItem["type"]> = Extract<MetadataItem, { readonly type: T }>;

export class ItemStore {
  /**
   * The items by group, and then by name. Each topic's partitions form a group, and so do each
   * resource's configs. All other items are grouped by type.
   */
  readonly #groups = new Map<string, Map<string, MetadataItem>>();

  get<T extends MetadataItem["type"]>(
    type: T,
    owner: string,
    name: string | number,
  ): ItemOf<T> | null {
    return (this.#groups.get(`${type} ${owner}`)?.get(String(name)) ?? null) as ItemOf<T> | null;
  }

  /**
   * Lists a group. For partitions, `owner` is the topic name. For configs, it is the resource's
   * type and name, such as "TOPIC orders".
   */
  list<T extends MetadataItem["type"]>(type: T, owner = ""): ItemOf<T>[] {
    return [...(this.#groups.get(`${type} ${owner}`)?.values() ?? [])] as ItemOf<T>[];
  }

  all(): MetadataItem[] {
    return [...this.#groups.values()].flatMap((group) => [...group.values()]);
  }

  /** Applies an update, and returns one change for each item that ends up different. */
  apply({ isImage, events }: MetadataUpdate): ItemChange[] {
    const changes = new Map<string, ItemChange>();
    const write = (item: MetadataItem, after: MetadataItem | null): void => {
      const [owner, name] = keyOf(item);
      const key = JSON.stringify([item.type, owner, name]);
      const { before } = changes.get(key) ?? { before: this.get(item.type, owner, name) };
      changes.set(key, { before, after });
    };
    if (isImage) for (const item of this.all()) write(item, null);
    for (const event of events) {
      if (event.type === "DELETED") write(event.item, null);
      else write(event, event);
    }
    const differing = [...changes.values()].filter(({ before, after }) =>
      before === null || after === null
        ? before !== after
        : JSON.stringify(before) !== JSON.stringify(after),
    );
    for (const change of differing) this.#store(change);
    return differing;
  }

  #store({ before, after }: ItemChange): void {
    const item = (after ?? before) as MetadataItem;
    const [owner, name] = keyOf(item);
    const groupKey = `${item.type} ${owner}`;
    const group = this.#groups.get(groupKey) ?? new Map<string, MetadataItem>();
    if (after === null) group.delete(String(name));
    else group.set(String(name), after);
    if (group.size === 0) this.#groups.delete(groupKey);
    else this.#groups.set(groupKey, group);
  }
}

/** What identifies an item among those of its type. */
function keyOf(item: MetadataItem): readonly [owner: string, name: string | number] {
  switch (item.type) {
    case "FEATURE":
      return ["", item.feature_name];
    case "CONTROLLER":
      return ["", item.controller_id];
    case "BROKER":
      return ["", item.broker_id];
    case "TOPIC":
      return ["", item.topic_name];
    case "PARTITION":
      return [item.topic_name, item.partition_id];
    case "CONFIG":
      return [`${item.resource_type} ${item.resource_name}`, item.name];
    case "CLIENT_QUOTA":
      return ["", JSON.stringify([Object.entries(item.entity).sort(), item.quota_name])];
    case "SCRAM_CREDENTIAL":
      return ["", `${item.mechanism} ${item.user_name}`];
    case "DELEGATION_TOKEN":
      return ["", item.token_id];
    case "PRODUCER_IDS":
      return ["", ""];
    default:
      // An ACL, or an item of a later release.
      return ["", JSON.stringify(item)];
  }
}
