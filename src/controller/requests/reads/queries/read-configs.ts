/**
 * Reads configs. For a broker we return only its dynamic configs, and for any other resource the
 * effective values.
 */

import * as v from "valibot";
import { countSteps, isPause, PAUSE, type Pause, type Steps } from "../../../../base/steps.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import {
  describeDynamicBrokerConfigs,
  describeSharedBrokerConfigs,
} from "../../../../state/configs/describe-broker-configs.ts";
import { describeClientMetricsConfigs } from "../../../../state/configs/describe-client-metrics-configs.ts";
import { describeGroupConfigs } from "../../../../state/configs/describe-group-configs.ts";
import { describeTopicConfigs } from "../../../../state/configs/describe-topic-configs.ts";
import type { DescribedConfig } from "../../../../state/configs/described-config.ts";
import { ConfigSource } from "../../../../state/configs/effective-config.ts";
import {
  ConfigResource,
  type ConfigResourceType,
  type ConfigSetting,
  type MetadataView,
} from "../../../../state/model/metadata-view.ts";
import { MAX_PAGE_SIZE, measuring } from "../../../../state/model/text-size.ts";
import { CONFIG_RESOURCE, type ConfigResourceRef, PAGE } from "../../../call-data/api.ts";
import { etagOf } from "./etag.ts";
import { PositionReader, positionText, settingPosition } from "./page-position.ts";
import { takePage } from "./paging.ts";
import { metadataRead, topicVisibility } from "./read-entry.ts";
import { checkedPerTopic, describeClusterConfigs, onConfigs } from "./read-permissions.ts";
import { visibleTopics } from "./visible-topics.ts";

const { DYNAMIC_TOPIC_CONFIG } = ConfigSource;
/** The JSON of a config, apart from its texts. */
const SIZE_PER_CONFIG = 200;

export const configReads = {
  configs: metadataRead({
    input: { resource: CONFIG_RESOURCE },
    permission: ({ resource }) => onConfigs(resource),
    *run(view, { resource }) {
      const configs = configsOf(view, resource);
      if (configs !== null)
        yield* measuringValues(view, RESOURCE_TYPES[resource.type], resource.name);
      return {
        found: configs !== null,
        configs: configs ?? [],
        etag: etagOfConfigs(view, resource, configs),
      };
    },
  }),
  "all-topic-configs": metadataRead({
    input: { page: PAGE },
    permission: checkedPerTopic,
    *run(view, { page }, context) {
      const visibility = yield* topicVisibility(context, AclOperation.DESCRIBE_CONFIGS);
      const { items, shown, next } = yield* visibleTopics(view, page, visibility);
      const topics: { name: string; configs: readonly DescribedConfig[] }[] = [];
      let size = 0;
      for (const { name } of items) {
        const configs = byName(describeTopicConfigs(view, name));
        topics.push({ name, configs });
        size += yield* measuringValues(view, ConfigResource.TOPIC, name);
        for (const { synonyms } of configs) {
          size += yield* measuring(
            synonyms.filter(({ source }) => source !== DYNAMIC_TOPIC_CONFIG),
          );
        }
        yield* countSteps(configs.length);
        if (size >= MAX_PAGE_SIZE && topics.length < items.length) {
          const position = positionText([name]);
          return { topics, shown: position, next: position };
        }
      }
      return { topics, shown, next };
    },
  }),
  /** A page may end early, because every broker repeats the cluster-wide defaults. */
  "all-broker-configs": metadataRead({
    input: { page: PAGE },
    permission: describeClusterConfigs,
    *run(view, { page }) {
      const after = page.after === null ? -1 : new PositionReader(page.after).number();
      const ids = view.brokers().map(({ brokerId }) => brokerId);
      const brokers: { brokerId: number; configs: readonly DescribedConfig[] }[] = [];
      let size = 0;
      for (const brokerId of ids.filter((id) => id > after).sort((a, b) => a - b)) {
        const last = brokers.at(-1);
        if (last !== undefined && (brokers.length >= page.limit || size >= MAX_PAGE_SIZE))
          return { brokers, next: positionText([last.brokerId]) };
        const configs = describeDynamicBrokerConfigs(view, brokerId);
        brokers.push({ brokerId, configs });
        size += configs.length * SIZE_PER_CONFIG + (yield* measuring(configs));
        yield* countSteps(configs.length);
      }
      return { brokers, next: null };
    },
  }),
  /** The names of all resources of a type that have configs, in name order (KIP-1142). */
  "config-resources": metadataRead({
    input: { type: v.picklist(["group", "client-metrics"]), page: PAGE },
    permission: describeClusterConfigs,
    *run(view, { type, page }) {
      const { items, next } = yield* takePage(
        firstSettings(view, RESOURCE_TYPES[type], page.after),
        {
          limit: page.limit,
          positionOf: ({ resourceName, name }: ConfigSetting) => [resourceName, name],
        },
      );
      return { names: items.map(({ resourceName }) => resourceName), next };
    },
  }),
};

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
    // These always exist: the metadata has no list of groups, and a subscription consists of its
    // configs.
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

/**
 * Computes the ETag of a resource's configs. For a sensitive config we hash the offset at which it
 * was set, because a hash of its value would let clients test guesses.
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

/**
 * Estimates how much a resource's stored values add to a result, and yields in proportion. Each
 * value counts twice, because it is repeated among its synonyms.
 */
function* measuringValues(
  view: MetadataView,
  type: ConfigResourceType,
  name: string,
): Steps<number> {
  return 2 * (yield* measuring([...view.configs(type, name).values()]));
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

/** The first config of each resource, and a pause for every other step of the search. */
function* firstSettings(
  view: MetadataView,
  type: ConfigResourceType,
  after: string | null,
): Iterable<ConfigSetting | Pause> {
  const position = after === null ? undefined : settingPosition(after);
  let lastName = position?.resourceName ?? null;
  for (const setting of view.configsOfType(type, position)) {
    yield isPause(setting) || setting.resourceName === lastName ? PAUSE : setting;
    if (!isPause(setting)) lastName = setting.resourceName;
  }
}
