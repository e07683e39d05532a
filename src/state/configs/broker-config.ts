/**
 * The configs of brokers and controllers: their types, which of them are dynamic (KIP-226), and the
 * defaults of those that a controller uses. Brokers validate the values themselves.
 */

import { Refusal } from "../../base/refusal.ts";
import { parseDouble, parseInteger, trimJava } from "../java/java-text.ts";
import {
  BROKER_CONFIG_NAMES,
  type BrokerConfigType,
  UNDEFINED_DYNAMIC_CONFIGS,
} from "./broker-config-names.ts";
import { type ConfigKey, invalidValue, parseConfig } from "./config-key.ts";
import { GROUP_CONFIGS, GROUP_LIMITS, STREAMS_ASSIGNORS } from "./group-config.ts";
import { TOPIC_CONFIGS } from "./topic-config.ts";

const TYPES = new Map<string, BrokerConfigType>();
const DYNAMIC = new Set<string>(UNDEFINED_DYNAMIC_CONFIGS);

for (const [type, [fixed, dynamic]] of Object.entries(BROKER_CONFIG_NAMES)) {
  for (const name of namesIn(fixed)) TYPES.set(name, type as BrokerConfigType);
  for (const name of namesIn(dynamic)) {
    TYPES.set(name, type as BrokerConfigType);
    DYNAMIC.add(name);
  }
}

for (const name of UNDEFINED_DYNAMIC_CONFIGS) TYPES.set(name, "LONG");

function namesIn(text: string): string[] {
  return text.trim().split(/\s+/);
}

/** Configs that can be set dynamically for one broker, but not as a cluster-wide default. */
const PER_BROKER = /^(ssl\.|sasl\.|listener|principal\.builder\.class$|cordoned\.log\.dirs$)/;
/** Configs that can be a cluster-wide default even with a listener prefix. */
const CLUSTER_LEVEL: ReadonlySet<string> = new Set([
  "max.connections",
  "max.connection.creation.rate",
  "num.network.threads",
]);
const LISTENER_CONFIG = /^listener\.name\.[^.]*\.(.*)$/;

/** A broker config that sets the default for a topic config has the same limits as that config. */
const TOPIC_LIMITS: ReadonlyMap<string, ConfigKey> = new Map(
  TOPIC_CONFIGS.flatMap((config) =>
    config.synonyms
      .filter(({ unitMs }) => unitMs === undefined)
      .map(({ name }) => [name, { ...config, name }] as const),
  ),
);

/** Defaults of LIST configs, for APPEND and SUBTRACT. */
const LIST_DEFAULTS: ReadonlyMap<string, string> = new Map([
  ["listeners", "PLAINTEXT://:9092"],
  ["group.coordinator.rebalance.protocols", "classic,consumer,streams"],
  ["group.consumer.assignors", "uniform,range"],
  ["group.share.assignors", "simple"],
  ["group.streams.assignors", STREAMS_ASSIGNORS],
  ["log.dir", "/tmp/kafka-logs"],
  ["log.cleanup.policy", "delete"],
  ["metric.reporters", "org.apache.kafka.common.metrics.JmxReporter"],
  ["ssl.enabled.protocols", "TLSv1.2,TLSv1.3"],
  ["sasl.enabled.mechanisms", "GSSAPI"],
  ["sasl.kerberos.principal.to.local.rules", "DEFAULT"],
]);

/** The properties that this controller uses, with their defaults; null for none. */
const OWN: readonly (readonly [name: string, byDefault: string | null])[] = [
  ["authorizer.class.name", ""],
  ["auto.leader.rebalance.enable", "true"],
  ["broker.session.timeout.ms", "9000"],
  ["controller.quota.window.num", "11"],
  ["controller.quota.window.size.seconds", "1"],
  ["default.replication.factor", "1"],
  ["delegation.token.expiry.check.interval.ms", "3600000"],
  ["delegation.token.expiry.time.ms", "86400000"],
  ["delegation.token.max.lifetime.ms", "604800000"],
  ["delegation.token.secret.key", null],
  ["delete.topic.enable", "true"],
  ["leader.imbalance.check.interval.seconds", "300"],
  ["metadata.max.idle.interval.ms", "0"],
  ["num.partitions", "1"],
  ["remote.log.storage.system.enable", "false"],
  ["unclean.leader.election.interval.ms", "300000"],
];

