/** Executes the calls of the gateway: changes at the active controller, and reads. */

import { ErrorCode, errorName } from "../../base/error-code.ts";
import type { Steps } from "../../base/steps.ts";
import { APIS, type Api } from "../../protocol/apis.ts";
import { decode, encode } from "../../protocol/codec.ts";
import { BATCH_TOO_LARGE, responseOnly } from "../../state/model/decision.ts";
import type { ApiReply, ApiRequest } from "../api/api.ts";
import { ApiRefusal } from "../api/api-refusal.ts";
import { lastCommitted } from "../api/offset-and-epoch.ts";
import { changedResources, isAudited } from "../audit/changed-resources.ts";
import { withAudit } from "../audit/with-audit.ts";
import type { Caller } from "../authorization/caller.ts";
import { clientHost } from "../authorization/client-host.ts";
import { refusedWhenAborted } from "../kafka/handlers/handler.ts";
import { schedulingOf } from "../kafka/handlers/request-scheduling.ts";
import { isTooLarge } from "../kafka/request-size.ts";
import { handleRequest } from "../kafka/served-apis.ts";
import type { AuditedRequest } from "../quorum/audit-log.ts";
import { notControllerReply } from "../quorum/not-controller.ts";
import type { QuorumController } from "../quorum/quorum-controller.ts";
import type { Responder } from "../quorum/responder.ts";
import type { ResponseRecords } from "../quorum/write-options.ts";
import { withTokenHmac } from "../reads/delegation-tokens.ts";
import { preconditionDenial, tokenChangeDenial } from "../reads/read-permissions.ts";
import type { Maintenance } from "../storage/maintenance.ts";
import { ApiAuthentication } from "./api-authentication.ts";
import { ApiReads } from "./api-reads.ts";
import { changeToken, TOKEN_REQUESTS } from "./change-token.ts";
import { replayStoredResponse } from "./idempotent-changes.ts";
import { memberState } from "./member-state.ts";
import { conflictingEtag } from "./precondition.ts";
import { replacedSecretDenial } from "./replaced-secrets.ts";
import { SnapshotCalls } from "./snapshot-calls.ts";

type Reply = (reply: ApiReply) => void;
type Write = Extract<ApiRequest, { kind: "write" }>;
type ChangeToken = Extract<ApiRequest, { kind: "change-token" }>;
/** A call that needs a formatted controller. */
export type QuorumCall = Extract<
  ApiRequest,
  { kind: "write" | "change-token" | "authenticate" | "read" | "log" | "member" | "snapshot" }
>;

/** Below the gateway's timeout for one attempt. */
const READ_BARRIER_TIMEOUT_MS = 3000;

export class ApiCalls {
  readonly #quorum: QuorumController;
  readonly #authentication: ApiAuthentication;
  readonly #snapshots: SnapshotCalls;
  readonly reads: ApiReads;

