/** Which calls of the gateway keep a controller running, and wake a parked one. */

import { isValidTokenSecret } from "../../state/credentials/access-token.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import type { ApiRequest } from "../node/call-table.ts";

interface ActivityContext {
  /** quorate.http.authentication.required */
  readonly requiresToken: boolean;
  /** Called only for a request with a token. */
  view(): MetadataView;
  readonly timeMs: number;
}

/**
 * False for status, metrics, the gateway's own read of the cluster, and requests that lack a valid
 * token.
 */
export function isActivity(request: ApiRequest, context: ActivityContext): boolean {
  if (request.kind === "status" || request.kind === "metrics") return false;
  if (!("sender" in request)) return true;
  if (request.sender === null) return request.kind !== "read" || request.read.what !== "cluster";
  const { credentials } = request.sender;
  if (credentials === null) return !context.requiresToken;
  const token = context.view().accessToken(credentials.tokenId);
  return isValidTokenSecret(token, credentials.secretHash, context.timeMs);
}
