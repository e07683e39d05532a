/** Passes each call of the gateway to the code that executes it: changes at the active controller, and reads. */

import { ErrorCode } from "../../base/error-code.ts";
import { AclOperation } from "../../protocol/acl-vocabulary.ts";
import type { ApiReply, ApiRequest } from "../api/api.ts";
import { onCluster } from "../authorization/authorization.ts";
import type { ServingParts } from "../kafka/served-apis.ts";
import { notControllerReply } from "../quorum/not-controller.ts";
import { ownerOfIdentity } from "../requests/request.ts";
import { WriteRequest } from "./api-changes.ts";
import { ApiReads, type ReadParts } from "./api-reads.ts";
import { TokenRequest } from "./change-token.ts";
import { executeCopyCall } from "./copy-call.ts";
import { MaintenanceRequest } from "./maintenance-call.ts";
import { memberState } from "./member-state.ts";
import { OperationRequest } from "./operation-call.ts";
import { executeSnapshotCall, type SnapshotParts } from "./snapshot-calls.ts";
import { TransferRequest } from "./transfer-call.ts";
import { executeVerifyCall, type VerifyParts } from "./verify-call.ts";

/** A call that needs a formatted controller. */
export type QuorumCall = Extract<
  ApiRequest,
  {
    kind:
      | "write"
      | "change-operation"
      | "change-token"
      | "transfer-leadership"
      | "change-maintenance"
      | "authenticate"
      | "read"
      | "log"
      | "member"
      | "copy"
      | "snapshot"
      | "verify";
  }
>;

const LEADER_CALLS = [
  "write",
  "change-operation",
  "change-token",
  "transfer-leadership",
  "change-maintenance",
  "verify",
] as const;
type LeaderCall = Extract<QuorumCall, { kind: (typeof LEADER_CALLS)[number] }>;

type CallParts = ServingParts & ReadParts & SnapshotParts & VerifyParts;

export class ApiCalls {
  readonly #parts: CallParts;
  readonly reads: ApiReads;

  constructor(parts: CallParts) {
    this.#parts = parts;
    this.reads = new ApiReads(parts);
  }

  /** Executes a call now or in a later event, depending on the work budget and on other tasks. */
  execute(request: QuorumCall, reply: (reply: ApiReply) => void): void {
    const { following, scheduler } = this.#parts;
    if (following === null) {
      this.#execute(request, reply);
      return;
    }
    const refusal = following.refusalOf(request, scheduler.nowMs);
    if (refusal !== null) reply(refusal);
    else this.#execute(request, following.withStaleness(request, reply));
  }

  #execute(request: QuorumCall, reply: (reply: ApiReply) => void): void {
    const { reads } = this;
    const parts = this.#parts;
    const { scheduler, dispatcher } = parts;
    if (request.kind === "read") {
      scheduler.whenApplied((nowMs) => reads.read(request, nowMs, reply));
    } else if (request.kind === "member") {
      scheduler.whenApplied((nowMs) => {
        const context = { request: "Read members", nowMs, allowsStaleState: true };
        reply(memberState(parts, parts.authentication.admit(request.sender, context)));
      });
    } else if (request.kind === "copy") {
      const run = (nowMs: number) => void reply(executeCopyCall(parts, request, nowMs));
      scheduler.schedule({ lane: "read", owner: ownerOfIdentity(request.sender), run });
    } else if (!reads.isServing) {
      reply(notControllerReply(parts.replica));
    } else if (!parts.leadership.isActive && needsLeader(request)) {
      this.#refuseForApacheLeader(request, reply);
    } else if (request.kind === "write") {
      dispatcher.submit(new WriteRequest(parts, request, reply));
    } else if (request.kind === "change-operation") {
      dispatcher.submit(new OperationRequest(parts, request, reply));
    } else if (request.kind === "change-token") {
      dispatcher.submit(new TokenRequest(parts, request, reply));
    } else if (request.kind === "transfer-leadership") {
      dispatcher.submit(new TransferRequest(parts, request, reply));
    } else if (request.kind === "change-maintenance") {
      dispatcher.submit(new MaintenanceRequest(parts, request, reply));
    } else if (request.kind === "snapshot") {
      const run = (nowMs: number) => void reply(executeSnapshotCall(parts, request, nowMs));
      scheduler.schedule({ lane: "read", owner: ownerOfIdentity(request.sender), run });
    } else if (request.kind === "verify") {
      scheduler.whenApplied((nowMs) => reply(executeVerifyCall(parts, request, nowMs)));
    } else if (request.kind === "authenticate") {
      scheduler.whenApplied((nowMs) => reads.authenticate(request, nowMs, reply));
    } else {
      scheduler.whenApplied((nowMs) => reads.log.read(request, nowMs, reply));
    }
  }

  /** The barrier of the authentication shows that the Apache controller still leads. A transfer to it has then succeeded. */
  #refuseForApacheLeader(request: LeaderCall, reply: (reply: ApiReply) => void): void {
    const { apacheLeader, replica, scheduler } = this.#parts;
    const { sender } = request;
    if (sender === null) {
      reply(apacheLeader.refusalOf(request));
      return;
    }
    const isTransfer = request.kind === "transfer-leadership";
    const right = isTransfer ? onCluster(AclOperation.ALTER) : null;
    this.reads.authenticate({ kind: "authenticate", sender, right }, scheduler.nowMs, (result) => {
      if (result.kind !== "authenticated") reply(result);
      else if (isTransfer && request.controllerId === replica.leaderId) {
        const { offset, epoch } = result;
        reply({ kind: "leadership", errorCode: ErrorCode.NONE, errorMessage: null, offset, epoch });
      } else reply(apacheLeader.refusalOf(request));
    });
  }
}

function needsLeader(request: QuorumCall): request is LeaderCall {
  return (LEADER_CALLS as readonly string[]).includes(request.kind);
}
