/** The records about topics and partitions, as Apache Kafka defines them. */

import { array, type Decoded, int8, int32, schema, string, uuid } from "../schema/schema.ts";

/** ClearElrRecord (record type 28). */
export const clearElrRecord = schema("ClearElrRecord", "0", "0+", {
  topicName: string("0+"),
});

/** PartitionChangeRecord (record type 5). */
export const partitionChangeRecord = schema("PartitionChangeRecord", "0-2", "0+", {
  partitionId: int32("0+", { default: -1 }),
  topicId: uuid("0+"),
  isr: array("0+", "int32", { nullable: "0+", tag: 0, default: null }),
  leader: int32("0+", { tag: 1, default: -2 }),
  replicas: array("0+", "int32", { nullable: "0+", tag: 2, default: null }),
  removingReplicas: array("0+", "int32", { nullable: "0+", tag: 3, default: null }),
  addingReplicas: array("0+", "int32", { nullable: "0+", tag: 4, default: null }),
  leaderRecoveryState: int8("0+", { tag: 5, default: -1 }),
  directories: array("1+", "uuid", { nullable: "1+", tag: 8, default: null }),
  eligibleLeaderReplicas: array("2+", "int32", { nullable: "2+", tag: 6, default: null }),
  lastKnownElr: array("2+", "int32", { nullable: "2+", tag: 7, default: null }),
});

export type PartitionChangeRecord = Decoded<typeof partitionChangeRecord>;

/** PartitionRecord (record type 3). */
export const partitionRecord = schema("PartitionRecord", "0-2", "0+", {
  partitionId: int32("0+", { default: -1 }),
  topicId: uuid("0+"),
  replicas: array("0+", "int32"),
  isr: array("0+", "int32"),
  removingReplicas: array("0+", "int32"),
  addingReplicas: array("0+", "int32"),
  leader: int32("0+", { default: -1 }),
  leaderRecoveryState: int8("0+", { tag: 0 }),
  leaderEpoch: int32("0+", { default: -1 }),
  partitionEpoch: int32("0+", { default: -1 }),
  directories: array("1+", "uuid"),
  eligibleLeaderReplicas: array("2+", "int32", { nullable: "2+", tag: 1, default: null }),
  lastKnownElr: array("2+", "int32", { nullable: "2+", tag: 2, default: null }),
});

export type PartitionRecord = Decoded<typeof partitionRecord>;

/** RemoveTopicRecord (record type 9). */
export const removeTopicRecord = schema("RemoveTopicRecord", "0", "0+", {
  topicId: uuid("0+"),
});

/** TopicRecord (record type 2). */
export const topicRecord = schema("TopicRecord", "0", "0+", {
  name: string("0+"),
  topicId: uuid("0+"),
});
