/**
 * The audit log: one line for each change that a client requests, with its principal and outcome, written with
 * the response. It has the names of resources, but no bodies, values or secrets.
 */

import type { OffsetAndEpoch } from "../api/offset-and-epoch.ts";
import { clipped, EventLines, type LogFields } from "./event-lines.ts";

export interface AuditedRequest {
  /** Only for HTTP requests. */
  readonly requestId?: string;
  /** Only for Kafka requests. */
  readonly clientId?: string;
  /** Empty for a request without valid credentials. */
  readonly principal: string;
  readonly host: string;
  /** For example "CreateTopics". */
  readonly request: string;
  /** The resources that the request changes, for example "Topic:orders". */
  readonly resources: readonly string[];
}

interface AuditLine {
  readonly request: AuditedRequest;
  /** "changed", "unchanged", "denied", "replayed", "unauthenticated", or the error. */
  readonly outcome: string;
  /** The offset and epoch of the response. */
  readonly at: OffsetAndEpoch;
}

const MAX_PER_EVENT = 1000;
const MAX_RESOURCES = 10;

export class AuditLog extends EventLines<AuditLine> {
  constructor() {
    super(MAX_PER_EVENT, fieldsOf);
  }

  /** Never omits a change: a client could hide it among refused requests. */
  override add(line: AuditLine): void {
    super.add(line, line.outcome === "changed");
  }
}

function fieldsOf({ request: audited, outcome, at }: AuditLine): LogFields {
  const { requestId, clientId, principal, host, request, resources } = audited;
  const fields: Record<string, LogFields[string]> = {
    principal: clipped(principal),
    host: clipped(host),
    request,
    resources: resources.slice(0, MAX_RESOURCES).map(clipped),
    resourceCount: resources.length,
    outcome,
    offset: at.offset,
    epoch: at.epoch,
  };
  if (requestId !== undefined) fields.requestId = clipped(requestId);
  if (clientId !== undefined) fields.clientId = clipped(clientId);
  return fields;
}
