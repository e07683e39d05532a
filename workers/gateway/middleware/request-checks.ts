/** Refuses requests by their URL, their origin or their route, without a call to a controller. */

import { readOnlyMessage } from "../../../src/controller/call-data/read-replica.ts";
import { SIZE } from "../../../src/limits/limits.ts";
import { requireLocalClient } from "../auth/access.ts";
import { HttpError } from "../http/kafka-error.ts";
import { checkHost } from "../http/origin.ts";
import type { Middleware } from "../routing/gateway-context.ts";

/**
 * Throws 414 for a URL that is too long, and 400 for an invalid host. A URL is ASCII, so characters
 * are bytes.
 */
export const checkUrl: Middleware = ({ req }, next) => {
  if (req.url.length > SIZE.httpUrlBytes)
    throw new HttpError(414, 414, `The URL exceeds ${SIZE.httpUrlBytes} bytes.`);
  checkHost(req.raw);
  return next();
};

/**
 * Without authentication, throws 403 for clients on other machines and for pages of other origins.
 */
export const checkLocalClient: Middleware = (context, next) => {
  if (!context.get("quorumClient").access.isRequired) requireLocalClient(context.req.raw);
  return next();
};

/**
 * Under `quorate follow`, throws 405 for a change, and 501 for a read that needs the voters
 * themselves.
 */
export function refuseOnReadReplica(advice: string | undefined): Middleware {
  return (context, next) => {
    if (context.get("quorumClient").access.isReadReplica !== true) return next();
    const { method } = context.req;
    if (method !== "GET" && method !== "HEAD")
      throw new HttpError(405, 405, readOnlyMessage(advice), { Allow: "GET, HEAD" });
    const message =
      "This operation is not available with `quorate follow`, which has only a copy of the log. It needs a quorum of Quorate controllers.";
    throw new HttpError(501, 501, message);
  };
}
