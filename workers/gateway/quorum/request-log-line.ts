/** The log line of a request. */

import { logJson } from "../../../src/base/log-json.ts";
import type { CompletedRequest } from "../metrics/gateway-metrics.ts";
import type { RequestState } from "./request-state.ts";

/** Formats the line as JSON. */
export function requestLogLine(
  { method, route, status, elapsedMs }: CompletedRequest,
  { id, identity, asOf, refusal }: RequestState,
): string {
  return logJson({
    event: "request",
    requestId: id,
    method,
    route,
    status,
    ms: elapsedMs,
    tokenId: identity?.credentials?.tokenId ?? null,
    offset: asOf?.offset ?? null,
    epoch: asOf?.epoch ?? null,
    reason: refusal,
  });
}

/** Adds the name of a cluster to a JSON object, as its last field. */
export function withCluster(json: string, name: string | undefined): string {
  return name === undefined ? json : `${json.slice(0, -1)},"cluster":"${name}"}`;
}
