/** Functions that build histories of topics: an operation with its output and its times. */

import type { TopicInput, TopicOperation, TopicOutput } from "./topic-model.ts";

type Times = readonly [invokedAt: number, returnedAt: number];

type Refusal = (TopicOutput & { readonly kind: "refused" })["error"];

function answered(
  input: TopicInput,
  output: TopicOutput,
  [invokedAt, returnedAt]: Times,
): TopicOperation {
  return { client: 0, input, output, invokedAt, returnedAt };
}

/** A creation that returned this id. */
export function created(
  { name, topicId, partitions }: { name: string; topicId: string; partitions: number },
  times: Times,
): TopicOperation {
  return answered({ kind: "create", name, partitions }, { kind: "created", topicId }, times);
}

/** A deletion that returned this id, or none. */
export function deleted(name: string, topicId: string | null, times: Times): TopicOperation {
  return answered({ kind: "delete", name }, { kind: "deleted", topicId }, times);
}

/** An acknowledged CreatePartitions up to `count` partitions. */
export function grown(name: string, count: number, times: Times): TopicOperation {
  return answered({ kind: "grow", name, count }, { kind: "grown" }, times);
}

/** A description of an existing topic. */
export function seen(
  { name, topicId, partitions }: { name: string; topicId: string; partitions: number },
  times: Times,
): TopicOperation {
  const topic = { topicId, partitions };
  return answered({ kind: "describe", name }, { kind: "described", topic }, times);
}

/** A description of a topic that does not exist. */
export function unseen(name: string, times: Times): TopicOperation {
  return answered({ kind: "describe", name }, { kind: "described", topic: null }, times);
}

/** A refusal that depends on the state of the topic. */
export function refused(input: TopicInput, error: Refusal, times: Times): TopicOperation {
  return answered(input, { kind: "refused", error }, times);
}

/** A refusal for another reason. */
export function ineffective(input: TopicInput, times: Times): TopicOperation {
  return answered(input, { kind: "no-effect" }, times);
}

/** An operation with unknown outcome. */
export function lost(input: TopicInput, invokedAt: number): TopicOperation {
  return { client: 0, input, output: null, invokedAt, returnedAt: Number.POSITIVE_INFINITY };
}
