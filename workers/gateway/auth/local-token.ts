// Protects a loopback HTTP API from the machine's other users when access tokens are off. Access
// tokens are records in the log, so neither `quorate follow` nor a quorum with Apache voters can
// create them. The local token is a file instead, and admits exactly the users who could read the
// metadata on disk anyway.

import { isSameHash } from "../../../src/base/same-hash.ts";
import type { LocalToken } from "../../bindings/host.ts";
import { BROWSER_HEADERS, basicPassword } from "./bearer.ts";

/**
 * The paths that need no token: the health checks, and what the console loads before sign-in. The
 * pattern excludes anything, such as "%2e%2e", that could be decoded to a different path.
 */
const PUBLIC_PATH =
  /^\/(?:|log|compare|tour|docs|livez|readyz|openapi\.json|v1\/metadata\/id|(?:assets|topics|brokers)(?:\/[\w-][\w.-]*)*)$/;

/**
 * The 401 response, or null if the request has the token or needs none. The gateway would take the
 * token for a malformed access token, so remove the Authorization header of an admitted request.
 */
export function localTokenRefusal(
  { method, url, headers }: Request,
  { path, text }: LocalToken,
): Response | null {
  const authorization = headers.get("Authorization") ?? "";
  const isBrowser = BROWSER_HEADERS.some((name) => headers.has(name));
  const password = isBrowser ? null : basicPassword(authorization);
  const given = /^Bearer +(.+)$/i.exec(authorization)?.[1] ?? password ?? "";
  const encoder = new TextEncoder();
  if (given !== "" && isSameHash(encoder.encode(text), encoder.encode(given))) return null;
  const isRead = method === "GET" || method === "HEAD";
  if (isRead && PUBLIC_PATH.test(new URL(url).pathname)) return null;
  return Response.json(
    { error_code: 40101, message: `This listener requires the token in the file ${path}.` },
    { status: 401, headers: { "WWW-Authenticate": "Bearer" } },
  );
}
