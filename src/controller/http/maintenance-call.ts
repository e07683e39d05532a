/** Enables and disables the maintenance of a broker. Kafka has no such request, so the gateway sends it in a form of its own. */

import { errorName } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import { requestMemoryBytes } from "../../limits/memory-budget.ts";
import { AclOperation } from "../../protocol/acl-vocabulary.ts";
import { withCause } from "../../protocol/batch-cause.ts";
import {
  decideMaintenance,
  type MaintenanceChange,
} from "../../state/brokers/decide-maintenance.ts";
import type { BrokerState } from "../../state/model/metadata-view.ts";
import type { ApiReply, ApiRequest } from "../api/api.ts";
import { onCluster } from "../authorization/authorization.ts";
import { causeOf, type HandlerParts, refusedWhenAborted } from "../kafka/handlers/handler.ts";
import { type Responder, replyToGateway } from "../quorum/responder.ts";
import { permissionDenial } from "../reads/read-permissions.ts";
import type { HttpSender, Request, Turn } from "../requests/request.ts";
import { activeOf, gatewayResponder } from "./gateway-change.ts";

/** Below the gateway's timeout for one attempt. */
const TIMEOUT_MS = 3000;

export class MaintenanceRequest implements Request {
  readonly name: string;
  readonly scheduling = { lane: "client" } as const;
  readonly sender: HttpSender;
  readonly responder: Responder;
  readonly isAudited = true;
  readonly isEssential = false;
  readonly #parts: HandlerParts;
  readonly #change: MaintenanceChange;

  constructor(
    parts: HandlerParts,
    { sender, change }: Extract<ApiRequest, { kind: "change-maintenance" }>,
    reply: (reply: ApiReply) => void,
  ) {
    this.name = change.what === "enable" ? "EnableMaintenance" : "DisableMaintenance";
    this.sender = { kind: "http", identity: sender };
    this.responder = gatewayResponder(parts.replica, reply, (response, at) =>
      response instanceof Refusal
        ? { kind: "refused", error: errorName(response.errorCode), message: response.message ?? "" }
        : { kind: "maintenance-changed", broker: response as BrokerState, ...at },
    );
    this.#parts = parts;
    this.#change = change;
  }

  memoryBytes(): number {
    return requestMemoryBytes(this.#change);
  }

  resources(): readonly string[] {
    return [`Broker:${this.#change.brokerId}`];
  }

  authorize({ caller, responder }: Turn): boolean {
    const denial = permissionDenial(onCluster(AclOperation.ALTER), caller);
    if (denial !== null) replyToGateway(responder, denial.reply);
    return denial === null;
  }

  decide(turn: Turn): Steps<void> {
    return refusedWhenAborted(this.#changing(turn), turn.responder);
  }

  *#changing({ caller, responder, nowMs }: Turn): Steps<void> {
    const active = activeOf(this.#parts);
    const { metadata, sessions, apachePeers } = active.scope;
    const decision = yield* decideMaintenance(this.#change, metadata.view(), {
      mixedQuorum: apachePeers.isMixed ? apachePeers.description : null,
      isOverdue: (broker) => sessions.isOverdue(broker, nowMs),
    });
    // The check can take many events.
    const decidedMs = this.#parts.scheduler.nowMs;
    const options = { deadlineMs: decidedMs + TIMEOUT_MS, linearizable: true };
    active.pipeline.write(
      withCause(decision, causeOf(caller, this.name, true)),
      responder,
      options,
    );
    active.continueMaintenance(decidedMs);
  }
}
