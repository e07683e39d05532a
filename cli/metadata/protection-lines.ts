// Describes a topic's deletion protection. It also warns if a protected topic inherits configs from
// the brokers' defaults, because changing those defaults could still discard its messages.

import type { KafkaPolicyCheck, KafkaTopicProtection } from "../../client/quorate-client.ts";

type InheritingTopic = KafkaPolicyCheck["inheriting_topics"][number];

/** The answer to whether a topic is protected: "no", "by protect-orders". */
export function protectionText(protection: KafkaTopicProtection): string {
  const { policy_names, exempt_until_timestamp_ms: untilMs, inherited_configs } = protection;
  if (policy_names.length === 0) return "no";
  const policies = `by ${policy_names.join(", ")}`;
  if (untilMs !== null) return `not until ${new Date(untilMs).toISOString()}, then ${policies}`;
  if (inherited_configs.length === 0) return policies;
  return `${policies}, but the brokers decide its ${inherited_configs.join(", ")}`;
}

/**
 * Warns that `subject` depends on the defaults of the brokers, with a command line for each topic.
 */
export function inheritanceWarning(subject: string, topics: readonly InheritingTopic[]): string[] {
  if (topics.length === 0) return [];
  const lines = [
    `Warning: the brokers' defaults can still discard messages of ${subject}. To prevent that, run:`,
    ...topics.map((topic) => `  ${remedyOf(topic)}`),
  ];
  if (topics.every(isKnown)) return lines;
  return [
    ...lines,
    "Replace each <value> with the topic's current setting, which the controller cannot see. `kafka-configs.sh --bootstrap-server <broker> --describe --all --topic <topic>` shows these settings.",
    "An unknown retention counts as unlimited, so you must unprotect the topic to set any limit.",
  ];
}

function isKnown({ configs }: InheritingTopic): boolean {
  return configs.every(({ value }) => value !== null);
}

function remedyOf(topic: InheritingTopic): string {
  const { topic_name: topicName, configs } = topic;
  const pairs = configs.map(({ name, value }) => `${name}=${value ?? "<value>"}`);
  const change = `quorate config set ${pairs.join(" ")} --topic ${topicName}`;
  if (isKnown(topic)) return change;
  return `quorate topic unprotect ${topicName}; ${change}; quorate topic protect ${topicName}`;
}
