/** Transfers the leadership for the gateway. Kafka has no such request. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { requestMemoryBytes } from "../../limits/memory-budget.ts";
import { AclOperation } from "../../protocol/acl-vocabulary.ts";
import { causeRecord } from "../../protocol/batch-cause.ts";
import { errorFields, responseOnly } from "../../state/model/decision.ts";
import type { ApiReply, ApiRequest } from "../api/api.ts";
import { onCluster } from "../authorization/authorization.ts";
import type { HandlerParts } from "../kafka/handlers/handler.ts";
import { causeOf } from "../kafka/handlers/handler.ts";
import { notControllerMessage } from "../quorum/not-controller.ts";
import type { Responder } from "../quorum/responder.ts";
import { replyToGateway } from "../quorum/responder.ts";
import { permissionDenial } from "../reads/read-permissions.ts";
import type { HttpSender, Request, Turn } from "../requests/request.ts";
import { activeOf, gatewayResponder } from "./gateway-change.ts";

const REQUEST = "TransferLeadership";
const LEADS = { errorCode: ErrorCode.NONE, errorMessage: null };

export class TransferRequest implements Request {
  readonly name = REQUEST;
  readonly scheduling = { lane: "client" } as const;
  readonly sender: HttpSender;
  readonly responder: Responder;
  readonly isAudited = true;
  readonly isEssential = false;
  readonly #parts: HandlerParts;
  readonly #successorId: number;

  constructor(
    parts: HandlerParts,
    { sender, controllerId }: Extract<ApiRequest, { kind: "transfer-leadership" }>,
    reply: (reply: ApiReply) => void,
  ) {
    this.sender = { kind: "http", identity: sender };
    this.responder = gatewayResponder(parts.replica, reply, (response, at) => {
      return { kind: "leadership", ...LEADS, ...response, ...at };
    });
    this.#parts = parts;
    this.#successorId = controllerId;
  }

  memoryBytes(): number {
    return requestMemoryBytes(this.#successorId);
  }

  resources(): readonly string[] {
    return [`Controller:${this.#successorId}`];
  }

  authorize({ caller, responder }: Turn): boolean {
    const denial = permissionDenial(onCluster(AclOperation.ALTER), caller);
    if (denial !== null) replyToGateway(responder, denial.reply);
    return denial === null;
  }

  decide(turn: Turn): undefined {
    transfer(this.#parts, this.#successorId, turn);
  }
}

function transfer(parts: HandlerParts, id: number, { caller, responder, nowMs }: Turn): void {
  const { settings, replica } = parts;
  const active = activeOf(parts);
  const { pipeline } = active;
  const successor = replica.voters().find((voter) => voter.id === id);
  if (successor === undefined || id === settings.controllerId) {
    const notFound = new Refusal(ErrorCode.VOTER_NOT_FOUND, `Controller ${id} is not a voter.`);
    const response = successor === undefined ? errorFields(notFound) : LEADS;
    pipeline.write(responseOnly(response), responder, { deadlineMs: 0, linearizable: true });
    return;
  }
  const lag = active.transfer.lagRefusal(successor, nowMs);
  if (lag !== null) {
    // The gateway repeats its call until a new leader knows how far the voter is.
    if (active.isNew(nowMs))
      responder.refuse(ErrorCode.NOT_CONTROLLER, notControllerMessage(-1), true);
    else responder.respond(errorFields(lag), null);
    return;
  }
  // The successor has to store this record, so an idle leader does not resign for a voter that has just stopped.
  pipeline.append({ records: [causeRecord(causeOf(caller, REQUEST, true))], atomic: true });
  active.transfer.begin(successor, nowMs, responder);
}
