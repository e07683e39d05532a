/** Writes a line of the audit log with the response to a change. */

import { errorName } from "../../base/error-code.ts";
import { APIS } from "../../protocol/apis.ts";
import type { Replica } from "../../raft/replica.ts";
import type { ApiReply } from "../api/api.ts";
import { lastCommitted, type OffsetAndEpoch } from "../api/offset-and-epoch.ts";
import { firstErrorCode } from "../api/response-errors.ts";
import type { Caller } from "../authorization/caller.ts";
import type { AuditedRequest, AuditLog } from "../quorum/audit-log.ts";
import type { Responder } from "../quorum/responder.ts";

const UNKNOWN_OUTCOMES = ["REQUEST_TIMED_OUT", "NOT_CONTROLLER"];

export interface AuditParts {
  readonly audit: AuditLog;
  readonly replica: Pick<Replica, "highWatermark" | "epoch">;
}

/** How the audit log names a caller. Null for voters and for the gateway itself, whose changes are not audited. */
export function auditedCaller(
  caller: Caller,
): Omit<AuditedRequest, "request" | "resources"> | null {
  const { principal, host } = caller;
  switch (caller.kind) {
    case "voter":
    case "gateway":
      return null;
    case "connection":
      return { principal, host, clientId: caller.clientId, forwardedBy: caller.forwardedBy };
    case "token":
    case "anonymous-http":
      return { principal, host, requestId: caller.requestId };
  }
}

/** Returns a responder that audits the response before it passes it on. */
export function withAudit(
  { audit, replica }: AuditParts,
  request: AuditedRequest,
  responder: Responder,
): Responder {
  function add(outcome: string, at: OffsetAndEpoch | null, response?: unknown): void {
    const audited = withCreatedToken(request, response);
    audit.add({ request: audited, outcome, at: at ?? lastCommitted(replica) });
  }
  const { reply } = responder;
  return {
    awaitsBrokers: responder.awaitsBrokers === true,
    respond(response, asOf) {
      add(asOf?.isChanged === true ? "changed" : unchangedOutcome(response), asOf, response);
      responder.respond(response, asOf);
    },
    refuse(error, message, nothingWritten) {
      const outcome = errorOutcome(errorName(error));
      const mayHaveChanged = nothingWritten !== true && UNKNOWN_OUTCOMES.includes(outcome);
      audit.add({ request, outcome, mayHaveChanged, at: lastCommitted(replica) });
      responder.refuse(error, message, nothingWritten);
    },
    reply:
      reply &&
      ((sent) => {
        add(outcomeOf(sent), "offset" in sent ? sent : null, "body" in sent ? sent.body : null);
        reply(sent);
      }),
  };
}

/** Adds the id of a new delegation token, which only the response has. */
function withCreatedToken(audited: AuditedRequest, response: unknown): AuditedRequest {
  if (audited.request !== APIS.createDelegationToken.name) return audited;
  const tokenId = (response as { readonly tokenId?: string } | null | undefined)?.tokenId;
  return tokenId
    ? { ...audited, resources: [...audited.resources, `DelegationToken:${tokenId}`] }
    : audited;
}

function unchangedOutcome(response: object): string {
  const code = firstErrorCode(response);
  return code === 0 ? "unchanged" : errorOutcome(errorName(code));
}

function outcomeOf(reply: ApiReply): string {
  if (reply.kind === "written") return "replayed";
  return reply.kind === "refused" ? errorOutcome(reply.error) : reply.kind;
}

function errorOutcome(name: string): string {
  return name.endsWith("_AUTHORIZATION_FAILED") ? "denied" : name;
}
