/**
 * Asks random controllers whether topics exist, with overlapping requests, to catch stale reads.
 */

import { ErrorCode } from "../../../src/base/error-code.ts";
import type { Prng } from "../../../src/base/prng.ts";
import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { TopicInput, TopicOutput } from "../linear/topic-model.ts";
import type { World } from "../world/world.ts";
import { TOPIC_NAMES } from "./client.ts";

const PAUSE_MS = 70;
const PATIENCE_MS = 3000;
const FIRST_READ_ID = 3000;

export class TopicPoller {
  readonly #world: World;
  readonly #prng: Prng;
  #reads = 0;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
  }

  start(): void {
    this.#world.lulls.after(this.#prng.below(2 * PAUSE_MS * this.#world.pauseFactor), () => {
      if (this.#world.isOver) return;
      this.#ask();
      this.start();
    });
  }

  /** Each request counts as a client of its own, because they overlap. */
  #ask(): void {
    const world = this.#world;
    const name = TOPIC_NAMES[this.#prng.below(TOPIC_NAMES.length)] ?? "orders";
    const client = FIRST_READ_ID + this.#reads++;
    const controllerId = 1 + this.#prng.below(world.plan.controllers);
    const invokedAt = world.instant();
    const validates = this.#prng.below(2) === 0;
    const onReply = (reply: ApiReply | null): void => {
      const outcome = validates ? outcomeOfValidation(reply, name) : ofRead(reply, name);
      if (outcome === null) return;
      const { input, output, offset } = outcome;
      const operation = { client, input, output, invokedAt, returnedAt: world.instant() };
      world.checker.recordOperation(operation, world.nextSerial(), offset);
    };
    const request = validates ? validateOnlyRequest(name) : read(name);
    world.gateway.call(client, controllerId, request, onReply, PATIENCE_MS);
  }
}

interface Outcome {
  readonly input: TopicInput;
  readonly output: TopicOutput;
  readonly offset: number;
}

function read(name: string): ApiRequest {
  return { kind: "read", sender: null, read: { what: "topic", name } };
}

function ofRead(reply: ApiReply | null, name: string): Outcome | null {
  if (reply?.kind !== "result" || reply.result.what !== "topic") return null;
  const { topic, partitions } = reply.result;
  const described =
    topic === null ? null : { topicId: topic.topicId, partitions: partitions.length };
  return {
    input: { kind: "describe", name },
    output: { kind: "described", topic: described },
    offset: reply.offset,
  };
}

/** A CreateTopics request with validateOnly: its response shows whether the topic exists. */
function validateOnlyRequest(name: string): ApiRequest {
  const topics = [{ name, numPartitions: 1, replicationFactor: 1 }];
  return {
    kind: "write",
    sender: null,
    api: "createTopics",
    body: { topics, validateOnly: true, timeoutMs: 2000 },
  };
}

function outcomeOfValidation(reply: ApiReply | null, name: string): Outcome | null {
  if (reply?.kind !== "written") return null;
  const { topics } = reply.body as { topics: readonly { errorCode: number }[] };
  const { offset } = reply;
  switch (topics[0]?.errorCode) {
    case ErrorCode.NONE:
      return {
        input: { kind: "describe", name },
        output: { kind: "described", topic: null },
        offset,
      };
    case ErrorCode.TOPIC_ALREADY_EXISTS:
      return {
        input: { kind: "create", name, partitions: 1 },
        output: { kind: "refused", error: "TOPIC_ALREADY_EXISTS" },
        offset,
      };
    default:
      return null;
  }
}
