/** A controller deletes the rows of topics in one step, so their partitions are limited. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { complete } from "../../../../src/base/steps.ts";
import type { MetadataView } from "../../../../src/state/model/metadata-view.ts";
import { decideCreatePartitions } from "../../../../src/state/topics/decide-create-partitions.ts";
import { decideDeleteTopics } from "../../../../src/state/topics/decide-delete-topics.ts";
import { addTopic, clusterState, uuid } from "../cluster-state.ts";

const { NONE, POLICY_VIOLATION } = ErrorCode;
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
  [1, 1, 64],
  [100_000, 1, 100_000],
  [12_800, 200, 80_000],
])(
  "deleting a topic with %i partitions on %i brokers has the weight %i",
  (count, brokers, weight) => {
    const request = { topics: [], topicNames: ["a", "b", "c"], timeoutMs: 0 };
    const context = { version: 5, enabled: true, permissions };
    const { groups } = complete(decideDeleteTopics(request, viewWith(count, brokers), context));
    expect(groups).toEqual(Array(3).fill({ recordCount: 1, weight }));
  },
);

test("the weight of new partitions includes the existing ones that share their rows", () => {
  const topics = [{ name: "a", count: 252, assignments: null }];
  const request = { topics, timeoutMs: 0, validateOnly: false };
  const context = { prng: Prng.fromNumber(1), permissions };
  const { groups } = complete(decideCreatePartitions(request, viewWith(250), context));
  expect(groups).toEqual([{ recordCount: 2, weight: 256 }]);
});
