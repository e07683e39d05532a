/**
 * Tells which dynamic configs only a broker can validate, because it checks them against its
 * properties file, its key stores or its running threads. Storing such a value unchecked is
 * dangerous. A broker that rejects one dynamic config drops all the others too (KAFKA-20890),
 * including its retention and `min.insync.replicas`.
 */

import { brokerConfigType, isDynamicBrokerConfig, listenerConfig } from "./broker-config.ts";
import { UNDEFINED_DYNAMIC_CONFIGS } from "./broker-config-names.ts";
import { invalidValue } from "./config-key.ts";
import { TOPIC_CONFIGS } from "./topic-config.ts";

const THROTTLES: readonly string[] = UNDEFINED_DYNAMIC_CONFIGS;

/** Topic configs that are limited by another config, which a broker's properties file may set. */
const HAS_RELATIVE_LIMIT = /^(local\.retention|remote\.copy\.lag|(min|max)\.compaction\.lag)\./;

/** Kafka's own JMX reporter and config providers read these names. */
const BUNDLED_PLUGIN_CONFIG = /^(metrics\.jmx|config\.providers)\./;

const VALIDATED_BY_CONTROLLER: ReadonlySet<string> = new Set([
  ...TOPIC_CONFIGS.filter(({ name }) => !HAS_RELATIVE_LIMIT.test(name)).flatMap(
    ({ synonyms }) => synonyms[0]?.name ?? [],
  ),
  ...THROTTLES,
  // Safe because the controller only lets this list shrink, unless a broker forwarded the change.
  "cordoned.log.dirs",
]);

/**
 * Whether only a broker can validate a config. False for a name that Kafka does not define, which
 * belongs to a plugin or an HTTP broker.
 */
export function needsBrokerValidation(name: string): boolean {
  if (listenerConfig(name) !== null || BUNDLED_PLUGIN_CONFIG.test(name)) return true;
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
  // Brokers reject 0 here, although it is a valid retention.ms for a topic.
  if (name === "log.retention.ms" && Number(value) === 0)
    return invalidValue(name, value, "Value must be -1 (unlimited) or at least 1");
  if (THROTTLES.includes(name) && Number(value) < 0)
    return invalidValue(name, value, "Value must be at least 0");
  return null;
}
