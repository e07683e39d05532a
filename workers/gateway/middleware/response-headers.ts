/** The headers that all responses of the API have. */

import { setSecurityHeaders } from "../http/security-headers.ts";
import type { Middleware } from "../routing/gateway-context.ts";

/**
 * Sets the request ID, the security headers, and the offset and epoch that the response reflects.
 * Also marks a response that was replayed for an idempotency key.
 */
export const responseHeaders: Middleware = async (context, next) => {
  await next();
  if (context.get("hasOwnHeaders")) return;
  const { headers } = context.res;
  const { id, asOf, isReplayed, stalenessMs } = context.get("request");
  headers.set("X-Request-Id", id);
  // The console reads the cluster's time from this header, which workerd does not add by itself.
  headers.set("Date", new Date().toUTCString());
  setSecurityHeaders(headers);
  if (isReplayed) headers.set("Idempotency-Replayed", "true");
  if (stalenessMs !== null) headers.set("Quorate-Staleness-Ms", String(stalenessMs));
  if (asOf !== null) {
    headers.set("Quorate-Offset", String(asOf.offset));
    headers.set("Quorate-Epoch", String(asOf.epoch));
  }
};