/** All properties that have an effect here, by name, with their defaults; null for none. */
export const CONTROLLER_DEFAULTS: ReadonlyMap<string, string | null> = new Map([
  ...OWN,
  ...TOPIC_CONFIGS.flatMap(({ synonyms }) =>
    synonyms.map(({ name, default: byDefault }) => [name, byDefault] as const),
  ),
  ...GROUP_CONFIGS.flatMap(({ synonym, default: byDefault, internal = false }) =>
    synonym === null || internal ? [] : [[synonym, byDefault ?? STREAMS_ASSIGNORS] as const],
  ),
  ...GROUP_LIMITS.flatMap(({ min, max, internal }) =>
    [min, max].flatMap((limit) =>
      limit === undefined || internal ? [] : [[limit[0], String(limit[1])] as const],
    ),
  ),
]);

/** Null when Kafka defines no config with this name. */
export function brokerConfigType(name: string): BrokerConfigType | null {
  return TYPES.get(listenerConfig(name) ?? name) ?? null;
}

/** The configs that can be changed while a broker runs. */
export function dynamicBrokerConfigNames(): Iterable<string> {
  return DYNAMIC;
}

/** The name without its listener prefix; null when it has none. */
export function listenerConfig(name: string): string | null {
  return LISTENER_CONFIG.exec(name)?.[1] ?? null;
}

/** True for secrets and for unknown configs, whose values are never shown. */
export function isSensitiveBrokerConfig(name: string): boolean {
  const type = brokerConfigType(name);
  return type === null || type === "PASSWORD";
}

export function isDynamicBrokerConfig(name: string): boolean {
  return DYNAMIC.has(name);
}

/** The default of a LIST config; null for other types. */
export function brokerListDefault(name: string): string | null {
  return TYPES.get(name) === "LIST" ? (LIST_DEFAULTS.get(name) ?? "") : null;
}

/**
 * Filters stored dynamic configs down to those that a node would apply. `perBroker` says whether
 * they are one broker's configs or the cluster-wide defaults.
 */
export function appliedDynamicConfigs(
  configs: ReadonlyMap<string, string>,
  { perBroker }: { readonly perBroker: boolean },
): ReadonlyMap<string, string> {
  return new Map(
    [...configs].filter(([name, value]) => whyIgnored(name, value, { perBroker }) === null),
  );
}

/**
 * Why a node ignores a dynamic config of one broker, or of all brokers; null if it applies it.
 * Never quotes a secret.
 */
export function whyIgnored(
  name: string,
  value: string,
  { perBroker }: { readonly perBroker: boolean },
): string | null {
  const base = listenerConfig(name);
  const type = brokerConfigType(name);
  if (base === null && type !== null && !DYNAMIC.has(name)) {
    return `${name} cannot be changed while a broker runs. ${staticAdvice(name)}`;
  }
  if (name.startsWith("ssl.")) {
    return `${name} can be changed only for one listener. Set listener.name.<listener>.${name}.`;
  }
  const single = base === null ? PER_BROKER.test(name) : !CLUSTER_LEVEL.has(base);
  if (single && !perBroker)
    return `${name} cannot be a default of all brokers. Set it on each broker.`;
  const limits = TOPIC_LIMITS.get(name);
  if (limits !== undefined) {
    const parsed = parseConfig(limits, value);
    return parsed instanceof Refusal ? parsed.message : null;
  }
  if (type === null || isOfType(type, value)) return null;
  return invalidValue(name, value, `Expected a value of type ${type}`);
}

function staticAdvice(name: string): string {
  const dynamic = dynamicSynonymOf(name);
  return dynamic === null
    ? "Set it in the properties file of the broker, and restart the broker."
    : `Set ${dynamic} instead.`;
}

/**
 * The dynamic equivalent of a config, such as log.retention.ms for log.retention.hours, or null.
 */
export function dynamicSynonymOf(name: string): string | null {
  const { synonyms = [] } =
    TOPIC_CONFIGS.find((config) => config.synonyms.some((one) => one.name === name)) ?? {};
  return synonyms.find((one) => DYNAMIC.has(one.name))?.name ?? null;
}

/**
 * Some properties are read only when a request needs them, and an invalid value would then silently
 * count as the default. This checks their types up front. Returns an error message, or null.
 */
export function typeProblem(properties: ReadonlyMap<string, string>): string | null {
  for (const [name, text] of properties) {
    const type = TYPES.get(name);
    const isReadLater = /^(group|remote)\./.test(name) && CONTROLLER_DEFAULTS.has(name);
    if (isReadLater && type !== undefined && !isOfType(type, text)) {
      return `Invalid ${name}=${text}: expected a value of type ${type}`;
    }
  }
  return null;
}

function isOfType(type: BrokerConfigType, text: string): boolean {
  const trimmed = trimJava(text);
  switch (type) {
    case "INT":
    case "LONG":
    case "SHORT":
      return parseInteger(trimmed, type) !== null;
    case "DOUBLE":
      return parseDouble(trimmed) !== null;
    case "BOOLEAN":
      return /^(true|false)$/i.test(trimmed);
    default:
      return true;
  }
}
