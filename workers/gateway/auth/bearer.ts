/** Parses the header `Authorization: Bearer <token>`. Only the controllers know whether a token is valid. */

import type { Credentials } from "../../../src/controller/api/request-identity.ts";
import { HttpError } from "../http/kafka-error.ts";

const PREFIX = "kr_";
const TOKEN_ID_LENGTH = 12;
const SECRET_LENGTH = 43;
const SECRET_START = PREFIX.length + TOKEN_ID_LENGTH + 1;
const TOKEN_LENGTH = SECRET_START + SECRET_LENGTH;
const BASE64URL = /^[A-Za-z0-9_-]+$/;
/** The syntax of a bearer token (RFC 6750). */
const BEARER = /^Bearer +([A-Za-z0-9._~+/-]+=*) *$/i;

/** Whether a text has the syntax of a bearer token. */
export function isBearerText(text: string): boolean {
  return BEARER.exec(`Bearer ${text}`)?.[1] === text;
}

const FORM = "Expected: Authorization: Bearer kr_<id>_<secret>.";

/**
 * The parts of an access token. Both are base64url, which includes the separator `_`, so they are found by their lengths.
 */
export interface AccessToken {
  readonly tokenId: string;
  readonly secret: string;
}

/** A 401 response with the challenge `Bearer`. */
export function unauthenticated(message: string): HttpError {
  return new HttpError(401, 40101, message, { "WWW-Authenticate": "Bearer" });
}

/** Returns the bearer token of a request, null without an Authorization header. Throws 401 for a malformed header. */
export function bearerText(headers: Headers): string | null {
  const header = headers.get("Authorization");
  if (header === null) return null;
  // The platform joins repeated headers with commas, which no bearer token contains.
  if (header.includes(",")) {
    throw unauthenticated(`More than one Authorization header. ${FORM}`);
  }
  const text = BEARER.exec(header)?.[1];
  if (text !== undefined) return text;
  const isBearer = /^Bearer(\s|$)/i.test(header);
  throw unauthenticated(
    isBearer
      ? `Malformed bearer token in the Authorization header. ${FORM}`
      : `Unsupported authentication scheme. ${FORM}`,
  );
}

/** Parses an access token; null when the text is not one. */
export function parseToken(text: string): AccessToken | null {
  const isToken =
    text.length === TOKEN_LENGTH && text.startsWith(PREFIX) && text[SECRET_START - 1] === "_";
  if (!isToken) return null;
  const tokenId = text.slice(PREFIX.length, SECRET_START - 1);
  const secret = text.slice(SECRET_START);
  return BASE64URL.test(tokenId) && BASE64URL.test(secret) ? { tokenId, secret } : null;
}

export function tokenText({ tokenId, secret }: AccessToken): string {
  return `${PREFIX}${tokenId}_${secret}`;
}

/** The SHA-256 of a secret. Controllers get this hash, never the secret. */
export async function secretHash(secret: string): Promise<Uint8Array> {
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(secret));
  return new Uint8Array(digest);
}

/** The credentials of a request, null without an Authorization header. Throws 401 unless the header has an access token. */
export async function credentialsOf(headers: Headers): Promise<Credentials | null> {
  const text = bearerText(headers);
  if (text === null) return null;
  const token = parseToken(text);
  if (token === null) {
    throw unauthenticated(`The bearer token is not an access token. ${FORM}`);
  }
  return { tokenId: token.tokenId, secretHash: await secretHash(token.secret) };
}

/** The 401 response to a request without the required access token. */
export function missingToken(): HttpError {
  return unauthenticated(`An access token is required. ${FORM}`);
}
