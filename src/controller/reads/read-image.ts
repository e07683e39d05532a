/**
 * Reads all metadata at one offset, page by page. The image consists of sections, and a position is the number of a section
 * followed by a position in it. Secrets are omitted.
 */

import {
  ConfigResource,
  type ConfigResourceType,
  type ConfigSetting,
  type DelegationTokenState,
  type MetadataView,
} from "../../state/model/metadata-view.ts";
import { PAGE } from "../api/api.ts";
import type { ImageItem, ImageSetting, ListedDelegationToken } from "../api/read-result.ts";
import {
  aclParts,
  aclPosition,
  credentialParts,
  credentialPosition,
  InvalidPositionError,
  type PositionParts,
  PositionReader,
  quotaParts,
  quotaPosition,
  settingPosition,
} from "./page-position.ts";
import { takePage } from "./paging.ts";
import { metadataRead } from "./read-entry.ts";
import { credentialFacts } from "./read-lists.ts";
import { readAllMetadata } from "./read-permissions.ts";
import { isSecretConfig } from "./redaction.ts";

/** An item, and the position after it in its section. */
interface PositionedItem {
  readonly item: ImageItem;
  readonly position: PositionParts;
}

type Section = (view: MetadataView, after: string | null) => Iterable<PositionedItem | null>;

/** In the order of the image. Positions contain the index of the section. */
const SECTIONS: readonly Section[] = [
  whole((view) => [...view.features()].map(([name, level]) => ({ kind: "feature", name, level }))),
  whole((view) => view.controllers().map((controller) => ({ kind: "controller", controller }))),
  whole((view) => view.brokers().map((broker) => ({ kind: "broker", broker }))),
  topics,
  ...Object.entries(ConfigResource).map(([name, type]) => configs(name, type)),
  quotas,
  scramCredentials,
  delegationTokens,
  acls,
  whole((view) => [{ kind: "producer-ids", nextProducerId: String(view.nextProducerId()) }]),
];

export const imageReads = {
  image: metadataRead({
    input: { page: PAGE },
    permission: readAllMetadata,
    *run(view, { page: { after, limit } }) {
      const start = after === null ? null : new PositionReader(after);
      const first = start === null ? 0 : start.number();
      const inFirst = start?.rest() ?? null;
      const positioned = itemsFrom(view, first, inFirst);
      const { items, next } = yield* takePage(positioned, {
        limit,
        positionOf: ({ position }) => position,
      });
      return { items: items.map(({ item }) => item), next };
    },
  }),
};

function* itemsFrom(
  view: MetadataView,
  first: number,
  inFirst: string | null,
): Iterable<PositionedItem | null> {
  for (const [index, section] of SECTIONS.entries()) {
    if (index < first) continue;
    for (const found of section(view, index === first ? inFirst : null)) {
      yield found && { item: found.item, position: [index, ...found.position] };
    }
  }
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

/** Each topic is followed by its partitions. The position is the topic name and the index of the next partition. */
function* topics(view: MetadataView, after: string | null): Iterable<PositionedItem | null> {
  let name = "";
  if (after !== null) {
    const reader = new PositionReader(after);
    name = reader.text();
    yield* partitions(view, name, reader.number());
  }
  for (const topic of view.searchTopics(name)) {
    yield topic && { item: { kind: "topic", topic }, position: [topic.name, 0] };
    if (topic !== null) yield* partitions(view, topic.name, 0);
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
      item: { kind: "partition", topic: topicName, index, partition },
      position: [topicName, index + 1],
    };
  }
}

function configs(typeName: string, type: ConfigResourceType): Section {
  return function* placeConfigs(view, after) {
    const position = after === null ? undefined : settingPosition(after);
    for (const setting of view.configsOfType(type, position)) {
      yield setting && {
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

function* quotas(view: MetadataView, after: string | null): Iterable<PositionedItem | null> {
  const position = after === null ? undefined : quotaPosition(after);
  for (const quota of view.clientQuotas(position)) {
    yield quota && { item: { kind: "quota", quota }, position: quotaParts(quota) };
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

function* delegationTokens(view: MetadataView, after: string | null): Iterable<PositionedItem> {
  const afterId = after === null ? undefined : new PositionReader(after).text();
  for (const token of view.delegationTokens(afterId)) {
    yield {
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
