/** Finds the properties that have no effect on a controller, so that its host can report them at the start. */

import { brokerConfigType, CONTROLLER_DEFAULTS } from "../../state/configs/broker-config.ts";
import { GROUP_LIMITS } from "../../state/configs/group-config.ts";
import {
  NODE_PROPERTIES,
  SASL_LISTENER_PROPERTIES,
  TLS_PROPERTIES,
} from "./definitions/listener-properties.ts";
import { CLOUDFLARE_PROPERTIES } from "./definitions/quorum-properties.ts";
import { listenerPrefix, type Properties, splitProperty, usesSasl, usesTls } from "./listeners.ts";
import { HTTPS_PREFIX, type NodeConfig } from "./node-config.ts";
import { CLASS_PROPERTIES, usesClass } from "./refused-properties.ts";
import { COMMON_PROPERTIES } from "./typed-property.ts";

/** Both lists are sorted. */
export interface IgnoredProperties {
  /** Properties of Kafka or Quorate that have no effect with this host and these listeners. */
  readonly withoutEffect: readonly string[];
  /** Names that neither Kafka nor Quorate defines: typos, or the properties of plug-ins. */
  readonly unknown: readonly string[];
}

/** These have an effect on every host. */
const OF_CONTROLLER: ReadonlySet<string> = new Set([
  ...CONTROLLER_DEFAULTS.keys(),
  ...GROUP_LIMITS.flatMap(({ min, max }) => [min?.[0] ?? [], max?.[0] ?? []].flat()),
  ...Object.keys(COMMON_PROPERTIES),
]);

/** These have an effect only on Cloudflare. */
export const OF_CLOUDFLARE: ReadonlySet<string> = new Set(Object.keys(CLOUDFLARE_PROPERTIES));

/** These have an effect only with `quorate controller`. */
const OF_NODE = new Set(Object.keys(NODE_PROPERTIES));

/** These have an effect on a listener with TLS. */
const OF_TLS = new Set(Object.keys(TLS_PROPERTIES));

/** These have an effect on a listener with SASL. */
const OF_SASL = new Set(Object.keys(SASL_LISTENER_PROPERTIES));

/** These have an effect with the prefixes of such a listener and a mechanism. */
const OF_MECHANISM = namesIn("connections.max.reauth.ms sasl.jaas.config");

/** Kafka 3.9 or 4.0 defines these, and 4.4 does not. */
const REMOVED = namesIn(`
  alter.config.policy.kraft.compatibility.enable auto.include.jmx.reporter broker.id.generation.enable
  control.plane.listener.name controlled.shutdown.max.retries controlled.shutdown.retry.backoff.ms
  delegation.token.master.key eligible.leader.replicas.enable group.coordinator.new.enable
  group.share.enable group.share.max.groups inter.broker.protocol.version
  leader.imbalance.per.broker.percentage log.message.downconversion.enable log.message.format.version
  log.message.timestamp.difference.max.ms metadata.log.segment.min.bytes offsets.commit.required.acks
  reserved.broker.max.id share.fetch.max.fetch.records
`);
const REMOVED_GROUPS = /^(zookeeper|password\.encoder)\./;

/** `node` is null on the hosts whose listeners and folders do not come from properties. */
export function ignoredProperties(
  properties: Properties,
  node: NodeConfig | null,
): IgnoredProperties {
  const ignored = [...properties.keys()]
    .filter((name) => !hasEffect(properties, name, node))
    .sort();
  return {
    withoutEffect: ignored.filter(isDefined),
    unknown: ignored.filter((name) => !isDefined(name)),
  };
}

/** Whether the controller reads the property `name`. */
export function hasEffect(properties: Properties, name: string, node: NodeConfig | null): boolean {
  const names = node?.listeners.map((one) => one.name);
  const { listener, mechanism, key } = splitProperty(name, names);
  if (OF_CONTROLLER.has(name)) return true;
  // The classes that are not refused are those whose behaviour Quorate has.
  if (CLASS_PROPERTIES.has(name))
    return node === null || usesClass(name, node.listeners, node.httpListener.protocol === "https");
  if (node === null) return false;
  if (OF_NODE.has(name)) return true;
  if (name === "sasl.mechanism.controller.protocol") {
    return usesSasl(node.listeners[0].securityProtocol);
  }
  const protocols = node.listeners
    .filter((one) =>
      listener === null ? !properties.has(listenerPrefix(one.name) + name) : one.name === listener,
    )
    .map(({ securityProtocol }) => securityProtocol);
  if (node.httpListener.protocol === "https" && appliesToHttps(name)) return true;
  if (CLASS_PROPERTIES.has(key)) return protocols.length > 0;
  if (mechanism !== null) return OF_MECHANISM.has(key) && protocols.some(usesSasl);
  if (OF_SASL.has(key)) return protocols.some(usesSasl);
  return OF_TLS.has(key) && protocols.some(usesTls);
}

/** HTTPS requests certificates only by a property with its prefix. It maps no principals, and opens no connections. */
function appliesToHttps(name: string): boolean {
  const key = name.replace(HTTPS_PREFIX, "");
  if (key === "ssl.client.auth") return key !== name;
  return OF_TLS.has(key) && !/^ssl\.(principal|endpoint)\./.test(key);
}

function isDefined(name: string): boolean {
  const { key } = splitProperty(name.replace(HTTPS_PREFIX, ""));
  const isListed = [OF_CONTROLLER, OF_CLOUDFLARE, OF_NODE, REMOVED].some((names) => names.has(key));
  return isListed || REMOVED_GROUPS.test(key) || brokerConfigType(key) !== null;
}

function namesIn(text: string): ReadonlySet<string> {
  return new Set(text.trim().split(/\s+/));
}
