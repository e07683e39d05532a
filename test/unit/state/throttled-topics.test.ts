/** Topics that exceed the mutation quota of the client. */

import { expect, it } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { Prng } from "../../../src/base/prng.ts";
import { ZERO_UUID } from "../../../src/base/uuid.ts";
import type { MutationQuota } from "../../../src/state/quotas/mutation-quota.ts";
import { addTopic, clusterState, uuid } from "./cluster-state.ts";
import { decideCreatePartitions, decideCreateTopics, decideDeleteTopics } from "./decisions.ts";
import { EVERY_PERMISSION } from "./topics/topic-permissions.ts";

const EXCEEDED = ErrorCode.THROTTLING_QUOTA_EXCEEDED;

/**
 * A strict quota that gains one token per second. It is frozen, so a decision that changes it
 * throws.
 */
function quotaOf(tokens: number): MutationQuota {
  return Object.freeze({ bucketKey: "alice", tokens, partitionsPerSecond: 1, strict: true });
}

function cluster() {
  const state = clusterState([{ id: 1 }]);
  addTopic(state, { name: "one", topicId: uuid(1) }, { replicas: [1] });
  addTopic(state, { name: "two", topicId: uuid(2) }, { replicas: [1] }, { replicas: [1] });
  return state;
}

function requested(name: string, numPartitions: number) {
  return { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] };
}

function create(topics: readonly ReturnType<typeof requested>[], quota: MutationQuota) {
  const request = { topics: [...topics], timeoutMs: 1000, validateOnly: false };
  return decideCreateTopics(request, cluster().view(), {
    prng: Prng.fromNumber(1),
    version: 6,
    defaults: { partitions: 4, replicationFactor: 1 },
    permissions: EVERY_PERMISSION,
    quota,
  });
}

it("CreateTopics refuses a topic that exceeds the mutation quota", () => {
  const topics = [requested("new", 3), requested("newer", -1)];
  const { records, response, quotaUsage } = create(topics, quotaOf(1));
  expect(quotaUsage).toMatchObject({ partitions: 3, throttleTimeMs: 2000 });
  expect(create(topics, quotaOf(3)).quotaUsage).toMatchObject({ partitions: 7, throttleTimeMs: 0 });
  expect(records.map(({ type }) => type)).toEqual(["topic", ...Array(3).fill("partition")]);
  expect(response.topics).toMatchObject([
    { name: "new", errorMessage: null, numPartitions: 3 },
    { name: "newer", errorCode: EXCEEDED, errorMessage: null },
  ]);
});

it("CreateTopics charges no mutation quota for an invalid topic", () => {
  const { quotaUsage } = create(
    [
      requested("one", 3),
      requested("bad name", 1),
      { ...requested("wide", 1), replicationFactor: 2 },
    ],
    quotaOf(9),
  );
  expect(quotaUsage?.partitions).toBe(0);
});

it("DeleteTopics refuses a topic that exceeds the mutation quota", () => {
  const quota = quotaOf(0);
  const topics = ["two", "one", "missing"].map((name) => ({ name, topicId: ZERO_UUID }));
  const request = { topics, topicNames: [], timeoutMs: 1000 };
  const { records, response, quotaUsage } = decideDeleteTopics(request, cluster().view(), {
    version: 6,
    enabled: true,
    permissions: EVERY_PERMISSION,
    quota,
  });
  const [accepted, refused] = quotaUsage?.partitions === 2 ? [2, 1] : [1, 2];
  expect(quotaUsage).toMatchObject({ partitions: accepted, throttleTimeMs: 1000 * accepted });
  expect(records).toMatchObject([{ type: "removeTopic", data: { topicId: uuid(accepted) } }]);
  const answers = new Map(response.responses?.map((answer) => [answer.topicId, answer]));
  expect(answers.get(uuid(accepted))?.errorCode ?? 0).toBe(ErrorCode.NONE);
  expect(answers.get(uuid(refused))).toMatchObject({ errorCode: EXCEEDED, errorMessage: null });
});

it("CreatePartitions refuses a topic that exceeds the mutation quota, and charges an invalid topic only if its replicas are invalid", () => {
  const topic = (name: string, count: number, brokerId: number | null = null) => ({
    name,
    count,
    assignments: brokerId === null ? null : [{ brokerIds: [brokerId] }],
  });
  const grow = (one: ReturnType<typeof topic>, quota = quotaOf(0)) => {
    const request = { topics: [one], timeoutMs: 1000, validateOnly: false };
    const context = { prng: Prng.fromNumber(1), permissions: EVERY_PERMISSION, quota };
    const { records, response, quotaUsage } = decideCreatePartitions(
      request,
      cluster().view(),
      context,
    );
    return [records.length, response.results?.[0]?.errorCode ?? 0, quotaUsage?.partitions];
  };
  expect(grow(topic("two", 1))).toEqual([0, ErrorCode.INVALID_PARTITIONS, 0]);
  expect(grow(topic("missing", 9))).toEqual([0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 0]);
  expect(grow(topic("two", 3, 99))).toEqual([0, ErrorCode.INVALID_REPLICA_ASSIGNMENT, 1]);
  expect(grow(topic("two", 5))).toEqual([3, ErrorCode.NONE, 3]);
  expect(grow(topic("one", 3), quotaOf(-1))).toEqual([0, EXCEEDED, 0]);
});
