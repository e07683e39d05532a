/** A controller deletes the rows of topics in one step, so their partitions are limited. */

import { expect, test } from "vitest";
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
function viewWith(partitionCount: number): MetadataView {
  const state = clusterState([{ id: 1 }]);
  for (const [i, name] of ["a", "b", "c"].entries())
    addTopic(state, { name, topicId: uuid(i + 1) }, { replicas: [1] });
  const [view, real] = [state.view(), state.view()];
  const topics = real.topics("", 3).map((topic) => ({ ...topic, partitionCount }));
  const first = real.partition(uuid(1), 0);
  return Object.assign(view, {
    topicByName: (name: string) => topics.find((topic) => topic.name === name) ?? null,
    topicById: (id: string) => topics.find(({ topicId }) => topicId === id) ?? null,
    partition: () => first,
  });
}

test("a topic can grow to 200,000 partitions", () => {
  const errorCodes = [200_000, 200_001].map((count) => {
    const topics = [{ name: "a", count, assignments: null }];
    const request = { topics, timeoutMs: 0, validateOnly: true };
    const context = { prng: Prng.fromNumber(1), permissions };
    const { response } = complete(decideCreatePartitions(request, viewWith(199_999), context));
    return response.results?.[0]?.errorCode ?? NONE;
  });
  expect(errorCodes).toEqual([NONE, POLICY_VIOLATION]);
});

test.each([
  [100_000, [NONE, NONE, THROTTLING_QUOTA_EXCEEDED]],
  [300_000, [NONE, THROTTLING_QUOTA_EXCEEDED, THROTTLING_QUOTA_EXCEEDED]],
])(
  "DeleteTopics of topics with %i partitions leaves those beyond 200,000 to a retry",
  (count, expected) => {
    const request = { topics: [], topicNames: ["a", "b", "c"], timeoutMs: 0 };
    const context = { version: 5, enabled: true, permissions };
    const { response } = complete(decideDeleteTopics(request, viewWith(count), context));
    expect(response.responses?.map(({ errorCode = NONE }) => errorCode)).toEqual(expected);
  },
);
