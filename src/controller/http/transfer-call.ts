/** Transfers the leadership for the gateway. Kafka has no such request. */

import { present } from "../../base/assert.ts";
import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { Operation } from "../../protocol/acl-vocabulary.ts";
import { causeRecord } from "../../protocol/batch-cause.ts";
import { errorFields, responseOnly } from "../../state/model/decision.ts";
import type { ApiReply, ApiRequest } from "../api/api.ts";
import { admitChange } from "../authorization/admit-change.ts";
import { onCluster } from "../authorization/authorization.ts";
import { causeOf } from "../kafka/handlers/handler.ts";
import type { ServingParts } from "../kafka/served-apis.ts";
import { notControllerMessage } from "../quorum/not-controller.ts";
import { replyToGateway } from "../quorum/responder.ts";
import { permissionDenial } from "../reads/read-permissions.ts";
import type { Turn } from "../requests/request-dispatcher.ts";
import { gatewayResponder } from "./api-changes.ts";

const REQUEST = "TransferLeadership";
const LEADS = { errorCode: ErrorCode.NONE, errorMessage: null };

/** Only the active controller does this. */
export function submitTransfer(
  parts: ServingParts,
  { sender: identity, controllerId }: Extract<ApiRequest, { kind: "transfer-leadership" }>,
  reply: (reply: ApiReply) => void,
): void {
  const resources = [`Controller:${controllerId}`];
  const execute = (turn: Turn) => void transfer(parts, controllerId, turn);
  parts.dispatcher.submit({
    name: REQUEST,
    scheduling: { lane: "client" },
    isAudited: true,
    namedResources: resources,
    sender: { kind: "http", identity },
    responder: gatewayResponder(parts.replica, reply, (response, at) => {
      return { kind: "leadership", ...LEADS, ...response, ...at };
    }),
    prepare: () => ({ resources: () => resources, execute }),
  });
}

function transfer(
  { settings, replica, leadership, metrics }: ServingParts,
  id: number,
  turn: Turn,
): void {
  const { caller, responder, nowMs } = turn;
  const active = present(leadership.active, "Only the active controller authenticates a change");
  const { pipeline, changeLimits } = active;
  const denial = permissionDenial(onCluster(Operation.ALTER), caller);
  if (denial !== null) {
    replyToGateway(responder, denial.reply);
    return;
  }
  if (admitChange({ changeLimits, metrics }, "authorized", turn) === null) return;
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
