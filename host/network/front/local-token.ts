// Keeps the other users of a machine away from an HTTP API on loopback that requires no access
// tokens. Access tokens are records in the log, which a follower and a quorum with Apache voters
// cannot write. The local token is a file instead, so it admits exactly the users that can read the
// metadata on disk anyway.

import { createHash, timingSafeEqual } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { BROWSER_HEADERS, basicPassword } from "../../../workers/gateway/auth/bearer.ts";

export interface LocalToken {
  /** The file from which clients read it. */
  readonly path: string;
  readonly text: string;
}

/**
 * What the console needs before its sign-in, and the health checks. Nothing here can be normalized
 * to another path.
 */
const PUBLIC_TARGET =
  /^\/(?:|log|compare|tour|docs|livez|readyz|openapi\.json|v1\/metadata\/id|(?:assets|topics|brokers)(?:\/[\w-][\w.-]*)*)(?:\?|$)/;
/**
 * The Host header and the target are joined to a URL, so a header with a slash would replace the
 * path.
 */
const PLAIN_HOST = /^[\w.:[\]-]+$/;

/** Whether a request has the token, or needs none. */
export function isAdmitted(
  { method, url = "", headers }: IncomingMessage,
  token: LocalToken,
): boolean {
  const { authorization = "" } = headers;
  const isBrowser = BROWSER_HEADERS.some((name) => name in headers);
  const password = isBrowser ? null : basicPassword(authorization);
  const given = /^Bearer +(.+)$/i.exec(authorization)?.[1] ?? password ?? "";
  if (given !== "" && timingSafeEqual(sha256(given), sha256(token.text))) return true;
  const isRead = method === "GET" || method === "HEAD";
  return isRead && PUBLIC_TARGET.test(url) && PLAIN_HOST.test(headers.host ?? "");
}

/** Responds with 401 in the form of the gateway. */
export function demandToken(response: ServerResponse, { path }: LocalToken): void {
  const message = `This listener requires the token in the file ${path}.`;
  response
    .writeHead(401, { "Content-Type": "application/json", "WWW-Authenticate": "Bearer" })
    .end(JSON.stringify({ error_code: 40101, message }));
}

function sha256(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
