/**
 * Lists each operation's error codes for the API reference. A route declares only its own errors.
 * We add the common ones here, such as 401 for a route that needs a permission.
 */

import { IF_MATCH } from "../routing/etags.ts";
import { isClusterScoped, type Route, type RouteErrors } from "../routing/route.ts";

/** What these error codes mean for any operation. */
export const COMMON_ERRORS: RouteErrors = {
  400: "The request is malformed, or a field, parameter or offset is invalid.",
  404: "The cluster does not exist.",
  413: "The request body is too large.",
  414: "The URL is too long.",
  415: "The content type is not application/json.",
  40101: "The token is missing or invalid.",
  40301: "The caller lacks the required permission.",
  40302: "The gateway runs without authentication, so it accepts only local clients.",
  41001: "The position is from a lost history: the cluster was restored or created again.",
  41201: "If-Match does not match the resource. The ETag header contains the current value.",
  42201: "The Idempotency-Key was already used for another request.",
  42202: "The quorum has Apache voters, and does not accept an Idempotency-Key.",
  42901: "A quota or a limit of the controller is exceeded. Wait for Retry-After seconds.",
  42902:
    "There are too many requests from this principal or with invalid tokens, or the " +
    "gateway is short of memory.",
  42903: "Too many authentications from this address have failed.",
  50002: "Internal error. The gateway's log has the reason under the request id.",
  50003: "No controller is active, or the outcome is unknown. The message says which.",
  50302: "An Apache controller leads, or `quorate follow` is still copying the metadata.",
};

/** The HTTP status of an error code. Confluent's API defines 50003 for status 503. */
export function statusOf(errorCode: number): number {
  return errorCode === 50003 ? 503 : Number(String(errorCode).slice(0, 3));
}

function takesPosition({ query, headers = {} }: Route): boolean {
  return "min_offset" in query || "offset" in query || "Last-Event-ID" in headers;
}

/** The error codes that a route can respond with, and what each one means there. */
export function errorsOf(route: Route): RouteErrors {
  const common = [
    400,
    414,
    40302,
    50002,
    ...(route.permission === null ? [] : [40101, 40301, 42901, 42902, 42903, 50003, 50302]),
    ...(isClusterScoped(route) ? [404] : []),
    ...(takesPosition(route) ? [41001] : []),
    ...(route.method === "GET" ? [] : [413]),
    ...(route.body === null ? [] : [415]),
    ...(route.takesIdempotencyKey ? [42201, 42202] : []),
    ...(route.headers?.[IF_MATCH] === undefined ? [] : [41201]),
  ];
  const errors: Record<number, string> = { ...route.errors };
  if ("page_token" in route.query)
    errors[40002] = `${errors[40002] ?? ""} The page_token does not belong to this list.`.trim();
  for (const code of common) errors[code] = `${errors[code] ?? ""} ${COMMON_ERRORS[code]}`.trim();
  return errors;
}
