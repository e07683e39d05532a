/**
 * A subject is something whose changes we can track, such as a topic, a config or a page of
 * partitions. It knows which rows of the state hold it, which tells us when it was last written,
 * and how to read its items from a view. History and diff reads compare those items between two
 * views.
 */

import { countSteps, type Steps } from "../../../../../base/steps.ts";
import type { Uuid } from "../../../../../base/uuid.ts";
import { WorkCost } from "../../../../../base/work-budget.ts";
import {
  ConfigResource,
  type ConfigResourceType,
  type MetadataView,
} from "../../../../../state/model/metadata-view.ts";
import type { MetadataReader } from "../../../../../state/table/metadata-reader.ts";
import { PARTITIONS_PER_PAGE, pageOf } from "../../../../../state/table/rows/partition-page.ts";
import {
  type KeyRange,
  KeyRanges,
  onlyKey,
  type PageAt,
  RowKeys,
} from "../../../../../state/table/rows/row-key.ts";
import type { ImageItem, MetadataChange } from "../../../../call-data/read-result.ts";
import { bareBroker } from "../item-json.ts";
import { withoutSecret } from "../read-image.ts";

interface Entry {
  /** Identifies the item within its subject. */
  readonly id: string | number;
  readonly item: ImageItem;
  /**
   * What is compared instead of the item. A new password is a change although the item hides it,
   * while a field that clients never see is not.
   */
  readonly compared?: unknown;
}

export interface Subject {
  readonly kind: ImageItem["kind"];
  readonly rows: KeyRange;
  /**
   * Set for partitions, because a small page is stored in a row shared with other topics, not in
   * `rows`.
   */
  readonly page?: PageAt;
  /** Reads the items. For partitions, `indexes` can name the only ones to read. */
  entries(view: MetadataView, indexes?: readonly number[] | null): readonly Entry[];
}

export interface ComparedViews {
  readonly before: MetadataReader;
  readonly after: MetadataReader;
}

/** The offset at which a subject was last written, as `view` sees it; -1 for never. */
export function lastWriteOf({ rows, page }: Subject, view: MetadataReader): number {
  return page === undefined ? view.lastWriteOffset(rows) : view.pageWriteOffset(page);
}

/** Returns the subject's items that differ between two states, labelled with `offset`. */
export function* changesOf(
  subject: Subject,
  views: ComparedViews,
  offset: number,
): Steps<MetadataChange[]> {
  // A batch often changes just one of the 32 partitions on a page.
  const indexes = subject.page && views.before.differingPartitions(subject.page, views.after);
  const byId = (view: MetadataView) =>
    new Map(subject.entries(view, indexes).map((one) => [one.id, one]));
  const before = byId(views.before);
  const after = byId(views.after);
  yield* countSteps(Math.floor(WorkCost.PARTITION * (before.size + after.size)));
  const textOf = (entry: Entry | undefined) => JSON.stringify(entry?.compared ?? entry?.item);
  const isChanged = (id: Entry["id"]) =>
    before.has(id) !== after.has(id) || textOf(before.get(id)) !== textOf(after.get(id));
  return [...new Set([...before.keys(), ...after.keys()])].filter(isChanged).map((id) => ({
    offset,
    before: before.get(id)?.item ?? null,
    after: after.get(id)?.item ?? null,
  }));
}

/** A topic that is created again under the same name is another item. */
export function topicSubject(name: string): Subject {
  return {
    kind: "topic",
    rows: onlyKey(RowKeys.topicByName(name)),
    entries(view) {
      const topic = view.topicByName(name);
      return topic === null ? [] : [{ id: topic.topicId, item: { kind: "topic", topic } }];
    },
  };
}

/** The partitions of one page. */
export function pageSubject(topicId: Uuid, page: number): Subject {
  return partitionsSubject(topicId, page * PARTITIONS_PER_PAGE, PARTITIONS_PER_PAGE);
}

/** `count` partitions from the index `first`, all on one page. */
export function partitionsSubject(topicId: Uuid, first: number, count: number): Subject {
  return {
    kind: "partition",
    rows: onlyKey(RowKeys.page(topicId, pageOf(first))),
    page: { topicId, page: pageOf(first) },
    entries(view, indexes) {
      const topic = view.topicById(topicId)?.name ?? "";
      const entries: Entry[] = [];
      for (let index = first; index < first + count; index++) {
        if (indexes?.includes(index) === false) continue;
        const partition = view.partition(topicId, index);
        if (partition === null) break;
        entries.push({ id: index, item: { kind: "partition", topic, topicId, index, partition } });
      }
      return entries;
    },
  };
}

/** The registration of a broker; with null, those of all brokers. */
export function brokerSubject(brokerId: number | null): Subject {
  return {
    kind: "broker",
    rows: brokerId === null ? KeyRanges.brokers : onlyKey(RowKeys.broker(brokerId)),
    entries: (view) =>
      (brokerId === null ? view.brokers() : [view.broker(brokerId)]).flatMap((broker) =>
        broker === null
          ? []
          : { id: broker.brokerId, item: { kind: "broker", broker }, compared: bareBroker(broker) },
      ),
  };
}

const CONFIG_TYPE_NAMES = new Map(Object.entries(ConfigResource).map(([name, n]) => [n, name]));

/** A config of a resource; with a null `configName`, all of them. */
export function configSubject(
  resourceType: ConfigResourceType,
  resourceName: string,
  configName: string | null,
): Subject {
  const type = CONFIG_TYPE_NAMES.get(resourceType) ?? "";
  return {
    kind: "config",
    rows:
      configName === null
        ? KeyRanges.configs(resourceType, resourceName)
        : onlyKey(RowKeys.config(resourceType, resourceName, configName)),
    entries(view) {
      const configs = view.configs(resourceType, resourceName);
      return (configName === null ? [...configs.keys()] : [configName]).flatMap((name) => {
        const value = configs.get(name);
        if (value === undefined) return [];
        const setting = withoutSecret(resourceType, { resourceName, name, value });
        return { id: name, item: { kind: "config", type, setting }, compared: value };
      });
    },
  };
}

/**
 * A row with one item. `find` reads its state, and `fieldsOf` converts that to the fields of the
 * item.
 */
export function rowSubject<K extends ImageItem["kind"], T>(
  kind: K,
  key: string,
  find: (view: MetadataView) => T | null | undefined,
  fieldsOf: (state: T) => Omit<Extract<ImageItem, { kind: K }>, "kind">,
): Subject {
  return {
    kind,
    rows: onlyKey(key),
    entries(view) {
      const state = find(view) ?? null;
      if (state === null) return [];
      const item = { kind, ...fieldsOf(state) } as Extract<ImageItem, { kind: K }>;
      return [{ id: key, item, compared: state }];
    },
  };
}
