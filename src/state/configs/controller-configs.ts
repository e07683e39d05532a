/**
 * The dynamic configs of a controller (KIP-919). Quorate applies the defaults of topics and groups.
 * Apache also reconfigures its listeners, threads and metrics, for which Quorate reads only its
 * properties.
 */

import { isOfApache } from "../features/metadata-version.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import { CONTROLLER_DEFAULTS, isDynamicBrokerConfig, listenerConfig } from "./broker-config.ts";

const asProperty = (key: string): string =>
  `Set ${key} in the properties of the controller, and restart it.`;
const asStore = (key: string): string =>
  `To renew a certificate, replace the file of the store, which the controller reloads. Otherwise set ${key} in its properties, and restart it.`;
const noThreads = (): string => "A controller has no thread pools, and needs no replacement.";
const noReporters = (): string => "Read the metrics of the controller from /metrics.";

type Alternatives = ReadonlyMap<string, (key: string) => string>;

/**
 * What Apache 4.3 applies to a controller (`DynamicBrokerConfig.addReconfigurables`,
 * `SocketServer`), with the alternative.
 */
const OF_NODE: Alternatives = new Map([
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
 * The same with the prefix of a controller listener. The stores are
 * `SslConfigs.RECONFIGURABLE_CONFIGS`.
 */
const OF_LISTENER: Alternatives = new Map([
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
 * Why `name` cannot be set for one node; null if it can. A broker with the same id applies the
 * config, and so does an Apache controller of a mixed quorum.
 */
export function controllerConfigProblem(
  view: MetadataView,
  nodeId: number,
  name: string,
): string | null {
  if (view.broker(nodeId) !== null) return null;
  if (CONTROLLER_DEFAULTS.has(name) && isDynamicBrokerConfig(name)) return null;
  const controller = view.controllers().find(({ controllerId }) => controllerId === nodeId);
  if (controller === undefined || isOfApache(controller)) return null;
  return `Controller ${nodeId} does not apply the dynamic config ${name}. ${alternativeTo(name)}`;
}

function alternativeTo(name: string): string {
  const key = listenerConfig(name) ?? name;
  return (
    (OF_NODE.get(key) ?? OF_LISTENER.get(key))?.(key) ??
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

/** Those of one broker resource. `listenerNames` are the listeners of the controller. */
export function ignoredConfigs(
  view: MetadataView,
  resourceName: string,
  listenerNames: readonly string[],
): IgnoredConfig[] {
  const prefixes = new Set(listenerNames.map((name) => `listener.name.${name.toLowerCase()}.`));
  const names = [
    ...OF_NODE.keys(),
    ...[...prefixes].flatMap((prefix) => [...OF_LISTENER.keys()].map((key) => prefix + key)),
  ];
  const stored = view.configs(ConfigResource.BROKER, resourceName);
  return names.flatMap((name) => {
    const value = stored.get(name);
    if (value === undefined) return [];
    return [{ resourceName, name, value, alternative: alternativeTo(name) }];
  });
}
