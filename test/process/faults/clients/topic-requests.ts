/** The HTTP requests for operations on topics, and the responses that the documentation allows. */

import type { TopicInput, TopicOutput } from "../../../sim/linear/topic-model.ts";
import { type Exchange, mayStillTakeEffect, type Request } from "../checks/exchanges.ts";
import { isAcknowledgedWrite, type Outcome } from "../checks/history.ts";
import type { ListedTopic } from "../checks/topic-violations.ts";

const TOO_FEW_PARTITIONS = /^Topic already has \d+ partition\(s\)\.$|would not be an increase\.$/;
/** `quorate controller` gives the second response while it starts or stops. */
const OPEN_OUTCOME = /^The outcome is unknown|^The process of this controller is not running/;

interface ErrorBody {
  readonly error_code?: number;
  readonly message: string;
}

export function topicRequest(input: TopicInput, replicationFactor: number): Omit<Request, "key"> {
  const path = `/topics/${input.name}`;
  switch (input.kind) {
    case "create": {
      const counts = { partitions_count: input.partitions, replication_factor: replicationFactor };
      return { method: "POST", path: "/topics", body: { topic_name: input.name, ...counts } };
    }
    case "delete":
      return { method: "DELETE", path };
    case "grow":
      return { method: "PATCH", path, body: { partitions_count: input.count } };
    case "describe":
      return { method: "GET", path };
  }
}

/** The outcome of all attempts; `body` is that of the last response. */
export function topicOutcome(input: TopicInput, exchange: Exchange, body: unknown): Outcome {
  const { end } = exchange.attempts.at(-1)!;
  if (end.kind === "broken") return { kind: "unknown", reason: end.reason };
  if (end.kind === "given-up") return { kind: "unknown", reason: "timeout" };
  const last: Outcome =
    end.kind === "refused" ? { kind: "not-sent" } : outcomeOf(input, end.status, body);
  const isFinal = last.kind === "unexpected" || isAcknowledgedWrite(last);
  if (isFinal || !mayStillTakeEffect(exchange)) return last;
  return { kind: "unknown", reason: "an earlier attempt got no response" };
}

function outcomeOf(input: TopicInput, status: number, body: unknown): Outcome {
  const answered = (output: TopicOutput): Outcome => ({ kind: "answered", output });
  if (input.kind === "create" && status === 201) {
    return answered({ kind: "created", topicId: (body as ListedTopic).topic_id });
  }
  if (input.kind === "delete" && status === 204) {
    return answered({ kind: "deleted", topicId: null });
  }
  if (input.kind === "describe" && status === 200) {
    const { topic_id: topicId, partitions_count: partitions } = body as ListedTopic;
    return answered({ kind: "described", topic: { topicId, partitions } });
  }
  const { error_code: code, message } = (body ?? { message: "" }) as ErrorBody;
  const isApplied =
    status === 200 || (status === 503 && message.startsWith("The change was applied"));
  if (input.kind === "grow" && isApplied) return answered({ kind: "grown" });
  const isMissing = status === 404 && code === 40403;
  if (isMissing && input.kind === "describe") return answered({ kind: "described", topic: null });
  if (isMissing && input.kind !== "create") {
    return answered({ kind: "refused", error: "UNKNOWN_TOPIC_OR_PARTITION" });
  }
  if (status === 400 && message === `Topic '${input.name}' already exists.`) {
    return answered({ kind: "refused", error: "TOPIC_ALREADY_EXISTS" });
  }
  if (input.kind === "grow" && status === 400 && TOO_FEW_PARTITIONS.test(message)) {
    return answered({ kind: "refused", error: "INVALID_PARTITIONS" });
  }
  // The heartbeats of the brokers were lost.
  const areAllFenced = status === 400 && message.includes("All brokers are currently fenced");
  const isUntouched = status === 503 && message.endsWith("Nothing was changed.");
  if (areAllFenced || isUntouched) return answered({ kind: "no-effect" });
  if (status === 503 && OPEN_OUTCOME.test(message)) {
    return { kind: "unknown", reason: message };
  }
  return { kind: "unexpected", reason: `${status} ${JSON.stringify(body)}` };
}
