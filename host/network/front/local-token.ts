// Protects a loopback HTTP API from the machine's other users when access tokens are off. Access
// tokens are records in the log, so neither `quorate follow` nor a quorum with Apache voters can
// create them. The local token is a file instead, and admits exactly the users who could read the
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
 * The paths that need no token: the health checks, and what the console loads before sign-in. The
 * pattern excludes anything, such as "..", that would be normalized to a different path.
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

/** Responds with 401, in the gateway's error format. */
export function demandToken(response: ServerResponse, { path }: LocalToken): void {
  const message = `This listener requires the token in the file ${path}.`;
  response
    .writeHead(401, { "Content-Type": "application/json", "WWW-Authenticate": "Bearer" })
    .end(JSON.stringify({ error_code: 40101, message }));
}

function sha256(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
