/** The records about topic policies. All of them are extension records. */

import { array, bool, float64, schema, string, uuid } from "../schema/schema.ts";

/** Adds or replaces a policy. `TopicPolicy` explains its fields. */
export const topicPolicyRecord = schema("TopicPolicyRecord", "0", "0+", {
  name: string("0+"),
  patternType: string("0+"),
  pattern: string("0+"),
  action: string("0+"),
  deletionProtection: bool("0+"),
  bounds: array("0+", {
    name: string("0+"),
    min: string("0+", { nullable: "0+" }),
    max: string("0+", { nullable: "0+" }),
    allowed: array("0+", "string"),
  }),
  namePrefixes: array("0+", "string"),
});

/** Removes a policy. It may already be missing, because Apache's snapshots leave out policies. */
export const removeTopicPolicyRecord = schema("RemoveTopicPolicyRecord", "0", "0+", {
  name: string("0+"),
});

/**
 * Exempts a topic from deletion protection until a time, in ms since 1970. 0 removes the exemption.
 */
export const topicExemptionRecord = schema("TopicExemptionRecord", "0", "0+", {
  topicId: uuid("0+"),
  expirationMs: float64("0+"),
});
