/** Writes a line of the audit log with the reply to a change. */

import { errorName } from "../../base/error-code.ts";
import { APIS, type ApiName } from "../../protocol/apis.ts";
import type { ApiReply } from "../api/api.ts";
import { lastCommitted } from "../api/offset-and-epoch.ts";
import { firstErrorCode } from "../api/response-errors.ts";
import type { Caller } from "../authorization/caller.ts";
import type { AuditedRequest } from "../quorum/audit-log.ts";
import type { QuorumController } from "../quorum/quorum-controller.ts";
import type { Responder } from "../quorum/responder.ts";
import { changedResources } from "./changed-resources.ts";

type Reply = (reply: ApiReply) => void;

/**
 * Returns a function that sends the reply and audits it. To be called before the change is decided: the outcome is "changed"
 * when the reply has an offset that did not exist then.
 */
export function withAudit(quorum: QuorumController, request: AuditedRequest, send: Reply): Reply {
  const startOffset = quorum.log.endOffset;
  return function auditAndSend(reply) {
    const at = "offset" in reply ? reply : lastCommitted(quorum.replica);
    const audited = reply.kind === "written" ? withCreatedToken(request, reply.body) : request;
    quorum.audit.add({ request: audited, outcome: outcomeOf(reply, startOffset), at });
    send(reply);
  };
}

interface KafkaChange {
  readonly api: ApiName;
  readonly caller: Caller;
  readonly responder: Responder;
}

/** The same for a request on a Kafka connection or in an Envelope. */
export function auditingResponder(
  quorum: QuorumController,
  body: object,
  { api, caller, responder }: KafkaChange,
): Responder {
  const startOffset = quorum.log.endOffset;
  const { principal, host, clientId, forwardedBy } = caller;
  const request = {
    clientId,
    principal,
    host,
    forwardedBy,
    request: APIS[api].name,
    resources: changedResources(api, body, presentedTokenId(quorum, body, caller)),
  };
  return {
    awaitsBrokers: responder.awaitsBrokers === true,
    respond(response, asOf) {
      const at = asOf ?? lastCommitted(quorum.replica);
      const outcome = at.offset >= startOffset ? "changed" : unchangedOutcome(response);
      quorum.audit.add({ request: withCreatedToken(request, response), outcome, at });
      responder.respond(response, asOf);
    },
    refuse(error, message, nothingWritten) {
      quorum.audit.add({
        request,
        outcome: errorOutcome(errorName(error)),
        at: lastCommitted(quorum.replica),
      });
      responder.refuse(error, message, nothingWritten);
    },
  };
}

/** The id of the delegation token whose HMAC is in a request. To be called before the decision, which may remove the token. */
function presentedTokenId(
  quorum: QuorumController,
  { hmac }: { readonly hmac?: Uint8Array },
  caller: Caller,
): string | undefined {
  if (hmac === undefined || !caller.mayRequestTokens) return undefined;
  return quorum.tokenHmacs?.find(hmac, quorum.view())?.tokenId;
}

/** Adds the id of a new delegation token, which only the response has. */
function withCreatedToken(audited: AuditedRequest, response: unknown): AuditedRequest {
  if (audited.request !== APIS.createDelegationToken.name) return audited;
  const { tokenId } = response as { readonly tokenId?: string };
  return tokenId
    ? { ...audited, resources: [...audited.resources, `DelegationToken:${tokenId}`] }
    : audited;
}

function unchangedOutcome(response: object): string {
  const code = firstErrorCode(response);
  return code === 0 ? "unchanged" : errorOutcome(errorName(code));
}

function outcomeOf(reply: ApiReply, startOffset: number): string {
  switch (reply.kind) {
    case "written": {
      if (reply.replayed === true) return "replayed";
      const isChanged = reply.offset >= startOffset && reply.isChanged !== false;
      return isChanged ? "changed" : unchangedOutcome(reply.body as object);
    }
    case "token-changed":
      return reply.offset >= startOffset ? "changed" : "unchanged";
    case "refused":
      return errorOutcome(reply.error);
    default:
      return reply.kind;
  }
}

function errorOutcome(name: string): string {
  return name.endsWith("_AUTHORIZATION_FAILED") ? "denied" : name;
}
