/** The headers that all responses of the API have. */

import { setSecurityHeaders } from "../http/security-headers.ts";
import type { RequestState } from "./request-state.ts";

/** Sets the request id, the security headers, the offset and epoch of the response, and whether it is a stored one. */
export function setCommonHeaders(headers: Headers, request: RequestState): void {
  const { id, asOf, isReplayed, stalenessMs } = request;
  headers.set("X-Request-Id", id);
  setSecurityHeaders(headers);
  if (isReplayed) headers.set("Idempotency-Replayed", "true");
  if (stalenessMs !== null) headers.set("Quorate-Staleness-Ms", String(stalenessMs));
  if (asOf !== null) {
    headers.set("Quorate-Offset", String(asOf.offset));
    headers.set("Quorate-Epoch", String(asOf.epoch));
  }
}
