/** The text of an access token: `kr_<id>_<secret>`. */

const PREFIX = "kr_";
const TOKEN_ID_LENGTH = 12;
const SECRET_LENGTH = 43;
const SECRET_START = PREFIX.length + TOKEN_ID_LENGTH + 1;
const TOKEN_LENGTH = SECRET_START + SECRET_LENGTH;
const BASE64URL = /^[A-Za-z0-9_-]+$/;

/**
 * The parts of an access token. Both are base64url, which includes the separator `_`, so they are
 * found by their lengths.
 */
export interface AccessToken {
  readonly tokenId: string;
  readonly secret: string;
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
