/**
 * Describes the configs of this node, of other brokers, and the cluster-wide defaults of brokers.
 */

import { hashOrder, stringHashCode } from "../java/hash-order.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import {
  brokerConfigType,
  CONTROLLER_DEFAULTS,
  isDynamicBrokerConfig,
  isSensitiveBrokerConfig,
  listenerConfig,
} from "./broker-config.ts";
import {
  type DescribedConfig,
  nodeLayers,
  nodeSynonyms,
  plainText,
  type Synonym,
  sourceOf,
  typeNumber,
} from "./described-config.ts";
import { ConfigSource } from "./effective-config.ts";
import { TOPIC_CONFIGS } from "./topic-config.ts";

/** The cluster-wide dynamic configs that a node applies, in the order of Kafka's hash table. */
export function describeSharedBrokerConfigs(view: MetadataView): DescribedConfig[] {
  const layers = nodeLayers(view);
  return hashOrder([...layers.shared.keys()].sort(), stringHashCode).map((name) => {
    const synonyms = nodeSynonyms(layers, synonymsOf(name), CONTROLLER_DEFAULTS, name);
    const shared = synonyms.filter(
      ({ source }) => source === ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG,
    );
    return describeOne(name, layers.shared.get(name) ?? null, shared);
  });
}

/**
 * The dynamic configs that apply to a broker, by name. The properties of other brokers are not
 * known here.
 */
export function describeDynamicBrokerConfigs(
  view: MetadataView,
  brokerId: number,
): DescribedConfig[] {
  const layers = nodeLayers(view, { nodeId: brokerId, properties: new Map() });
  return [...new Set([...layers.own.keys(), ...layers.shared.keys()])].sort().map((name) => {
    const value = layers.own.get(name) ?? layers.shared.get(name) ?? null;
    const synonyms = nodeSynonyms(layers, synonymsOf(name), CONTROLLER_DEFAULTS, name);
    return describeOne(name, plain(name, value), synonyms);
  });
}

/**
 * The properties and the dynamic configs of this node, by name. An Apache controller returns every
 * config of a broker; this one returns those that a controller uses and those that are set.
 */
export function describeNodeConfigs(view: MetadataView): DescribedConfig[] {
  const { nodeId } = view.node;
  const given = nodeLayers(view);
  const properties = new Map([...given.properties, ["node.id", String(nodeId)]]);
  const layers = { ...given, properties };
  const names = new Set([
    ...CONTROLLER_DEFAULTS.keys(),
    ...properties.keys(),
    ...layers.own.keys(),
    ...layers.shared.keys(),
  ]);
  return [...names].sort().map((name) => {
    const value =
      layers.own.get(name) ??
      layers.shared.get(name) ??
      properties.get(name) ??
      CONTROLLER_DEFAULTS.get(name) ??
      null;
    return describeOne(
      name,
      plain(name, value),
      nodeSynonyms(layers, synonymsOf(name), CONTROLLER_DEFAULTS, name),
    );
  });
}

function describeOne(
  name: string,
  value: string | null,
  synonyms: readonly Synonym[],
): DescribedConfig {
  const isSensitive = isSensitiveBrokerConfig(name);
  return {
    name,
    value: isSensitive ? null : value,
    readOnly: !isDynamicBrokerConfig(name),
    configSource: sourceOf(synonyms),
    isSensitive,
    synonyms,
    configType: typeNumber(brokerConfigType(name)),
    documentation: null,
  };
}

function plain(name: string, text: string | null): string | null {
  const type = brokerConfigType(name);
  if (type === null || type === "CLASS" || type === "PASSWORD") return text;
  return plainText({ type: type === "SHORT" ? "INT" : type }, text);
}

/** Configs with the same meaning in other units, the finest unit first. */
function synonymsOf(name: string): readonly string[] {
  // Kafka uses the interval of the scheduler as the default of log.flush.interval.ms, but not the
  // other way round.
  if (name === "log.flush.scheduler.interval.ms") return [name];
  for (const { synonyms } of TOPIC_CONFIGS) {
    if (synonyms.some((synonym) => synonym.name === name)) return synonyms.map((each) => each.name);
  }
  const base = listenerConfig(name);
  return base === null ? [name] : [name, base];
}
