/** Starts and controls the operation that moves replicas. Kafka has no such requests. */

import { errorName } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import { requestMemoryBytes } from "../../limits/memory-budget.ts";
import { AclOperation } from "../../protocol/acl-vocabulary.ts";
import { withCause } from "../../protocol/batch-cause.ts";
import { type Decision, responseOnly } from "../../state/model/decision.ts";
import { decideOperationChange } from "../../state/operations/decide-operation-change.ts";
import type { OperationStatus } from "../../state/operations/operation-status.ts";
import type { ApiReply, ApiRequest } from "../api/api.ts";
import type { RequestedChange, VisibleOperation } from "../api/operations.ts";
import { onCluster } from "../authorization/authorization.ts";
import { causeOf, type HandlerParts, refusedWhenAborted } from "../kafka/handlers/handler.ts";
import { type Responder, replyToGateway } from "../quorum/responder.ts";
import { visibleOperation, withTopicId } from "../reads/read-operations.ts";
import { permissionDenial } from "../reads/read-permissions.ts";
import type { HttpSender, Request, Turn } from "../requests/request.ts";
import { activeOf, gatewayResponder } from "./gateway-change.ts";

/** Below the gateway's timeout for one attempt. */
const TIMEOUT_MS = 3000;

/** The names of the requests in the log. */
const REQUEST_NAMES: Readonly<Record<RequestedChange["what"], string>> = {
  start: "StartOperation",
  pause: "PauseOperation",
  resume: "ResumeOperation",
  cancel: "CancelOperation",
  rate: "SetOperationRate",
  recommission: "RecommissionBroker",
};

export class OperationRequest implements Request {
  readonly name: string;
  readonly scheduling = { lane: "client" } as const;
  readonly sender: HttpSender;
  readonly responder: Responder;
  readonly isAudited = true;
  readonly isEssential = false;
  readonly #parts: HandlerParts;
  readonly #change: RequestedChange;

  constructor(
    parts: HandlerParts,
    { sender, change }: Extract<ApiRequest, { kind: "change-operation" }>,
    reply: (reply: ApiReply) => void,
  ) {
    this.name = REQUEST_NAMES[change.what];
    this.sender = { kind: "http", identity: sender };
    this.responder = gatewayResponder(parts.replica, reply, (response, at) => {
      if (!(response instanceof Refusal))
        return { kind: "operation-changed", operation: response as VisibleOperation, ...at };
      const { errorCode, message } = response;
      return { kind: "refused", error: errorName(errorCode), message: message ?? "" };
    });
    this.#parts = parts;
    this.#change = change;
  }

  memoryBytes(): number {
    return requestMemoryBytes(this.#change);
  }

  resources(): readonly string[] {
    const subject = this.#change.what === "start" ? this.#change.goal : this.#change;
    if ("brokerIds" in subject) return subject.brokerIds.map((id) => `Broker:${id}`);
    if ("partitions" in subject)
      return [...new Set(subject.partitions.map(({ topic }) => `Topic:${topic}`))];
    return [`Topic:${"topic" in subject ? subject.topic : "any"}`];
  }

  /** Requires the permission of AlterPartitionReassignments. */
  authorize({ caller, responder }: Turn): boolean {
    const denial = permissionDenial(onCluster(AclOperation.ALTER), caller);
    if (denial !== null) replyToGateway(responder, denial.reply);
    return denial === null;
  }

  decide(turn: Turn): Steps<void> {
    return refusedWhenAborted(this.#changing(turn), turn.responder);
  }

  *#changing({ caller, responder, nowMs }: Turn): Steps<void> {
    const cause = causeOf(caller, this.name, true);
    const decision = yield* this.#deciding(cause.principal, nowMs);
    const { response } = decision;
    const visible = response instanceof Refusal ? response : visibleOperation(response, caller);
    yield* activeOf(this.#parts).pipeline.writing(
      withCause({ ...decision, response: visible }, cause),
      responder,
      { deadlineMs: nowMs + TIMEOUT_MS, linearizable: true },
    );
  }

  *#deciding(principal: string, nowMs: number): Steps<Decision<OperationStatus | Refusal>> {
    const { metadata, clock, replica, peerMessages } = this.#parts;
    const { isMixed, description } = peerMessages.apachePeers;
    const view = metadata.view();
    const change = this.#change;
    const context = {
      principal,
      timeMs: clock.timeMs(nowMs),
      epoch: replica.epoch,
      mixedQuorum: isMixed ? description : null,
    };
    if (change.what !== "start") return yield* decideOperationChange(change, view, context);
    const goal = change.goal.kind === "assignments" ? change.goal : withTopicId(view, change.goal);
    if (goal instanceof Refusal) return responseOnly(goal);
    const decision = yield* decideOperationChange({ ...change, goal }, view, context);
    return change.validateOnly === true ? responseOnly(decision.response) : decision;
  }
}
