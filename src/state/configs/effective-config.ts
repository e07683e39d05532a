/**
 * Finds the effective value of a topic config (KIP-226). The topic's own value comes first, then
 * the broker configs that apply to this controller, and finally Kafka's default.
 */

import { present } from "../../base/assert.ts";
import { cacheEncoded } from "../../protocol/codec.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import { inMilliseconds, TOPIC_CONFIGS, type TopicConfig } from "./topic-config.ts";

/** The source of a value, as in DescribeConfigs and CreateTopics. */
export const ConfigSource = {
  DYNAMIC_TOPIC_CONFIG: 1,
  DYNAMIC_BROKER_CONFIG: 2,
  DYNAMIC_DEFAULT_BROKER_CONFIG: 3,
  STATIC_BROKER_CONFIG: 4,
  DEFAULT_CONFIG: 5,
  DYNAMIC_BROKER_LOGGER_CONFIG: 6,
  CLIENT_METRICS_CONFIG: 7,
  GROUP_CONFIG: 8,
} as const;

interface EffectiveConfig {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly configSource: number;
  readonly isSensitive: boolean;
}

const BY_NAME: ReadonlyMap<string, TopicConfig> = new Map(
  TOPIC_CONFIGS.map((config) => [config.name, config]),
);

interface Layer {
  readonly configSource: number;
  readonly values: ReadonlyMap<string, string>;
}

/** All configs of a topic with their effective values, by name. */
export function effectiveTopicConfigs(
  view: MetadataView,
  overrides: ReadonlyMap<string, string>,
): readonly EffectiveConfig[] {
  const layers = brokerLayers(view);
  return overrides.size === 0 ? defaultsOf(view, layers) : resolveAll(overrides, layers);
}

interface Defaults {
  readonly layers: readonly Layer[];
  readonly configs: readonly EffectiveConfig[];
}

/** Caches the result for topics without configs of their own, which is most new topics. */
const DEFAULTS = new WeakMap<ReadonlyMap<string, string>, Defaults>();

function defaultsOf(view: MetadataView, layers: readonly Layer[]): readonly EffectiveConfig[] {
  const { properties } = view.node;
  const known = DEFAULTS.get(properties);
  if (known?.layers.every(({ values }, i) => values === layers[i]?.values)) return known.configs;
  const configs = cacheEncoded(resolveAll(new Map(), layers));
  DEFAULTS.set(properties, { layers, configs });
  return configs;
}

function resolveAll(
  overrides: ReadonlyMap<string, string>,
  layers: readonly Layer[],
): EffectiveConfig[] {
  return TOPIC_CONFIGS.filter(({ name, internal = false }) => !internal || overrides.has(name))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map((config) => ({
      name: config.name,
      ...resolve(config, overrides, layers),
      readOnly: false,
      isSensitive: false,
    }));
}

/** The effective value of one topic config, as it was set. */
export function effectiveTopicConfig(view: MetadataView, topic: string, name: string): string {
  return view.configs(ConfigResource.TOPIC, topic).get(name) ?? inheritedTopicConfig(view, name);
}

/** The value of a topic config for the topics that do not set it. */
export function inheritedTopicConfig(view: MetadataView, name: string): string {
  const config = present(BY_NAME.get(name), `Topics have no config ${name}`);
  const { value } = resolve(config, new Map(), brokerLayers(view));
  return present(value, `The config ${name} has no default`);
}

/** The topic defaults that the properties of a controller set, by topic config name. */
export function staticTopicDefaults(
  properties: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const layers = [{ configSource: ConfigSource.STATIC_BROKER_CONFIG, values: properties }];
  const defaults = new Map<string, string>();
  for (const config of TOPIC_CONFIGS) {
    const { value, configSource } = resolve(config, new Map(), layers);
    if (value === null || configSource === ConfigSource.DEFAULT_CONFIG) continue;
    // Every negative value means unlimited retention.
    const unlimited = config.name === "retention.ms" && value.startsWith("-");
    defaults.set(config.name, unlimited ? "-1" : value);
  }
  return defaults;
}

/** The sources of topic defaults; earlier ones take precedence. */
function brokerLayers(view: MetadataView): readonly Layer[] {
  const { nodeId, properties } = view.node;
  return [
    {
      configSource: ConfigSource.DYNAMIC_BROKER_CONFIG,
      values: view.configs(ConfigResource.BROKER, String(nodeId)),
    },
    {
      configSource: ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG,
      values: view.configs(ConfigResource.BROKER, ""),
    },
    { configSource: ConfigSource.STATIC_BROKER_CONFIG, values: properties },
  ];
}

function resolve(
  config: TopicConfig,
  overrides: ReadonlyMap<string, string>,
  layers: readonly Layer[],
): { readonly value: string | null; readonly configSource: number } {
  const own = overrides.get(config.name);
  if (own !== undefined) return { value: own, configSource: ConfigSource.DYNAMIC_TOPIC_CONFIG };
  for (const { configSource, values } of layers) {
    for (const synonym of config.synonyms) {
      const text = values.get(synonym.name);
      if (text !== undefined) return { value: inMilliseconds(synonym, text), configSource };
    }
  }
  return { value: config.default, configSource: ConfigSource.DEFAULT_CONFIG };
}
