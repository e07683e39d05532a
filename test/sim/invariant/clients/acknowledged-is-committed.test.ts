/**
 * An acknowledged write must be in the committed log, at the offset of its response, and must stay
 * there.
 */

import { expect, test } from "vitest";
import {
  acknowledgement,
  broken,
  committed,
  finalReplica,
  finalWorld,
  record,
  TOPIC_A,
  TOPIC_B,
} from "../histories.ts";
import { AcknowledgedIsCommitted } from "./acknowledged-is-committed.ts";

const CREATE = { kind: "create", name: "orders", partitions: 2 } as const;
const CREATED = { kind: "created", topicId: TOPIC_A } as const;
const GROW = { kind: "grow", name: "orders", count: 3 } as const;
const DELETE = { kind: "delete", name: "orders" } as const;

const creation = [
  record("topic", { name: "orders", topicId: TOPIC_A }),
  record("partition", { topicId: TOPIC_A, partitionId: 0 }),
  record("partition", { topicId: TOPIC_A, partitionId: 1 }),
];
const growth = [record("partition", { topicId: TOPIC_A, partitionId: 2 })];
const removal = [record("removeTopic", { topicId: TOPIC_A })];

/** A topic is created at offsets 0 to 2, extended at 3 and deleted at 4. */
function afterOneTopic(): AcknowledgedIsCommitted {
  const invariant = new AcknowledgedIsCommitted();
  invariant.onCommitted(committed(creation));
  invariant.onCommitted(committed(growth, { baseOffset: 3, lastOffset: 3 }));
  invariant.onCommitted(committed(removal, { baseOffset: 4, lastOffset: 4 }));
  return invariant;
}

test("acknowledged writes at the offsets of their records are accepted", () => {
  const invariant = afterOneTopic();
  invariant.onAcknowledged(acknowledgement(CREATE, CREATED, { offset: 2 }), 5);
  invariant.onAcknowledged(acknowledgement(GROW, { kind: "grown" }, { offset: 3 }), 5);
  invariant.onAcknowledged(acknowledgement(DELETE, { kind: "deleted", topicId: TOPIC_A }), 5);
  invariant.onAcknowledged(acknowledgement(DELETE, { kind: "deleted", topicId: null }), 5);
  invariant.onEnd(finalWorld());
});

test("acknowledged writes without an offset are accepted when the log has their records anywhere", () => {
  const invariant = afterOneTopic();
  invariant.onAcknowledged(acknowledgement(CREATE, CREATED), 5);
  invariant.onAcknowledged(acknowledgement(GROW, { kind: "grown" }), 5);
});

test("reads and refusals need no records in the log", () => {
  const invariant = new AcknowledgedIsCommitted();
  const describe = { kind: "describe", name: "orders" } as const;
  invariant.onAcknowledged(acknowledgement(describe, { kind: "described", topic: null }), 0);
  invariant.onAcknowledged(acknowledgement(CREATE, { kind: "no-effect" }), 0);
});

test("a write that is acknowledged before its offset is committed is reported", () => {
  const invariant = afterOneTopic();
  expect(
    broken(() => invariant.onAcknowledged(acknowledgement(CREATE, CREATED, { offset: 2 }), 2)),
  ).toEqual([
    "acknowledged-is-committed",
    "create of orders is answered at offset 2, committed up to 2",
  ]);
});

test("an acknowledged creation that is missing from the log is reported", () => {
  const invariant = afterOneTopic();
  const created = { kind: "created", topicId: TOPIC_B } as const;
  expect(broken(() => invariant.onAcknowledged(acknowledgement(CREATE, created), 5))).toEqual([
    "acknowledged-is-committed",
    `create of orders is acknowledged but not in the log: orders created as ${TOPIC_B}`,
  ]);
});

test("an acknowledged creation with the offset of another record is reported", () => {
  const invariant = afterOneTopic();
  expect(
    broken(() => invariant.onAcknowledged(acknowledgement(CREATE, CREATED, { offset: 3 }), 5)),
  ).toEqual([
    "acknowledged-is-committed",
    `create of orders is acknowledged but not in the log: orders created as ${TOPIC_A} at 3`,
  ]);
});

test("an acknowledged deletion that is missing from the log is reported", () => {
  const invariant = afterOneTopic();
  const deleted = { kind: "deleted", topicId: TOPIC_B } as const;
  expect(broken(() => invariant.onAcknowledged(acknowledgement(DELETE, deleted), 5))).toEqual([
    "acknowledged-is-committed",
    `delete of orders is acknowledged but not in the log: ${TOPIC_B} removed`,
  ]);
});

test("an acknowledged CreatePartitions that created too few partitions is reported", () => {
  const invariant = afterOneTopic();
  const grow = { ...GROW, count: 4 };
  expect(
    broken(() => invariant.onAcknowledged(acknowledgement(grow, { kind: "grown" }), 5)),
  ).toEqual([
    "acknowledged-is-committed",
    "grow of orders is acknowledged but not in the log: orders grown to 4",
  ]);
});

test("a controller that has lost committed records at the end is reported", () => {
  const invariant = afterOneTopic();
  const replicas = [finalReplica(), finalReplica({ id: 2, highWatermark: 4 })];
  expect(broken(() => invariant.onEnd(finalWorld({ replicas })))).toEqual([
    "acknowledged-is-committed",
    "2 has lost offset 4 of 5 committed offsets",
  ]);
});
