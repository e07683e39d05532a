/**
 * A change that the gateway sends as a Kafka request. The handlers that serve Kafka connections
 * decide it.
 */

import * as v from "valibot";
import { ErrorCode } from "../../../../base/error-code.ts";
import type { Steps } from "../../../../base/steps.ts";
import { type InputOf, natural } from "../../../../limits/call-input.ts";
import { APIS, type Api, type RequestOf, type ResponseOf } from "../../../../protocol/apis.ts";
import { withDefaults } from "../../../../protocol/codec.ts";
import { BATCH_TOO_LARGE } from "../../../../state/model/decision.ts";
import { PRECONDITION, WRITE_API, type WrittenReply } from "../../../call-data/api.ts";
import { IDEMPOTENCY } from "../../../call-data/idempotency.ts";
import { WATCH_START } from "../../../call-data/watch.ts";
import { replyToGateway } from "../../../quorum/responder.ts";
import type { Caller } from "../../authorization/caller.ts";
import type { Heartbeat, Turn } from "../../dispatch/request.ts";
import { KafkaApiRequest } from "../../kafka/kafka-api-request.ts";
import { isTooLarge } from "../../kafka/request-size.ts";
import { hasUnknownEnumValue } from "../../kafka/unknown-enum-values.ts";
import { CHANGE_SENDER, gatewayCall, type Send } from "../call-entry.ts";
import type { ApiReads } from "../reads/api-reads.ts";
import { activeOf, type ChangeParts, gatewayResponder } from "./gateway-change.ts";
import { replayStoredResponse } from "./idempotent-changes.ts";
import { checkPrecondition, checkRegistrationOrder } from "./precondition.ts";

const WRITE_INPUT = {
  sender: CHANGE_SENDER,
  api: WRITE_API,
  /** The `RequestInit` of the API. */
  body: v.unknown(),
  precondition: v.optional(PRECONDITION),
  idempotency: v.optional(IDEMPOTENCY),
  /** Only for a registration: a committed offset from after the start of its process. */
  observedOffset: v.optional(natural),
  /** Only for a heartbeat: the read of its broker's watch, which follows it. */
  watch: v.optional(v.object(WATCH_START)),
};
type Write = InputOf<typeof WRITE_INPUT>;
type WriteParts = ChangeParts & { readonly reads: ApiReads };

/** The longest wait of a broker that needs a further heartbeat to be unfenced or to shut down. */
const PENDING_WAIT_MS = 200;

export const writeCalls = {
  write: gatewayCall({
    input: WRITE_INPUT,
    checkRelayed(write) {
      const body = normalized(APIS[write.api].request, write.body);
      if (!hasUnknownEnumValue(write.api, body)) return { ...write, body };
      throw new Error(`${write.api} has an UNKNOWN enum value`);
    },
    servedBy: "leader",
    isChange: true,
    provesToken: true,
    execute: (parts: WriteParts, write, reply: Send<WrittenReply>) =>
      parts.dispatcher.submit(new WriteRequest(parts, write, withWatch(parts, write, reply))),
  }),
};

/**
 * Adds the next events of the broker to the reply to an accepted heartbeat. A refusal of that read
 * replaces the reply.
 */
function withWatch(parts: WriteParts, write: Write, reply: Send<WrittenReply>): Send<WrittenReply> {
  const { api, sender, watch } = write;
  if (watch === undefined || api !== "brokerHeartbeat") return reply;
  const { brokerId, wantFence, wantShutDown } = write.body as Heartbeat;
  return (written) => {
    if (written.kind !== "written") return reply(written);
    const { errorCode, isFenced } = written.body as ResponseOf<"brokerHeartbeat">;
    // If a restore has lost the registration, only the read reports the broker as ahead.
    const isStale = errorCode === ErrorCode.STALE_BROKER_EPOCH;
    if (errorCode !== ErrorCode.NONE && !isStale) return reply(written);
    const isPending = isStale || wantShutDown || isFenced !== Boolean(wantFence);
    const maxWaitMs = isPending ? Math.min(watch.maxWaitMs, PENDING_WAIT_MS) : watch.maxWaitMs;
    const filter = { brokerId, topics: null };
    const read = { ...watch, maxWaitMs, sender, filter, isOfHeartbeat: true } as const;
    parts.reads.watches.read(read, parts.scheduler.nowMs, (watched) => {
      if (isStale) return reply(written);
      if (watched.kind !== "watched") return reply(watched);
      const { kind: _, ...part } = watched;
      reply({ ...written, ...part });
    });
  };
}

/** Uses the newest version of its API. Adds what only HTTP has: idempotency keys and `If-Match`. */
class WriteRequest extends KafkaApiRequest {
  readonly idempotencyKey: string | undefined;
  readonly #write: Write;

  constructor(parts: ChangeParts, write: Write, reply: Send<WrittenReply>) {
    const { api: name } = write;
    const api: Api = APIS[name];
    const send: Send<WrittenReply> = (message) => {
      reply(message);
      parts.dispatcher.onResponded(this);
    };
    const responder = gatewayResponder<WrittenReply>(parts.replica, send, (response, at) => {
      return { kind: "written", api: name, body: normalized(api.response, response), ...at };
    });
    super(parts, {
      api: name,
      version: api.request.maxVersion,
      body: write.body as object,
      frameBytes: 0,
      sender: { kind: "http", identity: write.sender },
      responder: { awaitsBrokers: api.forwardable, ...responder },
    });
    this.#write = write;
    this.idempotencyKey = write.idempotency?.key;
    // The gateway sends no key with a heartbeat. A relayed call that has one appends a record, so
    // it must take its turn.
    const isHeartbeat = name === "brokerHeartbeat" && write.idempotency === undefined;
    this.heartbeat = isHeartbeat ? (normalized(api.request, write.body) as Heartbeat) : undefined;
  }

  override load(caller: Caller): Steps<void> | undefined {
    this.body = normalized(APIS[this.#write.api].request, this.#write.body);
    return super.load(caller);
  }

  override decide(turn: Turn): Steps<void> | undefined {
    const { api, idempotency, precondition, observedOffset } = this.#write;
    const { body } = this;
    if (isTooLarge(body)) {
      const message = BATCH_TOO_LARGE;
      replyToGateway(turn.responder, { kind: "refused", error: "INVALID_REQUEST", message });
      return undefined;
    }
    const active = activeOf(this.parts);
    const version = APIS[api].request.maxVersion;
    // Before the precondition, which no longer holds after the first execution.
    const responseRecords =
      idempotency &&
      replayStoredResponse(active, { api, version, body, idempotency, precondition, ...turn });
    if (responseRecords === "replied") return undefined;
    if (
      precondition !== undefined &&
      !checkPrecondition(active, precondition, turn, responseRecords)
    )
      return undefined;
    if (api === "brokerRegistration" && observedOffset !== undefined) {
      const registration = body as RequestOf<typeof api>;
      if (!checkRegistrationOrder(active, registration, observedOffset, turn)) return undefined;
    }
    return super.decide(turn, responseRecords);
  }
}

/** Gives a request or response every field, as on a Kafka connection. */
function normalized(schema: Api["request"], value: unknown): object {
  return withDefaults(schema, schema.maxVersion, value as never);
}
