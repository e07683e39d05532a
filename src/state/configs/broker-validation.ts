/**
 * Which dynamic configs only a broker can validate. A broker checks them against its file, its
 * stores and its running threads. If one check fails, it drops all the other dynamic configs too
 * (KAFKA-20890), among them its retention and `min.insync.replicas`.
 */

import { brokerConfigType, isDynamicBrokerConfig, listenerConfig } from "./broker-config.ts";
import { UNDEFINED_DYNAMIC_CONFIGS } from "./broker-config-names.ts";
import { invalidValue } from "./config-key.ts";
import { TOPIC_CONFIGS } from "./topic-config.ts";

const THROTTLES: readonly string[] = UNDEFINED_DYNAMIC_CONFIGS;

/** The topic configs whose limit is another config, which the file of a broker can set. */
const HAS_RELATIVE_LIMIT = /^(local\.retention|remote\.copy\.lag|(min|max)\.compaction\.lag)\./;

/** Kafka's own JMX reporter and config providers read these names. */
const OF_BUNDLED_PLUGIN = /^(metrics\.jmx|config\.providers)\./;

const VALIDATED_BY_CONTROLLER: ReadonlySet<string> = new Set([
  ...TOPIC_CONFIGS.filter(({ name }) => !HAS_RELATIVE_LIMIT.test(name)).flatMap(
    ({ synonyms }) => synonyms[0]?.name ?? [],
  ),
  ...THROTTLES,
  // Without a broker, the controller only lets this list shrink.
  "cordoned.log.dirs",
]);

/** False for a name that Kafka does not define: it belongs to a plugin, or to an HTTP broker. */
export function needsBrokerValidation(name: string): boolean {
  if (listenerConfig(name) !== null || OF_BUNDLED_PLUGIN.test(name)) return true;
  if (!isDynamicBrokerConfig(name) || brokerConfigType(name) === "BOOLEAN") return false;
  return !VALIDATED_BY_CONTROLLER.has(name);
}

/**
 * Why a broker rejects, or may reject, a value of the right type; null if no reason is known. Never
 * quotes a secret.
 */
export function rejectionRisk(name: string, value: string): string | null {
  if (needsBrokerValidation(name))
    return `Only a broker can validate ${name}, and a value that it rejects disables its other dynamic configs too. Set it with \`kafka-configs.sh --bootstrap-server <broker>\`.`;
  // A topic accepts 0.
  if (name === "log.retention.ms" && Number(value) === 0)
    return invalidValue(name, value, "Value must be -1 (unlimited) or at least 1");
  if (THROTTLES.includes(name) && Number(value) < 0)
    return invalidValue(name, value, "Value must be at least 0");
  return null;
}
