/** Performs operations on topics over HTTP or Kafka, and records their outcomes. */

import type { Prng } from "../../../../src/base/prng.ts";
import type { TopicInput } from "../../../sim/linear/topic-model.ts";
import { type Call, isAcknowledgedWrite, type Outcome } from "../checks/history.ts";
import type { Change } from "../checks/log-effects.ts";
import type { HttpClient } from "./http-client.ts";
import type { KafkaCaller } from "./kafka-caller.ts";
import type { Records } from "./records.ts";
import { topicOutcome, topicRequest } from "./topic-requests.ts";

const MAX_CREATED_PARTITIONS = 3;
const MAX_GROWN_PARTITIONS = 6;

/** A random operation on a topic. */
export function drawTopicInput(name: string, prng: Prng): TopicInput {
  const drawn = prng.below(100);
  const partitions = 1 + prng.below(MAX_CREATED_PARTITIONS);
  if (drawn < 30) return { kind: "create", name, partitions };
  if (drawn < 50) return { kind: "delete", name };
  if (drawn < 70) return { kind: "grow", name, count: 2 + prng.below(MAX_GROWN_PARTITIONS - 1) };
  return { kind: "describe", name };
}

export class TopicClient {
  readonly #http: HttpClient;
  readonly #records: Records;

  constructor(http: HttpClient) {
    this.#http = http;
    this.#records = http.records;
  }

  /** With `isKeyed` a change has an Idempotency-Key. */
  async overHttp(input: TopicInput, isKeyed: boolean): Promise<Outcome> {
    const key = isKeyed && input.kind !== "describe" ? this.#http.newKey() : null;
    const request = topicRequest(input, this.#records.replicationFactor);
    const { exchange, body } = await this.#http.send({ ...request, key });
    const { attempts, invokedAt, endedAt: returnedAt } = exchange;
    const controllerId = attempts.at(-1)!.controllerId;
    const outcome = topicOutcome(input, exchange, body);
    this.#record({ transport: "http", controllerId, input, invokedAt, returnedAt }, outcome, key);
    return outcome;
  }

  async overKafka(
    input: Exclude<TopicInput, { kind: "describe" }>,
    kafka: KafkaCaller,
  ): Promise<Outcome> {
    const controllerId = await kafka.target();
    if (controllerId === null) return { kind: "not-sent" };
    const invokedAt = performance.now();
    const response = await kafka.call(input, this.#records.replicationFactor);
    const outcome = this.#records.apacheIds.has(controllerId) ? ofApache(response) : response;
    const returnedAt = performance.now();
    this.#record({ transport: "kafka", controllerId, input, invokedAt, returnedAt }, outcome, null);
    if (isAcknowledgedWrite(outcome)) this.#records.run.writes.add(invokedAt, returnedAt);
    return outcome;
  }

  #record(call: Omit<Call, "client">, outcome: Outcome, key: string | null): void {
    const { topics, changes, run } = this.#records;
    const { transport, controllerId, input } = call;
    topics.record({ client: this.#http.options.number, ...call }, outcome);
    const output = outcome.kind === "answered" ? outcome.output : null;
    const name = output?.kind === "refused" ? output.error : (output ?? outcome).kind;
    run.findings.count(`topic ${input.kind} ${name}`);
    if (outcome.kind === "unexpected") {
      const asked = `${JSON.stringify(input)} over ${transport} to ${controllerId}`;
      run.findings.violations.push(`${asked} got the response ${outcome.reason}`);
    }
    changes.push(...changeOf(input, outcome, key));
  }
}

/**
 * An Apache controller refuses a change without asking a majority, also after it has been replaced.
 * It looks the name of a topic up before it deletes its id. So its refusals only show that nothing
 * was changed.
 */
function ofApache(outcome: Outcome): Outcome {
  const isRefused =
    (outcome.kind === "answered" && outcome.output.kind === "refused") ||
    (outcome.kind === "unexpected" && outcome.reason.startsWith("UNKNOWN_TOPIC_ID"));
  return isRefused ? { kind: "answered", output: { kind: "no-effect" } } : outcome;
}

/**
 * What the log may contain of an operation; nothing for a read, or for a request that was not sent.
 */
export function changeOf(input: TopicInput, outcome: Outcome, key: string | null): Change[] {
  if (input.kind === "describe" || outcome.kind === "not-sent") return [];
  const output = outcome.kind === "answered" ? outcome.output : null;
  return [
    {
      kind: input.kind,
      topic: input.name,
      key,
      outcome: output === null ? "unknown" : isAcknowledgedWrite(outcome) ? "done" : "refused",
      topicId: output?.kind === "created" ? output.topicId : null,
    },
  ];
}
