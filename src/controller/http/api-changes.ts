/** Executes the changes that the gateway sends as Kafka requests, with the handlers that serve Kafka connections. */

import { present } from "../../base/assert.ts";
import { ErrorCode, errorName } from "../../base/error-code.ts";
import { APIS, type Api, type RequestOf } from "../../protocol/apis.ts";
import { withDefaults } from "../../protocol/codec.ts";
import type { Replica } from "../../raft/replica.ts";
import { BATCH_TOO_LARGE } from "../../state/model/decision.ts";
import type { ApiReply, ApiRequest } from "../api/api.ts";
import { lastCommitted, type OffsetAndEpoch } from "../api/offset-and-epoch.ts";
import { isTooLarge } from "../kafka/request-size.ts";
import { type Conditions, type ServingParts, submitRequest } from "../kafka/served-apis.ts";
import { notControllerReply } from "../quorum/not-controller.ts";
import { type Responder, replyToGateway } from "../quorum/responder.ts";
import { withTokenHmac } from "../reads/delegation-tokens.ts";
import type { Turn } from "../requests/request-dispatcher.ts";
import { replayStoredResponse } from "./idempotent-changes.ts";
import { checkPrecondition } from "./precondition.ts";

type Reply = (reply: ApiReply) => void;
type Write = Extract<ApiRequest, { kind: "write" }>;

/** Executes a Kafka request in its newest version. */
export function submitWrite(parts: ServingParts, request: Write, reply: Reply): void {
  const { sender: identity, api: name, delegationTokenId, idempotency } = request;
  const api: Api = APIS[name];
  const version = api.request.maxVersion;
  // Request and response are encoded and decoded, so that both have every field, as on a Kafka connection.
  const normalized = (schema: Api["request"], value: unknown): object =>
    withDefaults(schema, version, value as never);
  const responder = gatewayResponder(parts.replica, reply, (response, at) => {
    return { kind: "written", api: name, body: normalized(api.response, response), ...at };
  });
  submitRequest(parts, {
    api: name,
    version,
    sender: { kind: "http", identity },
    responder: { ...responder, awaitsBrokers: api.forwardable },
    delegationTokenId,
    heartbeat:
      name === "brokerHeartbeat"
        ? {
            request: normalized(api.request, request.body) as RequestOf<typeof name>,
            isStored: idempotency !== undefined && idempotency.isOnlyAttempt !== true,
          }
        : undefined,
    body(caller) {
      const { tokenHmacs } = parts.settings;
      const init = withTokenHmac(parts.metadata.view(), request, { tokenHmacs, caller });
      return normalized(api.request, init);
    },
    checkConditions: (body, turn) => checkConditions(parts, { ...request, version, body }, turn),
  });
}

/** Checks what only HTTP requests have: an idempotency key and `If-Match`. Returns null after replying. */
function checkConditions(
  { leadership }: ServingParts,
  request: Write & { readonly version: number; readonly body: object },
  turn: Turn,
): Conditions | null {
  const { api, version, body, idempotency, precondition } = request;
  const active = present(leadership.active, "Only the active controller authenticates a change");
  if (isTooLarge(body)) {
    const message = BATCH_TOO_LARGE;
    replyToGateway(turn.responder, { kind: "refused", error: "INVALID_REQUEST", message });
    return null;
  }
  // Before the precondition, which no longer holds after the first execution.
  const responseRecords =
    idempotency && replayStoredResponse(active, { api, version, body, idempotency, ...turn });
  if (responseRecords === "replied") return null;
  if (precondition !== undefined && !checkPrecondition(active, precondition, turn)) return null;
  return { responseRecords };
}

/** The responder of a change of the gateway. `replyOf` creates the reply from the response of its decision. */
export function gatewayResponder(
  replica: Replica,
  reply: Reply,
  replyOf: (response: object, at: OffsetAndEpoch) => ApiReply,
): Responder {
  return {
    reply,
    respond(response, asOf) {
      const { offset, epoch } = asOf ?? lastCommitted(replica);
      reply(replyOf(response, { offset, epoch }));
    },
    refuse(error, message, nothingWritten = false) {
      // The gateway takes `not-controller` as proof that nothing was written. A pending write has an unknown outcome.
      if (nothingWritten && error === ErrorCode.NOT_CONTROLLER) reply(notControllerReply(replica));
      else reply({ kind: "refused", error: errorName(error), message });
    },
  };
}
