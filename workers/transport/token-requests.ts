// The requests that a broker must not make by posing as a gateway. It can make all others in Kafka too: it reads the whole
// log, and forwards changes in the name of any principal.

import type { ApiRequest, MetadataRead, WriteApi } from "../../src/controller/api/api.ts";
import type { RelayedCall } from "../bindings/env.ts";

const READS: readonly MetadataRead["what"][] = ["delegation-token", "delegation-tokens"];
const WRITES: readonly WriteApi[] = [
  "createDelegationToken",
  "renewDelegationToken",
  "expireDelegationToken",
  // The controllers send their passwords and the tokens of their clients to each voter.
  "addRaftVoter",
];

/** Whether a request changes an access token, reveals or uses the HMAC of a delegation token, or adds a receiver of tokens. */
export function concernsTokens(request: ApiRequest): boolean {
  if (request.kind === "read") return READS.includes(request.read.what);
  if (request.kind !== "write") return request.kind === "change-token";
  return WRITES.includes(request.api) || request.delegationTokenId !== undefined;
}

/** Whether a call concerns tokens and has no access token itself. A call of `reads` never concerns tokens. */
export function needsConfirmation(call: RelayedCall): boolean {
  if (call.method !== "api") return false;
  const request = call.request as ApiRequest;
  return concernsTokens(request) && "sender" in request && request.sender?.credentials === null;
}
