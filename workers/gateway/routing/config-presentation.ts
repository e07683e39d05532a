/** Converts configs to the JSON of Confluent's REST API v3. */

import type { DescribedConfig } from "../../../src/state/configs/described-config.ts";
import { ConfigSource } from "../../../src/state/configs/effective-config.ts";
import type { Links } from "./presentation.ts";

const SOURCES = new Map<number, keyof typeof ConfigSource>(
  Object.entries(ConfigSource).map(([name, number]) => [number, name as keyof typeof ConfigSource]),
);

function sourceName(source: number): keyof typeof ConfigSource | "UNKNOWN" {
  return SOURCES.get(source) ?? "UNKNOWN";
}

function configJson({
  name,
  value,
  readOnly,
  isSensitive,
  configSource,
  synonyms,
}: DescribedConfig) {
  return {
    name,
    value,
    is_default: configSource === ConfigSource.DEFAULT_CONFIG,
    is_read_only: readOnly,
    is_sensitive: isSensitive,
    source: sourceName(configSource),
    synonyms: synonyms.map((synonym) => ({
      name: synonym.name,
      value: synonym.value,
      source: sourceName(synonym.source),
    })),
  };
}

export function topicConfigJson(links: Links, topic: string, config: DescribedConfig) {
  const steps = [
    ["topics", topic],
    ["configs", config.name],
  ] as const;
  return {
    ...links.item("KafkaTopicConfig", steps),
    topic_name: topic,
    ...configJson(config),
  };
}

export function brokerConfigJson(links: Links, brokerId: number, config: DescribedConfig) {
  const steps = [
    ["brokers", brokerId],
    ["configs", config.name],
  ] as const;
  return {
    ...links.item("KafkaBrokerConfig", steps),
    broker_id: brokerId,
    ...configJson(config),
  };
}

export function clusterConfigJson(links: Links, config: DescribedConfig) {
  return {
    ...links.item("KafkaClusterConfig", [["broker-configs", config.name]]),
    config_type: "BROKER" as const,
    ...configJson(config),
  };
}

export function groupConfigJson(links: Links, groupId: string, config: DescribedConfig) {
  const steps = [
    ["groups", groupId],
    ["configs", config.name],
  ] as const;
  return { ...links.item("KafkaGroupConfig", steps), group_id: groupId, ...configJson(config) };
}

export function clientMetricsConfigJson(links: Links, name: string, config: DescribedConfig) {
  const steps = [
    ["client-metrics", name],
    ["configs", config.name],
  ] as const;
  return {
    ...links.item("KafkaClientMetricsConfig", steps),
    subscription_name: name,
    ...configJson(config),
  };
}
