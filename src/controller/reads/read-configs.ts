/** Reads configs: for brokers the dynamic ones that the metadata contains, for other resources the effective values. */

import { countSteps, type Steps } from "../../base/steps.ts";
import {
  describeDynamicBrokerConfigs,
  describeSharedBrokerConfigs,
} from "../../state/configs/describe-broker-configs.ts";
import { describeClientMetricsConfigs } from "../../state/configs/describe-client-metrics-configs.ts";
import { describeGroupConfigs } from "../../state/configs/describe-group-configs.ts";
import { describeTopicConfigs } from "../../state/configs/describe-topic-configs.ts";
import type { DescribedConfig } from "../../state/configs/described-config.ts";
import { ConfigSource } from "../../state/configs/effective-config.ts";
import {
  ConfigResource,
  type ConfigResourceType,
  type ConfigSetting,
  type MetadataView,
} from "../../state/model/metadata-view.ts";
import { MAX_PAGE_SIZE, measuring } from "../../state/model/text-size.ts";
import type { ConfigResourceRef, MetadataRead, Page } from "../api/api.ts";
import type { ReadResult } from "../api/read-result.ts";
import { etagOf } from "./etag.ts";
import { PositionReader, positionText, settingPosition } from "./page-position.ts";
import { takePage } from "./paging.ts";
import { type TopicVisibility, visibleTopics } from "./visible-topics.ts";

const { DYNAMIC_TOPIC_CONFIG } = ConfigSource;
/** The JSON of a config, apart from its texts. */
const SIZE_PER_CONFIG = 200;

/** In name order; null when the topic, broker or controller does not exist. */
export function configsOf(
  view: MetadataView,
  { type, name }: ConfigResourceRef,
): readonly DescribedConfig[] | null {
  switch (type) {
    case "topic":
      return view.topicByName(name) === null ? null : byName(describeTopicConfigs(view, name));
    case "broker":
      return configsOfBroker(view, name);
    // These always exist: the metadata has no list of groups, and a subscription consists of its configs.
    case "group":
      return byName(describeGroupConfigs(view, name));
    case "client-metrics":
      return byName(describeClientMetricsConfigs(view, name));
  }
}

function configsOfBroker(view: MetadataView, name: string): readonly DescribedConfig[] | null {
  if (name === "") return describeSharedBrokerConfigs(view);
  const id = Number(name);
  const isKnown =
    view.broker(id) !== null || view.controllers().some(({ controllerId }) => controllerId === id);
  return isKnown ? describeDynamicBrokerConfigs(view, id) : null;
}

export function* readConfigs(view: MetadataView, resource: ConfigResourceRef): Steps<ReadResult> {
  const configs = configsOf(view, resource);
  if (configs !== null) yield* measuringValues(view, RESOURCE_TYPES[resource.type], resource.name);
  return {
    what: "configs",
    found: configs !== null,
    configs: configs ?? [],
    etag: etagOfConfigs(view, resource, configs),
  };
}

/**
 * For sensitive configs the ETag contains the offset at which they were set instead of the value, because a hash would allow
 * to guess the value.
 */
export function etagOfConfigs(
  view: MetadataView,
  { name: resourceName }: ConfigResourceRef,
  configs: readonly DescribedConfig[] | null,
): string {
  const sensitive = configs?.filter(({ isSensitive }) => isSensitive) ?? [];
  if (sensitive.length === 0) return etagOf(configs);
  // Only brokers have sensitive configs, set for one broker or as the default of all.
  const offsets = sensitive.flatMap(({ name }) =>
    [resourceName, ""].map((broker) => view.configOffset(ConfigResource.BROKER, broker, name)),
  );
  return etagOf([configs, offsets]);
}

/** Counts the work for the stored values of a resource, and returns their size in a result. Each is also its own synonym. */
function* measuringValues(
  view: MetadataView,
  type: ConfigResourceType,
  name: string,
): Steps<number> {
  return 2 * (yield* measuring([...view.configs(type, name).values()]));
}

export function* readAllTopicConfigs(
  view: MetadataView,
  page: Page,
  visibility: TopicVisibility,
): Steps<ReadResult> {
  const { items, shown, next } = yield* visibleTopics(view, page, visibility);
  const topics: Extract<ReadResult, { what: "all-topic-configs" }>["topics"][number][] = [];
  let size = 0;
  for (const { name } of items) {
    const configs = byName(describeTopicConfigs(view, name));
    topics.push({ name, configs });
    size += yield* measuringValues(view, ConfigResource.TOPIC, name);
    for (const { synonyms } of configs) {
      size += yield* measuring(synonyms.filter(({ source }) => source !== DYNAMIC_TOPIC_CONFIG));
    }
    yield* countSteps(configs.length);
    if (size >= MAX_PAGE_SIZE && topics.length < items.length) {
      const position = positionText([name]);
      return { what: "all-topic-configs", topics, shown: position, next: position };
    }
  }
  return { what: "all-topic-configs", topics, shown, next };
}

/** A page ends early once it has many configs: each broker repeats the defaults of all. */
export function* readAllBrokerConfigs(view: MetadataView, page: Page): Steps<ReadResult> {
  const after = page.after === null ? -1 : new PositionReader(page.after).number();
  const ids = view.brokers().map(({ brokerId }) => brokerId);
  const brokers: Extract<ReadResult, { what: "all-broker-configs" }>["brokers"][number][] = [];
  let size = 0;
  for (const brokerId of ids.filter((id) => id > after).sort((a, b) => a - b)) {
    const last = brokers.at(-1);
    if (last !== undefined && (brokers.length >= page.limit || size >= MAX_PAGE_SIZE))
      return { what: "all-broker-configs", brokers, next: positionText([last.brokerId]) };
    const configs = describeDynamicBrokerConfigs(view, brokerId);
    brokers.push({ brokerId, configs });
    size += configs.length * SIZE_PER_CONFIG + (yield* measuring(configs));
    yield* countSteps(configs.length);
  }
  return { what: "all-broker-configs", brokers, next: null };
}

function byName(configs: readonly DescribedConfig[]): DescribedConfig[] {
  return configs.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

const RESOURCE_TYPES = {
  topic: ConfigResource.TOPIC,
  broker: ConfigResource.BROKER,
  group: ConfigResource.GROUP,
  "client-metrics": ConfigResource.CLIENT_METRICS,
};

/** The names of the groups or the client metrics subscriptions that have configs. */
export function* readConfigResources(
  view: MetadataView,
  { type, page }: Extract<MetadataRead, { what: "config-resources" }>,
): Steps<ReadResult> {
  const { items, next } = yield* takePage(firstSettings(view, RESOURCE_TYPES[type], page.after), {
    limit: page.limit,
    positionOf: ({ resourceName, name }: ConfigSetting) => [resourceName, name],
  });
  return { what: "config-resources", names: items.map(({ resourceName }) => resourceName), next };
}

/** The first config of each resource, and null for every other step of the search. */
function* firstSettings(
  view: MetadataView,
  type: ConfigResourceType,
  after: string | null,
): Iterable<ConfigSetting | null> {
  const position = after === null ? undefined : settingPosition(after);
  let lastName = position?.resourceName ?? null;
  for (const setting of view.configsOfType(type, position)) {
    yield setting?.resourceName === lastName ? null : setting;
    lastName = setting?.resourceName ?? lastName;
  }
}
