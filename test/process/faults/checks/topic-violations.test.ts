/** Lost topics, topics that no client requested and stale reads must be detected. */

import { expect, test } from "vitest";
import type { TopicInput, TopicOutput } from "../../../sim/linear/topic-model.ts";
import { History } from "./history.ts";
import {
  historyViolations,
  type ListedTopic,
  listingViolations,
  nameViolations,
} from "./topic-violations.ts";

/** Records responses one after another, each in 1 ms. */
function historyOf(...answers: readonly [TopicInput, TopicOutput | null][]): History {
  const history = new History();
  for (const [index, [input, output]] of answers.entries()) {
    const times = { invokedAt: 10 * index, returnedAt: 10 * index + 1 };
    history.record(
      { client: 0, transport: "http", controllerId: 1, input, ...times },
      output === null ? { kind: "unknown", reason: "lost" } : { kind: "answered", output },
    );
  }
  return history;
}

const creation = (name: string): TopicInput => ({ kind: "create", name, partitions: 1 });
const created = (topicId: string): TopicOutput => ({ kind: "created", topicId });
const read = (name: string): TopicInput => ({ kind: "describe", name });
const absent: TopicOutput = { kind: "described", topic: null };
const listed = (name: string, id: string): ListedTopic => ({
  topic_name: name,
  topic_id: id,
  partitions_count: 1,
});

test("a run without violations passes the final checks", () => {
  const history = historyOf(
    [creation("kept-a"), created("A")],
    [creation("kept-b"), null],
    [read("kept-b"), absent],
  );
  expect(listingViolations(history, [listed("kept-a", "A")])).toEqual([]);
  expect(historyViolations(history)).toEqual([]);
});

test("an acknowledged topic that is missing or has another id is a violation", () => {
  const history = historyOf([creation("kept-a"), created("A")], [creation("kept-b"), created("B")]);
  expect(listingViolations(history, [listed("kept-b", "C")])).toEqual([
    "kept-a was acknowledged as A and is missing",
    "kept-b was acknowledged as B and is C",
  ]);
});

test("a topic that no client requested and a topic that is listed twice are violations", () => {
  const history = historyOf([creation("kept-a"), created("A")]);
  const listing = [listed("kept-a", "A"), listed("kept-a", "A"), listed("kept-z", "Z")];
  expect(listingViolations(history, listing)).toEqual([
    "A topic is listed twice",
    "kept-z exists, but no client requested it",
  ]);
});

test("a read that misses an acknowledged write is a violation of its topic", () => {
  const history = historyOf([creation("a"), created("A")], [read("a"), absent]);
  expect(nameViolations(history, "a")).toEqual([expect.stringContaining("not-linearizable")]);
  expect(historyViolations(history)).toEqual([expect.stringContaining("not-linearizable")]);
});
