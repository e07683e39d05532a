/** The histories that the invariant `policies-enforced` accepts and rejects. */

import { expect, test } from "vitest";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { committed, record, TOPIC_A, TOPIC_B } from "../histories.ts";
import { PoliciesEnforced } from "./policies-enforced.ts";

const policy = (fields: object) =>
  record("topicPolicy", {
    name: "p",
    patternType: "PREFIXED",
    pattern: "",
    action: "block",
    ...fields,
  });
const bounded = (name: string, min: string | null, max: string | null) =>
  policy({ bounds: [{ name, min, max, allowed: [] }] });
const exception = (name: string, action = "block") =>
  policy({ name: "q", pattern: "a", action, bounds: [{ name, min: null, max: "9", allowed: [] }] });
const partition = (topicId: string) => record("partition", { topicId, replicas: [1] });
const exemption = (expirationMs: number) =>
  record("topicExemption", { topicId: TOPIC_A, expirationMs });

const PROTECTION = policy({ deletionProtection: true });
const DELETION = record("removeTopic", { topicId: TOPIC_A });
const CREATION = [record("topic", { topicId: TOPIC_B, name: "b" }), partition(TOPIC_B)];

/** Topic `a` with one partition precedes the records. */
function observe(records: readonly NewRecord[]): void {
  const first = [record("topic", { topicId: TOPIC_A, name: "a" }), partition(TOPIC_A)];
  new PoliciesEnforced().onCommitted(committed([...first, ...records]));
}

test.each([
  ["an exempt topic is deleted", [PROTECTION, exemption(1), DELETION]],
  [
    "the policy is deleted first",
    [PROTECTION, record("removeTopicPolicy", { name: "p" }), DELETION],
  ],
  ["the policy only warns", [policy({ deletionProtection: true, action: "warn" }), DELETION]],
  ["the policy is for others", [policy({ deletionProtection: true, pattern: "b" }), DELETION]],
  ["a deletion makes room", [bounded("max_topics", null, "1"), DELETION, ...CREATION]],
  ["an older topic grows", [bounded("replication_factor", "2", null), partition(TOPIC_A)]],
  [
    "a narrower policy allows more",
    [bounded("partitions", null, "1"), exception("partitions"), partition(TOPIC_A)],
  ],
])("accepted: %s", (_, records) => {
  expect(() => observe(records)).not.toThrow();
});

test.each([
  ["a is deleted", [PROTECTION, exemption(1), exemption(0), DELETION]],
  ["a brings partitions to 2", [bounded("partitions", null, "1"), partition(TOPIC_A)]],
  ["b brings max_topics to 2", [bounded("max_topics", null, "1"), ...CREATION]],
  ["b brings max_partitions to 2", [bounded("max_partitions", null, "1"), ...CREATION]],
  ["b brings replication_factor to 1", [bounded("replication_factor", "2", null), ...CREATION]],
  ["a is deleted", [PROTECTION, exception("partitions"), DELETION]],
  [
    "a brings partitions to 2",
    [bounded("partitions", null, "1"), exception("partitions", "warn"), partition(TOPIC_A)],
  ],
  [
    "a brings max_partitions to 2",
    [bounded("max_partitions", null, "1"), exception("max_partitions"), partition(TOPIC_A)],
  ],
])("rejected: %s", (fact, records) => {
  expect(() => observe(records)).toThrow(`${fact} against policy p`);
});
