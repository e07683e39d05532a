/**
 * Each topic must come from a CreateTopics attempt, and each attempt may create at most one topic,
 * as requested.
 */

import { beforeEach, expect, test } from "vitest";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { broken, committed, record, TOPIC_A, TOPIC_B } from "../histories.ts";
import { SERIAL_CONFIG, TopicsAsRequested } from "./topics-as-requested.ts";

let invariant: TopicsAsRequested;

/** Attempt 7 requests two partitions. */
beforeEach(() => {
  invariant = new TopicsAsRequested();
  invariant.onAttempt(7, 2);
});

function creation(topicId: string, serial: string | null, partitions: number): NewRecord[] {
  return [
    record("topic", { name: "orders", topicId }),
    record("config", { resourceName: "orders", name: "cleanup.policy", value: "7" }),
    ...(serial === null
      ? []
      : [record("config", { resourceName: "orders", name: SERIAL_CONFIG, value: serial })]),
    ...Array.from({ length: partitions }, (_, partitionId) =>
      record("partition", { topicId, partitionId }),
    ),
  ];
}

function commit(baseOffset: number, records: readonly NewRecord[]): void {
  const lastOffset = baseOffset + records.length - 1;
  invariant.onCommitted(committed(records, { baseOffset, lastOffset }));
}

test("a topic with the requested number of partitions is accepted", () => {
  commit(0, creation(TOPIC_A, "7", 2));
  commit(5, [record("partition", { topicId: TOPIC_A, partitionId: 2 })]);
});

test("a topic that no attempt requested is reported", () => {
  expect(broken(() => commit(20, creation(TOPIC_A, "8", 2)))).toEqual([
    "topics-as-requested",
    "topic orders at 20 was not requested",
  ]);
});

test("a topic without the config that names its attempt is reported", () => {
  expect(broken(() => commit(20, creation(TOPIC_A, null, 2)))).toEqual([
    "topics-as-requested",
    "topic orders at 20 was not requested",
  ]);
});

test("an attempt that is applied twice is reported", () => {
  commit(0, creation(TOPIC_A, "7", 2));
  commit(5, [record("removeTopic", { topicId: TOPIC_A })]);
  expect(broken(() => commit(6, creation(TOPIC_B, "7", 2)))).toEqual([
    "topics-as-requested",
    "attempt 7 has created orders twice",
  ]);
});

test.each([0, 1, 3])("an attempt for 2 partitions that creates %d is reported", (made) => {
  expect(broken(() => commit(0, creation(TOPIC_A, "7", made)))).toEqual([
    "topics-as-requested",
    `attempt 7 requested 2 partitions of orders and got ${made}`,
  ]);
});
