/**
 * Finds the properties that have no effect on a controller, so that its host can report them at the
 * start.
 */

import { brokerConfigType } from "../../../state/configs/broker-config.ts";
import { CLOUDFLARE_PROPERTIES } from "./definitions/quorum-properties.ts";
import { type Properties, splitProperty } from "./listeners.ts";
import { HTTPS_PREFIX, type NodeConfig } from "./node-config.ts";
import { COMMON_NAMES, hasEffect, NODE_NAMES } from "./property-readers.ts";

/** Both lists are sorted. */
export interface IgnoredProperties {
  /** Properties of Kafka or Quorate that have no effect with this host and these listeners. */
  readonly withoutEffect: readonly string[];
  /** Names that neither Kafka nor Quorate defines: typos, or the properties of plug-ins. */
  readonly unknown: readonly string[];
}

/** These have an effect only on Cloudflare. */
export const CLOUDFLARE_NAMES: ReadonlySet<string> = new Set(Object.keys(CLOUDFLARE_PROPERTIES));

/** Properties that Kafka 3.9 or 4.0 defines, but 4.4 no longer does. */
const REMOVED = new Set([
  "alter.config.policy.kraft.compatibility.enable",
  "auto.include.jmx.reporter",
  "broker.id.generation.enable",
  "control.plane.listener.name",
  "controlled.shutdown.max.retries",
  "controlled.shutdown.retry.backoff.ms",
  "delegation.token.master.key",
  "eligible.leader.replicas.enable",
  "group.coordinator.new.enable",
  "group.share.enable",
  "group.share.max.groups",
  "inter.broker.protocol.version",
  "leader.imbalance.per.broker.percentage",
  "log.message.downconversion.enable",
  "log.message.format.version",
  "log.message.timestamp.difference.max.ms",
  "metadata.log.segment.min.bytes",
  "offsets.commit.required.acks",
  "reserved.broker.max.id",
  "share.fetch.max.fetch.records",
]);
const REMOVED_GROUPS = /^(zookeeper|password\.encoder)\./;

/**
 * Longer names without a dot are not printed. Such a "name" is probably a line of a private key,
 * after a line that lacks its trailing backslash.
 */
const MAX_WORD_LENGTH = 20;

/** Pass a null `node` on hosts that do not take their listeners and folders from properties. */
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

/** An unknown name as a message may show it. */
export function printableName(name: string): string {
  return name.includes(".") || name.length <= MAX_WORD_LENGTH
    ? name
    : `of ${name.length} characters`;
}

export function unknownPropertyMessage(name: string): string {
  return `Unknown property ${printableName(name)}. docs/reference/properties.md lists the allowed ones.`;
}

/** Whether Quorate or a release of Kafka defines the name, with or without prefixes. */
function isDefined(name: string): boolean {
  const { key } = splitProperty(name.replace(HTTPS_PREFIX, ""));
  const isListed = [COMMON_NAMES, CLOUDFLARE_NAMES, NODE_NAMES, REMOVED].some((names) =>
    names.has(key),
  );
  return isListed || REMOVED_GROUPS.test(key) || brokerConfigType(key) !== null;
}
