/** Schemas of topic policies, of their violations, and of the protection of a topic. */

import * as v from "valibot";
import { PATTERN_TYPES, POLICY_ACTIONS } from "../../../src/state/model/topic-policy.ts";
import { MAX_REPORTED_VIOLATIONS } from "../../../src/state/policies/existing-violations.ts";
import { count, item, list } from "./common-schemas.ts";

/** The descriptions of the fields that requests and responses share. */
const MEANINGS = {
  pattern_type: "How pattern selects topics, as in an ACL.",
  pattern: "The name or the prefix of the selected topics. The empty prefix selects all.",
  action: "block refuses a violation. warn accepts it. Both log and count it.",
  deletion_protection: "Refuse the deletion of a topic, and configs that discard its messages.",
  partitions: "The allowed numbers of partitions of a topic.",
  replication_factor: "The allowed numbers of replicas of a partition.",
  configs: "Bounds on the effective configs of a topic. Each has a range or allowed values.",
  max_topics: "The limit on the number of selected topics.",
  max_partitions: "The limit on the partitions of all selected topics together.",
  name_prefixes:
    "If this list is not empty, a new topic's name must begin with one of its prefixes.",
  min: "The lowest allowed value.",
  max: "The highest allowed value.",
  allowed: "The allowed values.",
};

export function policyField<S extends v.GenericSchema>(name: keyof typeof MEANINGS, schema: S) {
  return v.pipe(schema, v.description(MEANINGS[name]));
}

/** The fields of a bound whose ends have this schema. */
export const range = <S extends v.GenericSchema>(end: S) => ({
  min: v.optional(policyField("min", end)),
  max: v.optional(policyField("max", end)),
});
const policyName = v.pipe(v.string(), v.description("The name of the policy."));
const action = policyField("action", v.picklist(POLICY_ACTIONS));

const KafkaPolicy = item("KafkaPolicy", {
  policy_name: policyName,
  pattern_type: policyField("pattern_type", v.picklist(PATTERN_TYPES)),
  pattern: policyField("pattern", v.string()),
  action,
  deletion_protection: policyField("deletion_protection", v.boolean()),
  partitions: v.optional(policyField("partitions", v.strictObject(range(count)))),
  replication_factor: v.optional(policyField("replication_factor", v.strictObject(range(count)))),
  configs: policyField(
    "configs",
    v.array(
      v.strictObject({
        name: v.string(),
        ...range(v.string()),
        allowed: policyField("allowed", v.array(v.string())),
      }),
    ),
  ),
  max_topics: v.optional(policyField("max_topics", count)),
  max_partitions: v.optional(policyField("max_partitions", count)),
  name_prefixes: policyField("name_prefixes", v.array(v.string())),
});

const Violation = v.strictObject({
  policy_name: policyName,
  action,
  topic_name: v.pipe(
    v.nullable(v.string()),
    v.description("The topic; null for a violation of max_topics or max_partitions."),
  ),
  problem: v.pipe(v.string(), v.description("Names the value and the bound.")),
});

const InheritingTopic = v.strictObject({
  topic_name: v.string(),
  configs: v.pipe(
    v.array(
      v.strictObject({
        name: v.string(),
        value: v.pipe(v.nullable(v.string()), v.description("Null if it is unknown.")),
      }),
    ),
    v.description("The configs to set on the topic, with the values that the brokers use."),
  ),
});

const KafkaTopicExemption = item("KafkaTopicExemption", {
  topic_name: v.string(),
  exempt_until_timestamp_ms: v.pipe(count, v.description("When the exemption ends.")),
});

export const POLICY_SCHEMAS = {
  KafkaPolicy,
  KafkaPolicyList: list("KafkaPolicyList", KafkaPolicy),
  KafkaPolicyCheck: item("KafkaPolicyCheck", {
    violation_count: v.pipe(count, v.description("The number of all violations.")),
    violations: v.pipe(
      v.array(Violation),
      v.description(
        `The first ${MAX_REPORTED_VIOLATIONS}: violations of max_topics and max_partitions come first, and the rest are sorted by topic.`,
      ),
    ),
    inheriting_topic_count: v.pipe(
      count,
      v.description(
        "The number of protected topics that take their retention or cleanup policy from the brokers.",
      ),
    ),
    inheriting_topics: v.pipe(
      v.array(InheritingTopic),
      v.description(
        `The first ${MAX_REPORTED_VIOLATIONS} of those topics. They do not count as violations.`,
      ),
    ),
  }),
  KafkaTopicExemption,
  KafkaTopicExemptionList: list("KafkaTopicExemptionList", KafkaTopicExemption),
  KafkaTopicProtection: item("KafkaTopicProtection", {
    topic_name: v.string(),
    is_protected: v.pipe(v.boolean(), v.description("Whether a deletion would be refused now.")),
    policy_names: v.pipe(
      v.array(v.string()),
      v.description("The blocking policies with deletion protection that select the topic."),
    ),
    exempt_until_timestamp_ms: v.pipe(
      v.nullable(count),
      v.description("When the exemption of the topic ends; null without one."),
    ),
    inherited_configs: v.pipe(
      v.array(v.string()),
      v.description(
        "The configs that can discard messages, and that the topic takes from the brokers. Protection cannot guarantee them.",
      ),
    ),
    written_configs: v.optional(
      v.pipe(
        v.array(v.strictObject({ name: v.string(), value: v.string() })),
        v.description(
          "The defaults that were copied into the topic's configs. Only protectTopic returns " +
            "this field.",
        ),
      ),
    ),
  }),
};