  constructor(quorum: QuorumController, maintenance: Maintenance) {
    this.#quorum = quorum;
    this.#authentication = new ApiAuthentication(quorum);
    this.#snapshots = new SnapshotCalls(quorum, maintenance, this.#authentication);
    this.reads = new ApiReads(quorum, this.#authentication);
  }

  /** Executes a call now or in a later event, depending on the work budget and on other operations. */
  execute(request: QuorumCall, nowMs: number, reply: Reply): void {
    const { reads } = this;
    const quorum = this.#quorum;
    if (request.kind === "read") {
      quorum.whenApplied(nowMs, (startedMs) => reads.read(request, startedMs, reply));
    } else if (request.kind === "member") {
      quorum.whenApplied(nowMs, (startedMs) => {
        const context = { request: "Read members", nowMs: startedMs, allowsStaleState: true };
        reply(memberState(quorum, this.#authentication.admit(request.sender, context)));
      });
    } else if (!quorum.isActive) {
      reply(notControllerReply(quorum));
    } else if (request.kind === "write" || request.kind === "change-token") {
      this.#schedule(request, nowMs, reply);
    } else if (request.kind === "snapshot") {
      const run = (startedMs: number) => void reply(this.#snapshots.execute(request, startedMs));
      quorum.schedule({ lane: "read", owner: ownerOf(request), run }, nowMs);
    } else if (request.kind === "authenticate") {
      quorum.whenApplied(nowMs, (startedMs) => reads.authenticate(request, startedMs, reply));
    } else {
      quorum.whenApplied(nowMs, (startedMs) => reads.log.read(request, startedMs, reply));
    }
  }

  #schedule(request: Write | ChangeToken, nowMs: number, reply: Reply): void {
    const run = (startedMs: number): Steps<void> | undefined => {
      // Leadership may have been lost since the change was queued.
      if (!this.#quorum.isActive) return void reply(notControllerReply(this.#quorum));
      return request.kind === "write"
        ? this.#write(request, { nowMs: startedMs, receivedMs: nowMs }, reply)
        : this.#changeToken(request, startedMs, reply);
    };
    const scheduling = request.kind === "write" ? schedulingOf(request.api) : null;
    this.#quorum.schedule(
      { ...(scheduling ?? { lane: "client" }), owner: ownerOf(request), run },
      nowMs,
    );
  }

  /**
   * Executes a Kafka request in its newest version, with the handler that serves it on Kafka connections. Returns the
   * remaining steps of a long request.
   */
  #write(
    request: Write,
    { nowMs, receivedMs }: { readonly nowMs: number; readonly receivedMs: number },
    sendReply: Reply,
  ): Steps<void> | undefined {
    const { sender, api: name, delegationTokenId, precondition, idempotency } = request;
    const quorum = this.#quorum;
    const api: Api = APIS[name];
    const version = api.request.maxVersion;
    const caller = this.#authentication.admit(sender, { request: api.name, nowMs });
    if (caller instanceof ApiRefusal) {
      const audited = { request: api.name, resources: [] };
      this.#withAudit(request, audited, { caller, sendReply })(caller.reply);
      return undefined;
    }
    // Encoded and decoded, so that the handler gets exactly what a Kafka connection would deliver.
    const init = withTokenHmac(quorum, request, caller);
    const body = decode(api.request, version, encode(api.request, version, init as never));
    const resources = changedResources(name, body, delegationTokenId);
    const audited = { request: api.name, resources };
    const reply = this.#withAudit(request, audited, { caller, sendReply });
    const responder: Responder = {
      awaitsBrokers: api.forwardable,
      respond: (response, asOf) => {
        const { offset, epoch } = asOf ?? lastCommitted(quorum.replica);
        const encoded = encode(api.response, version, response as never);
        reply({
          kind: "written",
          api: name,
          body: decode(api.response, version, encoded),
          offset,
          epoch,
          ...(asOf?.isChanged === false ? { isChanged: false } : {}),
        });
      },
      refuse: this.#refuseWith(reply),
      throttle: (retryAfterMs) => reply({ kind: "throttled", retryAfterMs }),
    };
    if (isTooLarge(name, body)) {
      reply({ kind: "refused", error: "INVALID_REQUEST", message: BATCH_TOO_LARGE });
      return undefined;
    }
    let responseRecords: ResponseRecords | undefined;
    if (idempotency !== undefined) {
      // Before the precondition, which no longer holds after the first execution.
      const write = { api: name, version, body, caller, idempotency, nowMs };
      const outcome = replayStoredResponse(quorum, write, { reply, refuse: responder.refuse });
      if (outcome === "replied") return undefined;
      responseRecords = outcome;
    }
    if (precondition !== undefined) {
      const denial = preconditionDenial(precondition.resource, caller);
      if (denial !== null) {
        reply(denial.reply);
        return undefined;
      }
      // On the state by which the change is decided in the same event, so no other change can come in between.
      const conflict = conflictingEtag(quorum.view(), precondition);
      if (conflict !== null) {
        this.#failPrecondition(conflict, nowMs, { reply, refuse: responder.refuse });
        return undefined;
      }
    }
    const context = { api: name, version, nowMs, receivedMs, caller, responder, responseRecords };
    return handleRequest(quorum, body, context);
  }

  #changeToken(request: ChangeToken, nowMs: number, sendReply: Reply): Steps<void> | undefined {
    const { sender, change } = request;
    const name = TOKEN_REQUESTS[change.what];
    const caller = this.#authentication.admit(sender, { request: name, nowMs });
    const audited = { request: name, resources: [`AccessToken:${change.tokenId}`] };
    const reply = this.#withAudit(request, audited, { caller, sendReply });
    if (caller instanceof ApiRefusal) return void reply(caller.reply);
    const refusal =
      tokenChangeDenial(change, caller) ??
      replacedSecretDenial(this.#quorum.view(), change, sender?.credentials ?? null);
    if (refusal !== null) return void reply(refusal.reply);
    const options = { caller, nowMs, reply, refuse: this.#refuseWith(reply) };
    return refusedWhenAborted(changeToken(this.#quorum, change, options), options);
  }

  /**
   * Replies `not-controller`, after which the gateway retries, only when nothing was written. The outcome of a write is
   * unknown when leadership is lost before it is committed.
   */
  #refuseWith(reply: Reply): Responder["refuse"] {
    return (error, message, nothingWritten = false) => {
      const isNotController = nothingWritten && error === ErrorCode.NOT_CONTROLLER;
      if (isNotController) reply(notControllerReply(this.#quorum));
      else reply({ kind: "refused", error: errorName(error), message });
    };
  }

  /** Audits all changes except for those of the gateway itself and heartbeats. */
  #withAudit(
    request: Write | ChangeToken,
    audited: Pick<AuditedRequest, "request" | "resources">,
    { caller, sendReply }: { readonly caller: Caller | ApiRefusal; readonly sendReply: Reply },
  ): Reply {
    const { sender } = request;
    const isRoutine = request.kind === "write" && !isAudited(request.api);
    if (sender === null || isRoutine) return sendReply;
    const principal = caller instanceof ApiRefusal ? "" : caller.principal;
    const { requestId } = sender;
    const line = { requestId, principal, host: clientHost(sender.host), ...audited };
    return withAudit(this.#quorum, line, sendReply);
  }

  /** Replies after a read barrier, because the ETag may come from uncommitted records or this controller may be replaced. */
  #failPrecondition(
    etag: string,
    nowMs: number,
    { reply, refuse }: { reply: Reply; refuse: Responder["refuse"] },
  ): void {
    const responder: Responder = {
      respond: (_, asOf) => {
        const { offset, epoch } = asOf ?? lastCommitted(this.#quorum.replica);
        reply({ kind: "precondition-failed", etag, offset, epoch });
      },
      refuse,
    };
    const deadlineMs = nowMs + READ_BARRIER_TIMEOUT_MS;
    this.#quorum.write(responseOnly({}), responder, { deadlineMs, linearizable: true, nowMs });
  }
}

/** These calls are authenticated when they run, so their principal is not known yet. */
function ownerOf({ sender }: QuorumCall): string {
  return sender?.credentials?.tokenId ?? "";
}
