/** Standard padded base64, and base64url without padding (RFC 4648, sections 4 and 5). */

import { MalformedError } from "./malformed-error.ts";

/** `fromBase64` would also take white space and missing padding, which SCRAM forbids. */
const CHARACTERS = /^[A-Za-z0-9+/]*={0,2}$/;

/** Throws MalformedError. */
export function decodeBase64(text: string): Uint8Array {
  if (text.length % 4 !== 0 || !CHARACTERS.test(text)) throw new MalformedError("invalid base64");
  return Uint8Array.fromBase64(text);
}

/** Encodes bytes or a text so that they need no escaping in a URL. */
export function encodeBase64Url(data: Uint8Array | string): string {
  const bytes = typeof data === "string" ? new TextEncoder().encode(data) : data;
  return bytes.toBase64({ alphabet: "base64url", omitPadding: true });
}

/** Returns the text. Throws MalformedError. */
export function decodeBase64Url(encoded: string): string {
  try {
    const bytes = Uint8Array.fromBase64(encoded, { alphabet: "base64url" });
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: false }).decode(bytes);
  } catch {
    throw new MalformedError("invalid base64url of UTF-8");
  }
}
