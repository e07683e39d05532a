/** Standard padded base64, and base64url without padding (RFC 4648, sections 4 and 5). */

import { MalformedError } from "./malformed-error.ts";

const CHARACTERS = /^[A-Za-z0-9+/]*={0,2}$/;

export function encodeBase64(bytes: Uint8Array): string {
  let binary = "";
  for (const byte of bytes) binary += String.fromCharCode(byte);
  return btoa(binary);
}

/** Throws MalformedError. */
export function decodeBase64(text: string): Uint8Array {
  if (text.length % 4 !== 0 || !CHARACTERS.test(text)) throw new MalformedError("invalid base64");
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}

/** Encodes bytes or a text so that they need no escaping in a URL. */
export function encodeBase64Url(data: Uint8Array | string): string {
  const padded = encodeBase64(typeof data === "string" ? new TextEncoder().encode(data) : data);
  return padded.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Returns the text. Throws MalformedError. */
export function decodeBase64Url(encoded: string): string {
  const standard = encoded.replaceAll("-", "+").replaceAll("_", "/");
  const bytes = decodeBase64(standard.padEnd(4 * Math.ceil(standard.length / 4), "="));
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: false }).decode(bytes);
  } catch {
    throw new MalformedError("invalid UTF-8");
  }
}
