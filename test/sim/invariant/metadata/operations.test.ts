/** The histories that the invariant `operations` accepts and rejects. */

import { expect, test } from "vitest";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { broken, committed, record, TOPIC_A } from "../histories.ts";
import { Operations } from "./operations.ts";

const RUNNING = { state: "running", endedMs: -1, rateBytesPerSecond: 5, maxMovesPerBroker: 1 };
const MOVE = { topicId: TOPIC_A, partitionIndex: 0, from: [1], to: [2] };

const operation = (fields: object = {}) => record("operation", { ...RUNNING, ...fields });

function throttles(list: string | null, rate: string | null): NewRecord[] {
  const name = "follower.replication.throttled";
  return [
    record("config", { resourceType: 2, resourceName: "a", name: `${name}.replicas`, value: list }),
    record("config", { resourceType: 4, resourceName: "2", name: `${name}.rate`, value: rate }),
  ];
}

const START = [...throttles("0:2", "5"), operation({ moves: [MOVE] })];

function observe(batches: readonly (readonly NewRecord[])[]): void {
  const invariant = new Operations();
  const first = [record("topic", { topicId: TOPIC_A, name: "a" }), operation()];
  for (const records of [first, ...batches]) invariant.onCommitted(committed(records));
}

test("a move may start with its throttles and end with their removal", () => {
  expect(() => observe([START, [...throttles(null, null), operation()]])).not.toThrow();
});

test.each([
  [
    "follower.replication.throttled.rate of broker 2 remains",
    [START, [...throttles(null, "5"), operation()]],
  ],
  ["the copy to broker 2 starts without the rate 5", [[operation({ moves: [MOVE] })]]],
  ["a move starts in the state paused", [[operation({ state: "paused" })], START]],
  [
    "broker 2 receives more than 1 copies",
    [START, [operation({ moves: [MOVE, { ...MOVE, partitionIndex: 1 }] })]],
  ],
  [
    "the leaving broker 1 gets a replica",
    [[operation({ leavingBrokerIds: [1] }), record("partition", { replicas: [1] })]],
  ],
])("an operation is wrong if %s", (fact, batches) => {
  expect(broken(() => observe(batches))).toEqual(["operations", fact]);
});
