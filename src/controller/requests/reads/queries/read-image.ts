/**
 * Reads the "image", which is all the metadata at one offset, page by page and without secrets. The
 * image is a sequence of sections, such as brokers, topics and ACLs. A position is a section's
 * number followed by a position within that section.
 */

import { assert } from "../../../../base/assert.ts";
import { isPause, PAUSE, type Pause, type Steps } from "../../../../base/steps.ts";
import {
  ConfigResource,
  type ConfigResourceType,
  type ConfigSetting,
  type DelegationTokenState,
  type MetadataView,
  type PartitionAt,
  type PartitionPosition,
  type PauseAtPartition,
} from "../../../../state/model/metadata-view.ts";
import type { Page } from "../../../call-data/api.ts";
import type {
  ImageItem,
  ImageSetting,
  ListedDelegationToken,
} from "../../../call-data/read-result.ts";
import { brokerResourcesOf, selectsAll, type WatchFilter } from "../../../call-data/watch.ts";
import {
  aclParts,
  aclPosition,
  credentialParts,
  credentialPosition,
  InvalidPositionError,
  type PositionParts,
  PositionReader,
  partitionPosition,
  positionText,
  quotaParts,
  quotaPosition,
  settingPosition,
} from "./page-position.ts";
import { takePage } from "./paging.ts";
import { credentialFacts } from "./read-lists.ts";
import { isSecretConfig } from "./redaction.ts";

/** An item, and the position after it in its section. */
interface PositionedItem {
  readonly item: ImageItem;
  /** Items that precede `item` on the same page. */
  readonly header?: readonly ImageItem[];
  readonly position: PositionParts;
}

type Section = (view: MetadataView, after: string | null) => Iterable<PositionedItem | Pause>;

const features = whole((view) =>
  [...view.features()].map(([name, level]) => ({ kind: "feature", name, level })),
);
const brokers = whole((view) => view.brokers().map((broker) => ({ kind: "broker", broker })));

/** In the order of the image. Positions contain the index of the section. */
const SECTIONS: readonly Section[] = [
  features,
  whole((view) => view.controllers().map((controller) => ({ kind: "controller", controller }))),
  brokers,
  topics,
  ...Object.entries(ConfigResource).map(([name, type]) => configs(name, type)),
  quotas,
  scramCredentials,
  delegationTokens,
  acls,
  whole((view) => [{ kind: "producer-ids", nextProducerId: String(view.nextProducerId()) }]),
];

/**
 * Every filtered image begins with these sections. They get pages of their own, which all filters
 * share.
 */
const COMMON_SECTIONS: readonly Section[] = [features, brokers];

export const FIRST_PAGE = positionText([0]);

/**
 * Whether the page is the same for all filters that select a part of the image. Throws an
 * InvalidPositionError.
 */
export function isCommonPage(filter: WatchFilter, after: string): boolean {
  return !selectsAll(filter) && new PositionReader(after).number() < COMMON_SECTIONS.length;
}

/** Throws an InvalidPositionError. */
export function* imagePage(
  view: MetadataView,
  page: Page,
  filter: WatchFilter,
): Steps<{ readonly items: readonly ImageItem[]; readonly next: string | null }> {
  const after = page.after ?? FIRST_PAGE;
  const start = new PositionReader(after);
  const isCommon = isCommonPage(filter, after);
  const sections = isCommon ? COMMON_SECTIONS : sectionsOf(filter);
  const positioned = itemsFrom(view, sections, { first: start.number(), inFirst: start.rest() });
  const { items, next } = yield* takePage(positioned, {
    limit: page.limit,
    positionOf: ({ position }) => position,
  });
  return {
    items: items.flatMap(({ header = [], item }) => [...header, item]),
    next: next ?? (isCommon ? positionText([COMMON_SECTIONS.length]) : null),
  };
}

function* itemsFrom(
  view: MetadataView,
  sections: readonly Section[],
  { first, inFirst }: { readonly first: number; readonly inFirst: string | null },
): Iterable<PositionedItem | Pause> {
  for (const [index, section] of sections.entries()) {
    if (index < first) continue;
    for (const found of section(view, index === first ? inFirst : null)) {
      yield isPause(found) ? PAUSE : { ...found, position: [index, ...found.position] };
    }
  }
}

/**
 * The part of the image that a filter selects. `effectOn` selects the same items among the changes.
 */
function sectionsOf(filter: WatchFilter): readonly Section[] {
  if (selectsAll(filter)) return SECTIONS;
  const brokerConfigs = whole((view) =>
    brokerResourcesOf(filter).flatMap((name) => configsOf(view, "BROKER", name)),
  );
  return [...COMMON_SECTIONS, (view, after) => selectedTopics(view, filter, after), brokerConfigs];
}

/**
 * The first selected partition of a topic has the topic and its configs as a header. The position
 * is that of the partition.
 */
function* selectedTopics(
  view: MetadataView,
  filter: WatchFilter,
  after: string | null,
): Iterable<PositionedItem | Pause> {
  const last = after === null ? undefined : partitionPosition(after);
  const from = last && { ...last, partitionIndex: last.partitionIndex + 1 };
  let topic = last === undefined ? null : view.topicById(last.topicId);
  const { brokerId } = filter;
  for (const at of candidates(view, filter, from)) {
    if (isPause(at) || (brokerId !== null && !at.partition.replicas.includes(brokerId))) {
      yield PAUSE;
      continue;
    }
    const { topicId, partitionIndex: index, partition } = at;
    const header: ImageItem[] = [];
    if (topic?.topicId !== topicId) {
      topic = view.topicById(topicId);
      assert(topic !== null, "a partition has a topic");
      header.push({ kind: "topic", topic }, ...configsOf(view, "TOPIC", topic.name));
    }
    const item = { kind: "partition", topic: topic.name, topicId, index, partition } as const;
    yield { item, header, position: [topicId, index] };
  }
}

