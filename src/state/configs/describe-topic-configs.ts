/** Describes the configs of a topic. */

import { hashOrder, stringHashCode } from "../java/hash-order.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import { CONTROLLER_DEFAULTS } from "./broker-config.ts";
import { knownConfigs } from "./config-alteration.ts";
import {
  type DescribedConfig,
  describeOwnConfig,
  type NodeLayers,
  nodeLayers,
  nodeSynonyms,
} from "./described-config.ts";
import { ConfigSource } from "./effective-config.ts";
import { inMilliseconds, TOPIC_CONFIGS, type TopicConfig } from "./topic-config.ts";

/** Returns the topic's effective configs, in the order of Kafka's hash table. */
export function describeTopicConfigs(view: MetadataView, resourceName: string): DescribedConfig[] {
  const own = knownConfigs(view, { resourceType: ConfigResource.TOPIC, resourceName });
  const layers = nodeLayers(view);
  const setInternal = TOPIC_CONFIGS.filter(({ name, internal }) => internal && own.has(name));
  const others = hashOrder(
    TOPIC_CONFIGS.filter(({ internal }) => !internal),
    ({ name }) => stringHashCode(name),
  );
  return [...setInternal, ...others].map((config) => describeOne(config, own, layers));
}

function describeOne(
  config: TopicConfig,
  own: ReadonlyMap<string, string>,
  layers: NodeLayers,
): DescribedConfig {
  const names = config.synonyms.map((synonym) => synonym.name);
  return describeOwnConfig(
    config,
    { text: own.get(config.name), source: ConfigSource.DYNAMIC_TOPIC_CONFIG },
    {
      text: sharedText(config, layers),
      synonyms: nodeSynonyms(layers, names, CONTROLLER_DEFAULTS),
    },
  );
}

/** The value for topics that do not set the config. */
function sharedText(
  { name, synonyms, default: byDefault }: TopicConfig,
  { own, shared, properties }: NodeLayers,
): string | null {
  for (const synonym of synonyms) {
    const text =
      own.get(synonym.name) ?? shared.get(synonym.name) ?? properties.get(synonym.name) ?? null;
    if (text === null) continue;
    const value = inMilliseconds(synonym, text);
    return name === "retention.ms" && value.startsWith("-") ? "-1" : value;
  }
  return byDefault;
}
