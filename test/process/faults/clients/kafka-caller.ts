/**
 * Sends operations on topics over the Kafka protocol, directly to the controller that claims to
 * lead.
 */

import { KafkaClient } from "../../../../host/local/demo/kafka-client.ts";
import { ErrorCode, errorName } from "../../../../src/base/error-code.ts";
import { realTimers, withDeadline } from "../../../../workers/bindings/timers.ts";
import { type KafkaSide, leaderOf } from "../../../harness/side/kafka-side.ts";
import type { TopicInput, TopicOutput } from "../../../sim/linear/topic-model.ts";
import type { Outcome } from "../checks/history.ts";

/** The `timeoutMs` of requests: how long the controller may wait for the commit. */
const COMMIT_TIMEOUT_MS = 5000;
/** A client that finds no leader in this time continues with its next operation. */
const SEARCH_MS = 20;

type Write = Exclude<TopicInput, { kind: "describe" }>;

interface Answer {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly success: TopicOutput;
}

export class KafkaCaller {
  readonly #side: KafkaSide;
  readonly #deadlineMs: number;
  #connection: { readonly client: KafkaClient; readonly controllerId: number } | null = null;

  /** `deadlineMs` limits the duration of a call; afterwards its connection is closed. */
  constructor(side: KafkaSide, deadlineMs: number) {
    this.#side = side;
    this.#deadlineMs = deadlineMs;
  }

  /** The id of the controller for the next call, or null when no leader is found. */
  async target(): Promise<number | null> {
    if (this.#connection !== null) return this.#connection.controllerId;
    try {
      const { member } = await leaderOf(this.#side, SEARCH_MS);
      this.#connection = { client: await KafkaClient.open(member.port), controllerId: member.id };
      return member.id;
    } catch {
      return null;
    }
  }

  async call(input: Write, replicationFactor: number): Promise<Outcome> {
    if (this.#connection === null) return { kind: "not-sent" };
    let answer: Answer;
    try {
      const asked = send(this.#connection.client, input, replicationFactor);
      answer = await withDeadline(realTimers, this.#deadlineMs, asked);
    } catch (error) {
      this.close();
      return { kind: "unknown", reason: (error as Error).message };
    }
    const outcome = outcomeOf(answer);
    // Also after NOT_CONTROLLER: a controller that loses leadership returns it for writes that it
    // accepted long before.
    if (outcome.kind !== "answered") this.close();
    return outcome;
  }

  close(): void {
    this.#connection?.client.close();
    this.#connection = null;
  }
}

async function send(client: KafkaClient, input: Write, replicationFactor: number): Promise<Answer> {
  const timeoutMs = COMMIT_TIMEOUT_MS;
  const { name } = input;
  switch (input.kind) {
    case "create": {
      const topic = { name, numPartitions: input.partitions, replicationFactor };
      const { topics } = await client.call("createTopics", { topics: [topic], timeoutMs });
      const answer = only(topics);
      return { ...answer, success: { kind: "created", topicId: answer.topicId } };
    }
    case "delete": {
      const { responses } = await client.call("deleteTopics", { topics: [{ name }], timeoutMs });
      const answer = only(responses);
      return { ...answer, success: { kind: "deleted", topicId: answer.topicId } };
    }
    case "grow": {
      const topic = { name, count: input.count, assignments: null };
      const { results } = await client.call("createPartitions", { topics: [topic], timeoutMs });
      return { ...only(results), success: { kind: "grown" } };
    }
  }
}

function only<T>(answers: readonly T[]): T {
  const [answer] = answers;
  if (answer === undefined || answers.length > 1) throw new Error(`${answers.length} answers`);
  return answer;
}

function outcomeOf({ errorCode, errorMessage, success }: Answer): Outcome {
  switch (errorCode) {
    case ErrorCode.NONE:
      return { kind: "answered", output: success };
    case ErrorCode.TOPIC_ALREADY_EXISTS:
      return refused("TOPIC_ALREADY_EXISTS");
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return refused("UNKNOWN_TOPIC_OR_PARTITION");
    case ErrorCode.INVALID_PARTITIONS:
      return refused("INVALID_PARTITIONS");
    // All brokers are fenced, because their heartbeats were lost.
    case ErrorCode.INVALID_REPLICATION_FACTOR:
      return { kind: "answered", output: { kind: "no-effect" } };
    case ErrorCode.NOT_CONTROLLER:
    case ErrorCode.REQUEST_TIMED_OUT:
      return { kind: "unknown", reason: `${errorName(errorCode)}: ${errorMessage}` };
    default:
      return { kind: "unexpected", reason: `${errorName(errorCode)}: ${errorMessage}` };
  }
}

function refused(error: Extract<TopicOutput, { kind: "refused" }>["error"]): Outcome {
  return { kind: "answered", output: { kind: "refused", error } };
}
