/** Standard padded base64 (RFC 4648, section 4). */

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
