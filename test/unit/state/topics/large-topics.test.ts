/** A controller deletes the rows of topics in one step, so their partitions are limited. */

import { expect, test, vi } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { complete } from "../../../../src/base/steps.ts";
import type { MetadataView } from "../../../../src/state/model/metadata-view.ts";
import { decideCreatePartitions } from "../../../../src/state/topics/decide-create-partitions.ts";
import { decideDeleteTopics } from "../../../../src/state/topics/decide-delete-topics.ts";
import { addTopic, clusterState, uuid } from "../cluster-state.ts";

const { NONE, POLICY_VIOLATION, THROTTLING_QUOTA_EXCEEDED } = ErrorCode;
const permissions = { mayAlter: () => true, mayDescribe: () => true, mayDelete: () => true };

/** The topics a, b and c, each of which reports this number of partitions. */
function viewWith(partitionCount: number, brokers = 1): MetadataView {
  const state = clusterState(Array.from({ length: brokers }, (_, i) => ({ id: i + 1 })));
  for (const [i, name] of ["a", "b", "c"].entries())
    addTopic(state, { name, topicId: uuid(i + 1) }, { replicas: brokers > 1 ? [1, 2] : [1] });
  const [view, real] = [state.view(), state.view()];
  const topics = real.topics("", 3).map((topic) => ({ ...topic, partitionCount }));
  const first = real.partition(uuid(1), 0);
  return Object.assign(view, {
    topicByName: (name: string) => topics.find((topic) => topic.name === name) ?? null,
    topicById: (id: string) => topics.find(({ topicId }) => topicId === id) ?? null,
    partition: () => first,
  });
}

test.each([
  [1, 200_000],
  [200, 32_000],
])("with %i brokers a topic can grow to %i partitions", (brokers, limit) => {
  const errorCodes = [limit, limit + 1].map((count) => {
    const topics = [{ name: "a", count, assignments: null }];
    const request = { topics, timeoutMs: 0, validateOnly: true };
    const context = { prng: Prng.fromNumber(1), permissions };
    const { response } = complete(
      decideCreatePartitions(request, viewWith(limit - 1, brokers), context),
    );
    return response.results?.[0]?.errorCode ?? NONE;
  });
  expect(errorCodes).toEqual([NONE, POLICY_VIOLATION]);
});

test.each([
  [100_000, 1, [NONE, NONE, THROTTLING_QUOTA_EXCEEDED]],
  [100_000, 200, [NONE, THROTTLING_QUOTA_EXCEEDED, THROTTLING_QUOTA_EXCEEDED]],
  [300_000, 1, [NONE, THROTTLING_QUOTA_EXCEEDED, THROTTLING_QUOTA_EXCEEDED]],
])(
  "DeleteTopics of topics with %i partitions on %i brokers leaves those beyond the limit to a retry",
  (count, brokers, expected) => {
    const request = { topics: [], topicNames: ["a", "b", "c"], timeoutMs: 0 };
    const context = { version: 5, enabled: true, permissions };
    const { response } = complete(decideDeleteTopics(request, viewWith(count, brokers), context));
    expect(response.responses?.map(({ errorCode = NONE }) => errorCode)).toEqual(expected);
  },
);

test("DeleteTopics counts each config of a topic as ten partitions", () => {
  const configs = new Map(Array.from({ length: 30 }, (_, i) => [`c${i}`, ""]));
  const errorCodes = [99_700, 99_701].map((count) => {
    const view = Object.assign(viewWith(count), { configs: () => configs });
    const request = { topics: [], topicNames: ["a", "b"], timeoutMs: 0 };
    const context = { version: 5, enabled: true, permissions };
    const { response } = complete(decideDeleteTopics(request, view, context));
    return response.responses?.[1]?.errorCode ?? NONE;
  });
  expect(errorCodes).toEqual([NONE, THROTTLING_QUOTA_EXCEEDED]);
});

test("DeleteTopics does not read the configs of the topics behind its limit", () => {
  const view = viewWith(150_000);
  const configs = vi.spyOn(view, "configs");
  const request = { topics: [], topicNames: ["a", "b", "c"], timeoutMs: 0 };
  complete(decideDeleteTopics(request, view, { version: 5, enabled: true, permissions }));
  expect(configs.mock.calls.map(([, name]) => name)).toEqual(["a", "b"]);
});

test("CreatePartitions leaves topics to a retry once it rewrites 50,000 partitions", () => {
  const view = viewWith(250);
  const topic = view.topicByName("a");
  Object.assign(view, { topicByName: () => topic });
  const topics = Array.from({ length: 203 }, (_, i) => ({
    name: `t${i}`,
    count: 251,
    assignments: null,
  }));
  const request = { topics, timeoutMs: 0, validateOnly: false };
  const context = { prng: Prng.fromNumber(1), permissions };
  const { records, response } = complete(decideCreatePartitions(request, view, context));
  expect(records).toHaveLength(200);
  expect(response.results?.slice(200).map(({ errorCode }) => errorCode)).toEqual(
    Array(3).fill(THROTTLING_QUOTA_EXCEEDED),
  );
});

test("without ALTER on the cluster a topic can grow to 150,000 replicas", () => {
  const errorCodes = [75_000, 75_001].map((count) => {
    const topics = [{ name: "a", count, assignments: null }];
    const request = { topics, timeoutMs: 0, validateOnly: true };
    const context = { prng: Prng.fromNumber(1), permissions, isRestricted: () => true };
    const { response } = complete(decideCreatePartitions(request, viewWith(74_999, 2), context));
    return response.results?.[0]?.errorCode ?? NONE;
  });
  expect(errorCodes).toEqual([NONE, POLICY_VIOLATION]);
});
