/**
 * The audit log has an entry for each change that a client requests, saying who asked and what
 * happened. It names the resources, but never includes request bodies, values or secrets.
 */

import type { OffsetAndEpoch } from "../../call-data/offset-and-epoch.ts";
import { clipped, EventLines, type LogFields } from "./event-lines.ts";

export interface AuditedRequest {
  /** Only for HTTP requests. */
  readonly requestId?: string;
  /** Only for Kafka requests. */
  readonly clientId?: string;
  /** Empty for a request without valid credentials. */
  readonly principal: string;
  readonly host: string;
  /** The ID of the token that the caller has used, or has tried to use. */
  readonly tokenId?: string | undefined;
  /**
   * The broker or controller that forwarded the request. We log it because it could claim any
   * principal and host.
   */
  readonly forwardedBy?: Pick<AuditedRequest, "principal" | "host" | "tokenId"> | null;
  /** For example "CreateTopics". */
  readonly request: string;
  /**
   * For example "Topic:orders". These are the changed resources, or the requested ones if nothing
   * was changed.
   */
  readonly resources: readonly string[];
  /** For a change: the entries of the same request for which the caller had no permission. */
  readonly deniedCount?: number;
  /** For a change: the entries of the same request that have failed for any other reason. */
  readonly failedCount?: number;
  /** The owner of the token that the request has changed. */
  readonly owner?: string | undefined;
}

interface AuditLine {
  readonly request: AuditedRequest;
  /** "changed", "unchanged", "denied", "replayed", "unauthenticated", or the error. */
  readonly outcome: string;
  /** True for an error after which the change can still be committed. */
  readonly mayHaveChanged?: boolean;
  /** The offset and epoch of the response. */
  readonly at: OffsetAndEpoch;
  /** Set on a continuation line: the slice of `resources` to print. `end` is exclusive. */
  readonly range?: { readonly start: number; readonly end: number };
}

const MAX_PER_EVENT = 1000;
const MAX_RESOURCES = 10;
/** Room for ten clipped names, so that a continuation line is no longer than a first line. */
const MAX_CONTINUED_CHARACTERS = 3040;

export class AuditLog extends EventLines<AuditLine> {
  constructor() {
    super(MAX_PER_EVENT, fieldsOf);
  }

  /**
   * Adds an entry. A request that may have changed something is always logged, with all its
   * resources, on several lines if necessary. A client could otherwise hide a change in a flood of
   * refused requests.
   */
  override add(line: AuditLine): void {
    const isChange = line.outcome === "changed" || line.mayHaveChanged === true;
    super.add(line, isChange);
    const { resources } = line.request;
    for (let start = MAX_RESOURCES; isChange && start < resources.length;) {
      const end = endOfLine(resources, start);
      super.add({ ...line, range: { start, end } }, true);
      start = end;
    }
  }
}

function endOfLine(resources: readonly string[], start: number): number {
  let end = start;
  for (let characters = 0; end < resources.length; end++) {
    characters += clipped(resources[end] ?? "").length + 1;
    if (characters > MAX_CONTINUED_CHARACTERS) break;
  }
  return end;
}

function fieldsOf({ request: audited, outcome, at, range }: AuditLine): LogFields {
  const { requestId, clientId, principal, host, request, resources, forwardedBy } = audited;
  const { tokenId, owner, deniedCount, failedCount } = audited;
  return {
    principal: clipped(principal),
    host: clipped(host),
    tokenId: tokenId && clipped(tokenId),
    request,
    resources: resources.slice(range?.start ?? 0, range?.end ?? MAX_RESOURCES).map(clipped),
    resourceCount: resources.length,
    deniedCount: deniedCount || undefined,
    failedCount: failedCount || undefined,
    owner: owner && clipped(owner),
    outcome,
    offset: at.offset,
    epoch: at.epoch,
    requestId: requestId && clipped(requestId),
    clientId: clientId && clipped(clientId),
    resourceIndex: range?.start,
    brokerPrincipal: forwardedBy ? clipped(forwardedBy.principal) : undefined,
    brokerHost: forwardedBy ? clipped(forwardedBy.host) : undefined,
    brokerTokenId: forwardedBy?.tokenId,
  };
}