/** The partitions of the named topics, or else those of the broker, from a position on. */
function* candidates(
  view: MetadataView,
  { brokerId, topics: names }: WatchFilter,
  from: PartitionPosition | undefined,
): Iterable<PartitionAt | PauseAtPartition> {
  if (names === null) return yield* view.searchBroker(brokerId ?? -1, from);
  const named = [...new Set(names)].flatMap((name) => view.topicByName(name) ?? []);
  const first = from === undefined ? 0 : named.findIndex((one) => one.topicId === from.topicId);
  if (first === -1) throw new InvalidPositionError();
  for (const { topicId, partitionCount } of named.slice(first)) {
    const firstIndex = topicId === from?.topicId ? from.partitionIndex : 0;
    for (let partitionIndex = firstIndex; partitionIndex < partitionCount; partitionIndex++) {
      const partition = view.partition(topicId, partitionIndex);
      if (partition !== null) yield { topicId, partitionIndex, partition };
    }
  }
}

function configsOf(
  view: MetadataView,
  type: "TOPIC" | "BROKER",
  resourceName: string,
): ImageItem[] {
  return [...view.configs(ConfigResource[type], resourceName)].map(([name, value]) => ({
    kind: "config",
    type,
    setting: withoutSecret(ConfigResource[type], { resourceName, name, value }),
  }));
}

/** A short section, in which positions are indexes. */
function whole(read: (view: MetadataView) => readonly ImageItem[]): Section {
  return function* placeAll(view, after) {
    const from = after === null ? 0 : new PositionReader(after).number();
    for (const [index, item] of read(view).slice(from).entries()) {
      yield { item, position: [from + index + 1] };
    }
  };
}

/**
 * Each topic is followed by its partitions. The position is the topic name and the index of the
 * next partition.
 */
function* topics(view: MetadataView, after: string | null): Iterable<PositionedItem | Pause> {
  let name = "";
  if (after !== null) {
    const reader = new PositionReader(after);
    name = reader.text();
    yield* partitions(view, name, reader.number());
  }
  for (const topic of view.searchTopics(name)) {
    yield isPause(topic) ? PAUSE : { item: { kind: "topic", topic }, position: [topic.name, 0] };
    if (!isPause(topic)) yield* partitions(view, topic.name, 0);
  }
}

function* partitions(
  view: MetadataView,
  topicName: string,
  from: number,
): Iterable<PositionedItem> {
  const topic = view.topicByName(topicName);
  if (topic === null) throw new InvalidPositionError();
  for (let index = from; index < topic.partitionCount; index++) {
    const partition = view.partition(topic.topicId, index);
    if (partition === null) continue;
    yield {
      item: { kind: "partition", topic: topicName, topicId: topic.topicId, index, partition },
      position: [topicName, index + 1],
    };
  }
}

function configs(typeName: string, type: ConfigResourceType): Section {
  return function* placeConfigs(view, after) {
    const position = after === null ? undefined : settingPosition(after);
    for (const setting of view.configsOfType(type, position)) {
      yield isPause(setting)
        ? PAUSE
        : {
            item: { kind: "config", type: typeName, setting: withoutSecret(type, setting) },
            position: [setting.resourceName, setting.name],
          };
    }
  };
}

/** Omits the values that DescribeConfigs omits, too. */
export function withoutSecret(type: ConfigResourceType, setting: ConfigSetting): ImageSetting {
  return isSecretConfig(type, setting.name) ? { ...setting, value: null } : setting;
}

function* quotas(view: MetadataView, after: string | null): Iterable<PositionedItem | Pause> {
  const position = after === null ? undefined : quotaPosition(after);
  for (const quota of view.clientQuotas(position)) {
    yield isPause(quota) ? PAUSE : { item: { kind: "quota", quota }, position: quotaParts(quota) };
  }
}

function* scramCredentials(view: MetadataView, after: string | null): Iterable<PositionedItem> {
  const position = after === null ? undefined : credentialPosition(after);
  for (const found of view.scramCredentials(position)) {
    const credential = credentialFacts(found);
    yield {
      item: { kind: "scram-credential", credential },
      position: credentialParts(credential),
    };
  }
}

export function listedToken(token: DelegationTokenState): ListedDelegationToken {
  return {
    ...token,
    maxTimestampMs: Number(token.maxTimestampMs),
    expirationTimestampMs: Number(token.expirationTimestampMs),
  };
}

function* delegationTokens(
  view: MetadataView,
  after: string | null,
): Iterable<PositionedItem | Pause> {
  const afterId = after === null ? undefined : new PositionReader(after).text();
  for (const token of view.delegationTokens(afterId)) {
    yield isPause(token)
      ? PAUSE
      : {
          item: { kind: "delegation-token", token: listedToken(token) },
          position: [token.tokenId],
        };
  }
}

function* acls(view: MetadataView, after: string | null): Iterable<PositionedItem> {
  const position = after === null ? undefined : aclPosition(after);
  for (const acl of view.acls(position)) {
    yield { item: { kind: "acl", acl }, position: aclParts(acl) };
  }
}
