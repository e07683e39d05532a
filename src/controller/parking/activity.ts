/** Which calls of the gateway keep a controller running, and wake a parked one. */

import { complete } from "../../base/steps.ts";
import { isReplacedSecret, isValidTokenSecret } from "../../state/credentials/access-token.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import type { ApiRequest } from "../api/api.ts";
import { isRevokedOnReuse } from "../authorization/replaced-secrets.ts";
import type { AdministeredCluster } from "../quorum/administrator.ts";

interface ActivityContext {
  readonly cluster: AdministeredCluster;
  /** Called only for a request with a token. */
  view(): MetadataView;
  readonly timeMs: number;
}

/** False for status, metrics, the gateway's own read of the cluster, and requests that lack a valid token. */
export function isActivity(request: ApiRequest, context: ActivityContext): boolean {
  if (request.kind === "status" || request.kind === "metrics") return false;
  if (!("sender" in request)) return true;
  if (request.sender === null) return request.kind !== "read" || request.read.what !== "cluster";
  const { credentials } = request.sender;
  if (credentials === null) return !context.cluster.config.httpAuthenticationRequired;
  const token = context.view().accessToken(credentials.tokenId);
  if (isValidTokenSecret(token, credentials.secretHash, context.timeMs)) return true;
  if (token === null || !isReplacedSecret(token, credentials.secretHash)) return false;
  // Only the active controller can revoke the token.
  return complete(isRevokedOnReuse(context.cluster, context.view(), token));
}
