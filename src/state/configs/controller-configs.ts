/**
 * Kafka lets you set dynamic configs on a controller (KIP-919). Apache then reconfigures its
 * listeners, threads and metrics, but Quorate applies only the defaults for topics and groups. This
 * file recognizes the configs that would have no effect, and says what to do instead.
 */

import { isApacheRegistration } from "../features/metadata-version.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import { CONTROLLER_DEFAULTS, isDynamicBrokerConfig, listenerConfig } from "./broker-config.ts";

const asProperty = (key: string): string =>
  `Set ${key} in the properties of the controller, and restart it.`;
const asStore = (key: string): string =>
  `To renew a certificate, replace the store's file, which the controller reloads. Otherwise set ${key} in its properties, and restart it.`;
const noThreads = (): string => "A controller has no thread pools, so there is nothing to set.";
const noReporters = (): string => "Read the metrics of the controller from /metrics.";

type Alternatives = ReadonlyMap<string, (key: string) => string>;

/**
 * The configs that Apache 4.3 applies to a controller, each with advice for Quorate. The sources
 * are `DynamicBrokerConfig.addReconfigurables` and `SocketServer`.
 */
const NODE_ALTERNATIVES: Alternatives = new Map([
  ["max.connections", asProperty],
  ["max.connections.per.ip", asProperty],
  ["max.connections.per.ip.overrides", asProperty],
  ["max.connection.creation.rate", asProperty],
  ["config.providers", asProperty],
  ["num.io.threads", noThreads],
  ["num.network.threads", noThreads],
  ["metric.reporters", noReporters],
  ["metrics.jmx.include", noReporters],
  ["metrics.jmx.exclude", noReporters],
]);

/**
 * Like `NODE_ALTERNATIVES`, for configs with the prefix of a controller listener. The TLS entries
 * are Kafka's `SslConfigs.RECONFIGURABLE_CONFIGS`.
 */
const LISTENER_ALTERNATIVES: Alternatives = new Map([
  ["max.connections", asProperty],
  ["max.connection.creation.rate", asProperty],
  ["num.network.threads", noThreads],
  ["ssl.key.password", asStore],
  ["ssl.keystore.certificate.chain", asStore],
  ["ssl.keystore.key", asStore],
  ["ssl.keystore.location", asStore],
  ["ssl.keystore.password", asStore],
  ["ssl.keystore.type", asStore],
  ["ssl.truststore.certificates", asStore],
  ["ssl.truststore.location", asStore],
  ["ssl.truststore.password", asStore],
  ["ssl.truststore.type", asStore],
]);

/**
 * Says why a config would have no effect on a Quorate controller, or returns null. We accept any
 * config if the ID belongs to a broker or an Apache controller, which would apply it.
 */
export function controllerConfigProblem(
  view: MetadataView,
  nodeId: number,
  name: string,
): string | null {
  if (view.broker(nodeId) !== null) return null;
  if (CONTROLLER_DEFAULTS.has(name) && isDynamicBrokerConfig(name)) return null;
  const controller = view.controllers().find(({ controllerId }) => controllerId === nodeId);
  if (controller === undefined || isApacheRegistration(controller)) return null;
  return `Controller ${nodeId} does not apply the dynamic config ${name}. ${alternativeTo(name)}`;
}

function alternativeTo(name: string): string {
  const key = listenerConfig(name) ?? name;
  return (
    (NODE_ALTERNATIVES.get(key) ?? LISTENER_ALTERNATIVES.get(key))?.(key) ??
    "If docs/reference/properties.md lists it, set it in the properties of the controller, and restart it."
  );
}

/** A stored config that an Apache controller applies, and Quorate does not. */
export interface IgnoredConfig {
  /** The node id; empty for a default of the cluster. */
  readonly resourceName: string;
  readonly name: string;
  /** Can be a secret. */
  readonly value: string;
  readonly alternative: string;
}

/**
 * The ignored configs that are stored for one node, or as cluster-wide defaults. `listenerNames`
 * are the controller's listeners.
 */
export function ignoredConfigs(
  view: MetadataView,
  resourceName: string,
  listenerNames: readonly string[],
): IgnoredConfig[] {
  const prefixes = new Set(listenerNames.map((name) => `listener.name.${name.toLowerCase()}.`));
  const names = [
    ...NODE_ALTERNATIVES.keys(),
    ...[...prefixes].flatMap((prefix) =>
      [...LISTENER_ALTERNATIVES.keys()].map((key) => prefix + key),
    ),
  ];
  const stored = view.configs(ConfigResource.BROKER, resourceName);
  return names.flatMap((name) => {
    const value = stored.get(name);
    if (value === undefined) return [];
    return [{ resourceName, name, value, alternative: alternativeTo(name) }];
  });
}
