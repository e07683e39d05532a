/** The log line of a request. */

import { logJson } from "../../../src/base/log-json.ts";
import type { CompletedRequest } from "../metrics/gateway-metrics.ts";
import type { QuorumClient } from "./quorum-client.ts";

export interface LoggedRequest {
  readonly requestId: string;
  readonly quorum: QuorumClient;
}

/**
 * Formats the line as JSON. The JSON is concatenated for speed; only the method and the reason can contain text of a client
 * and are escaped.
 */
export function requestLogLine(
  { method, route, status, elapsedMs }: CompletedRequest,
  { requestId, quorum }: LoggedRequest,
  reason: string | null = null,
): string {
  const { identity, asOf } = quorum;
  const tokenId =
    identity === null || identity.credentials === null ? null : identity.credentials.tokenId;
  const request = `"event":"request","requestId":"${requestId}","method":${methodText(method)}`;
  const result = `"route":"${route}","status":${status},"ms":${elapsedMs}`;
  const token = `"tokenId":${tokenId === null ? "null" : `"${tokenId}"`}`;
  const state = `"offset":${asOf?.offset ?? null},"epoch":${asOf?.epoch ?? null}`;
  const cause = reason === null ? "" : `,"reason":${logJson(reason)}`;
  return `{${request},${result},${token},${state}${cause}}`;
}

function methodText(method: string): string {
  return method === "GET" ? '"GET"' : logJson(method);
}
