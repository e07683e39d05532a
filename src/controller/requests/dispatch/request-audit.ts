/** Wraps a request's responder, so that responding to a change also writes its audit log entry. */

import { errorName } from "../../../base/error-code.ts";
import { APIS } from "../../../protocol/apis.ts";
import type { Replica } from "../../../raft/replica.ts";
import type { AccessTokenFacts } from "../../call-data/access-tokens.ts";
import type { ApiFailure, WrittenReply } from "../../call-data/api.ts";
import { lastCommitted, type OffsetAndEpoch } from "../../call-data/offset-and-epoch.ts";
import { firstErrorCode } from "../../call-data/response-errors.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import type { AuditedRequest, AuditLog } from "../../engine/reporting/audit-log.ts";
import type { Responder, ResponseSender } from "../../quorum/responder.ts";
import type { Caller } from "../authorization/caller.ts";
import { clientHost } from "../authorization/client-host.ts";
import { type BatchOutcome, batchOutcome } from "./batch-outcome.ts";
import type { Request } from "./request.ts";

const UNKNOWN_OUTCOMES = ["REQUEST_TIMED_OUT", "NOT_CONTROLLER"];

export interface AuditParts {
  readonly audit: AuditLog;
  readonly metadata: LocalMetadata;
  readonly replica: Pick<Replica, "highWatermark" | "epoch">;
}

/**
 * Returns a responder that audits the response before it passes it on. `caller` is null if the
 * authentication has failed. The changes of voters and of the gateway itself are not audited.
 */
export function auditingResponder(
  parts: AuditParts,
  request: Request,
  caller: Caller | null,
): Responder {
  const audited = auditedRequest(request, caller);
  return audited === null ? request.responder : withAudit(parts, audited, request);
}

function auditedRequest(request: Request, caller: Caller | null): AuditedRequest | null {
  const { name, sender } = request;
  if (sender.kind === "connection") {
    const { principal, host, tokenId, clientId, forwardedBy } = sender;
    const resources = request.resources(caller);
    return { principal, host, tokenId, clientId, forwardedBy, request: name, resources };
  }
  if (sender.kind !== "http" || sender.identity === null) return null;
  const { host, requestId, credentials, forwardedBy = null } = sender.identity;
  return {
    principal: caller?.principal ?? "",
    host: clientHost(host),
    tokenId: caller?.kind === "anonymous-http" ? undefined : credentials?.tokenId,
    requestId,
    forwardedBy,
    request: name,
    resources: request.resources(caller),
  };
}

function withAudit(
  { audit, replica, metadata }: AuditParts,
  request: AuditedRequest,
  { responder, batch }: Pick<Request, "responder" | "batch">,
): Responder {
  /** Null until a batch is decided. */
  let decided: BatchOutcome | "no-records" | null = null;
  /** A line that reports a change names only the resources that it applies to. */
  const changed = (): AuditedRequest =>
    decided === null || decided === "no-records" ? request : { ...request, ...decided };
  function add(outcome: string, at: OffsetAndEpoch | null, response?: unknown): void {
    const named = outcome === "changed" ? changed() : request;
    const audited = withOwner(withCreatedToken(named, response), response);
    audit.add({ request: audited, outcome, at: at ?? lastCommitted(replica) });
  }
  const sender: ResponseSender = {
    awaitsBrokers: responder.awaitsBrokers === true,
    *auditing(decision) {
      if (batch === undefined) return;
      const hasRecords = decision.records.length > 0;
      decided = hasRecords ? yield* batchOutcome(batch, decision, metadata.view()) : "no-records";
    },
    respond(response, asOf) {
      add(asOf?.isChanged === true ? "changed" : unchangedOutcome(response), asOf, response);
      responder.respond(response, asOf);
    },
    refuse(error, message, nothingWritten) {
      const outcome = errorOutcome(errorName(error));
      const mayHaveChanged =
        nothingWritten !== true && decided !== "no-records" && UNKNOWN_OUTCOMES.includes(outcome);
      const named = mayHaveChanged ? changed() : request;
      audit.add({ request: named, outcome, mayHaveChanged, at: lastCommitted(replica) });
      responder.refuse(error, message, nothingWritten);
    },
  };
  if (responder.transport === "kafka") return { ...sender, transport: "kafka" };
  return {
    ...sender,
    transport: "http",
    reply(sent) {
      add(outcomeOf(sent), "offset" in sent ? sent : null, "body" in sent ? sent.body : null);
      responder.reply(sent);
    },
  };
}

/** Adds the owner of a changed access token. A request to rotate or revoke one has only its ID. */
function withOwner(audited: AuditedRequest, response: unknown): AuditedRequest {
  const token = (response as { readonly token?: AccessTokenFacts } | null | undefined)?.token;
  return token === undefined ? audited : { ...audited, owner: token.principal };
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

function outcomeOf(reply: ApiFailure | WrittenReply): string {
  if (reply.kind === "written") return "replayed";
  return reply.kind === "refused" ? errorOutcome(reply.error) : reply.kind;
}

function errorOutcome(name: string): string {
  return name.endsWith("_AUTHORIZATION_FAILED") ? "denied" : name;
}
