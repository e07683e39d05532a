/** Routes that protect and exempt a topic, and that show both. */

import type { TopicProtection } from "../../../src/state/policies/policy-set.ts";
import { kafkaError } from "../http/kafka-error.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { consistencyQuery, requireTopicName, topicName } from "../routing/parameters.ts";
import type { Links } from "../routing/presentation.ts";
import { DESCRIBE_CLUSTER, type Route, route, UNKNOWN_TOPIC } from "../routing/route.ts";
import { POLICY_SCHEMAS } from "../schemas/policy-schemas.ts";
import { CHANGE } from "./policies.ts";
import { onTopicOfPath, TOPIC } from "./topics.ts";

const PROTECTION = {
  path: `${TOPIC}/protection`,
  params: { topic_name: topicName },
  responses: {
    200: { description: "The protection.", schema: POLICY_SCHEMAS.KafkaTopicProtection },
  },
} as const;

function protectionJson(links: Links, topic: string, protection?: TopicProtection | null) {
  if (!protection) throw kafkaError("UNKNOWN_TOPIC_OR_PARTITION", null);
  return {
    ...links.singleton("KafkaTopicProtection", `topics/${topic}/protection`),
    topic_name: topic,
    is_protected: protection.isProtected,
    policy_names: protection.policyNames,
    exempt_until_timestamp_ms: protection.exemptUntilMs,
    inherited_configs: protection.inheritedConfigs,
  };
}

const getProtection = route({
  ...PROTECTION,
  method: "GET",
  operationId: "getTopicProtection",
  client: "topics.getProtection",
  tag: "Policies",
  summary: "Tell whether a topic is protected",
  query: consistencyQuery,
  errors: UNKNOWN_TOPIC,
  permission: { operation: "DESCRIBE", resourceType: "TOPIC", resource: onTopicOfPath },
  async handle(call) {
    const name = requireTopicName(call.params.topic_name);
    const { protection } = await call.quorumClient.read({ what: "topic-protection", name });
    return call.ok(protectionJson(call.links, name, protection));
  },
});

function protectionChange(
  what: "protect" | "unprotect",
  texts: Pick<Route, "method" | "summary"> & { description: string; refusal: string },
): Route {
  const { refusal, ...declaration } = texts;
  return route({
    ...CHANGE,
    ...PROTECTION,
    ...declaration,
    operationId: `${what}Topic`,
    client: `topics.${what}`,
    errors: { ...UNKNOWN_TOPIC, 40002: refusal },
    async handle(call) {
      const topic = requireTopicName(call.params.topic_name);
      const reply = await call.quorumClient.call("change-policy", { change: { what, topic } });
      return call.ok({
        ...protectionJson(call.links, topic, reply.protection),
        written_configs: reply.writtenConfigs,
      });
    },
  });
}

const protect = protectionChange("protect", {
  method: "PUT",
  summary: "Protect a topic from deletion, and from configs that discard its messages",
  description:
    "Adds the policy protect-{topic_name}, and ends the topic's exemption if it has one. " +
    "If the topic inherits its retention or cleanup policy from a default that the " +
    "controller knows, the value is copied into the topic's own configs.",
  refusal:
    "Another policy has that name, there are too many policies, or the quorum has Apache voters.",
});

const unprotect = protectionChange("unprotect", {
  method: "DELETE",
  summary: "Exempt a topic from deletion protection for an hour",
  description:
    "The policies stay in place, and their other limits still apply. Nothing changes if " +
    "the topic is not protected.",
  refusal: "Too many topics are exempt.",
});

const listExemptions = route({
  method: "GET",
  path: `${CLUSTER}/policy-exemptions`,
  operationId: "listExemptions",
  client: "policies.listExemptions",
  tag: "Policies",
  summary: "List the topics that are exempt from deletion protection",
  description: "Lists only the topics that you may describe, sorted by name.",
  query: consistencyQuery,
  responses: {
    200: { description: "The current exemptions.", schema: POLICY_SCHEMAS.KafkaTopicExemptionList },
  },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const { exemptions } = await call.quorumClient.read({ what: "exemptions" });
    const data = exemptions.map(({ topic, expirationMs }) => ({
      ...call.links.singleton("KafkaTopicExemption", `topics/${topic}/protection`),
      topic_name: topic,
      exempt_until_timestamp_ms: expirationMs,
    }));
    return call.ok(call.links.list("KafkaTopicExemptionList", [], "policy-exemptions", data));
  },
});

export const protectionRoutes: readonly Route[] = [
  getProtection,
  protect,
  unprotect,
  listExemptions,
];
