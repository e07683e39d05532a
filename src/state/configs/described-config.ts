/**
 * Builds the entries of a DescribeConfigs response. Each lists its "synonyms" (KIP-226): all the
 * places that set a value for the config, in order of precedence.
 */

import { Refusal } from "../../base/refusal.ts";
import { SeededSet } from "../../base/seeded-keys.ts";
import { ConfigResource, type MetadataView, type NodeConfig } from "../model/metadata-view.ts";
import { appliedDynamicConfigs, isSensitiveBrokerConfig } from "./broker-config.ts";
import type { BrokerConfigType } from "./broker-config-names.ts";
import { type ConfigKey, type ConfigType, configText, parseConfig } from "./config-key.ts";
import { ConfigSource } from "./effective-config.ts";

/** A value of the config itself or of a config that it defaults to, and its source. */
export interface Synonym {
  readonly name: string;
  readonly value: string | null;
  readonly source: number;
}

export interface DescribedConfig {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly configSource: number;
  readonly isSensitive: boolean;
  readonly synonyms: readonly Synonym[];
  readonly configType: number;
  /** Always null: Kafka's documentation of configs is not included. */
  readonly documentation: null;
}

/** The type numbers of DescribeConfigs; unknown types have 0. */
const TYPE_NUMBERS: Readonly<Record<BrokerConfigType, number>> = {
  BOOLEAN: 1,
  STRING: 2,
  INT: 3,
  SHORT: 4,
  LONG: 5,
  DOUBLE: 6,
  LIST: 7,
  CLASS: 8,
  PASSWORD: 9,
};

export function typeNumber(type: BrokerConfigType | null): number {
  return type === null ? 0 : TYPE_NUMBERS[type];
}

/**
 * Describes a config that is neither sensitive nor read-only. The source is that of its first
 * synonym.
 */
export function describeConfig(
  { name, type }: { readonly name: string; readonly type: ConfigType },
  value: string | null,
  synonyms: readonly Synonym[],
): DescribedConfig {
  return {
    name,
    value,
    readOnly: false,
    configSource: sourceOf(synonyms),
    isSensitive: false,
    synonyms,
    configType: typeNumber(type),
    documentation: null,
  };
}

/**
 * Describes a config of a topic or a group: its own value if it is set, else the default of the
 * node.
 */
export function describeOwnConfig(
  config: ConfigKey,
  own: { readonly text: string | undefined; readonly source: number },
  shared: { readonly text: string | null; readonly synonyms: readonly Synonym[] },
): DescribedConfig {
  if (own.text === undefined) {
    return describeConfig(config, plainText(config, shared.text), shared.synonyms);
  }
  const value = ownText(config, own.text);
  const { name } = config;
  return describeConfig(config, value, [{ name, value, source: own.source }, ...shared.synonyms]);
}

export function sourceOf(synonyms: readonly Synonym[]): number {
  return synonyms[0]?.source ?? ConfigSource.DEFAULT_CONFIG;
}

/** The value that is set on the resource. Kafka does not parse its internal configs. */
function ownText(key: ConfigKey, text: string): string {
  return (key.internal ?? false) ? text : (plainText(key, text) ?? text);
}

/**
 * The normalized form of a value; a list of choices without duplicates. Invalid values stay as they
 * are.
 */
export function plainText(
  { type, oneOf, distinct = oneOf !== undefined }: Pick<ConfigKey, "type" | "oneOf" | "distinct">,
  text: string | null,
): string | null {
  if (text === null) return null;
  const value = parseConfig({ name: "", type, default: null }, text);
  if (value instanceof Refusal) return text;
  return configText(distinct && typeof value === "object" ? [...new SeededSet(value)] : value);
}

/**
 * Where a node's broker configs come from, in order of precedence: its own dynamic configs, the
 * cluster-wide defaults, and its properties.
 */
export interface NodeLayers {
  readonly own: ReadonlyMap<string, string>;
  readonly shared: ReadonlyMap<string, string>;
  readonly properties: ReadonlyMap<string, string>;
}

type Configs = ReadonlyMap<string, string>;

/** Caches `appliedDynamicConfigs`, which every topic and group in a request needs. */
const APPLIED = { own: new WeakMap<Configs, Configs>(), shared: new WeakMap<Configs, Configs>() };

function applied(stored: Configs, layer: keyof typeof APPLIED): Configs {
  const known = APPLIED[layer].get(stored);
  if (known !== undefined) return known;
  const configs = appliedDynamicConfigs(stored, { perBroker: layer === "own" });
  APPLIED[layer].set(stored, configs);
  return configs;
}

export function nodeLayers(view: MetadataView, node: NodeConfig = view.node): NodeLayers {
  const { nodeId, properties } = node;
  const { BROKER } = ConfigResource;
  return {
    own: applied(view.configs(BROKER, String(nodeId)), "own"),
    shared: applied(view.configs(BROKER, ""), "shared"),
    properties,
  };
}

/**
 * The values that are set for any of `names`, in order of precedence and then in the order of
 * `names`. The list starts at the first value for `first`, and is empty if that has no value.
 */
export function nodeSynonyms(
  { own, shared, properties }: NodeLayers,
  names: readonly string[],
  defaults: ReadonlyMap<string, string | null>,
  first = names[0],
): Synonym[] {
  const layers: readonly (readonly [ReadonlyMap<string, string | null>, number])[] = [
    [own, ConfigSource.DYNAMIC_BROKER_CONFIG],
    [shared, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG],
    [properties, ConfigSource.STATIC_BROKER_CONFIG],
    [defaults, ConfigSource.DEFAULT_CONFIG],
  ];
  const found = layers.flatMap(([values, source]) =>
    names.flatMap((name) => {
      const value = values.get(name) ?? null;
      if (value === null) return [];
      return [{ name, value: isSensitiveBrokerConfig(name) ? null : value, source }];
    }),
  );
  const start = found.findIndex(({ name }) => name === first);
  return start < 0 ? [] : found.slice(start);
}
