/**
 * Kafka's UUIDs: 16 bytes on the wire, 22 characters of unpadded URL-safe base64 everywhere else.
 */

import { AssertionError, assert } from "./assert.ts";
import { allocateBytes } from "./byte-slab.ts";
import type { Prng } from "./prng.ts";
import { writeUint48 } from "./uint48.ts";

/** The name of the topic whose only partition is the metadata log. */
export const METADATA_TOPIC = "__cluster_metadata";

/** The 22-character text of a UUID, as Kafka prints it. */
export type Uuid = string;

export const ZERO_UUID: Uuid = "AAAAAAAAAAAAAAAAAAAAAA";
/** The topic id of `__cluster_metadata`. */
export const METADATA_TOPIC_ID: Uuid = "AAAAAAAAAAAAAAAAAAAAAQ";

const ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
const SIXTETS = new Int8Array(128).fill(-1);
for (let i = 0; i < 64; i++) SIXTETS[ALPHABET.charCodeAt(i)] = i;

/** The character codes of base64url, by value. */
const CODES = Uint8Array.from(ALPHABET, (character) => character.charCodeAt(0));
const codes: number[] = Array(22).fill(0);

/**
 * Reads 16 bytes at `position`. Each partition has several UUIDs, so this avoids the intermediate
 * strings of `btoa`.
 */
export function uuidFromBytes(bytes: Uint8Array, position = 0): Uuid {
  let at = 0;
  for (let i = position; i < position + 15; i += 3) {
    const bits = ((bytes[i] ?? 0) << 16) | ((bytes[i + 1] ?? 0) << 8) | (bytes[i + 2] ?? 0);
    codes[at++] = CODES[bits >> 18] ?? 0;
    codes[at++] = CODES[(bits >> 12) & 63] ?? 0;
    codes[at++] = CODES[(bits >> 6) & 63] ?? 0;
    codes[at++] = CODES[bits & 63] ?? 0;
  }
  const last = bytes[position + 15] ?? 0;
  codes[at++] = CODES[last >> 2] ?? 0;
  codes[at] = CODES[(last & 3) << 4] ?? 0;
  // Creates a flat string; V8 would have to flatten a concatenated one later.
  return String.fromCharCode(...codes);
}

/** Writes the 16 bytes of `uuid` at `position`. */
export function uuidToBytes(uuid: Uuid, target: Uint8Array, position = 0): void {
  let isValid = typeof uuid === "string" && uuid.length === 22;
  let bits = 0;
  for (let i = 0, at = position; isValid && i < 22; i++) {
    const sixtet = SIXTETS[uuid.charCodeAt(i)] ?? -1;
    isValid = sixtet >= 0;
    bits = (bits << 6) | sixtet;
    // In each group of four characters, every character but the first completes a byte.
    if (i % 4 > 0) target[at++] = bits >> (6 - 2 * (i % 4));
  }
  if (!isValid || (bits & 15) !== 0) {
    throw new AssertionError(`Cannot encode ${JSON.stringify(uuid)}: it is not a UUID`);
  }
}

/** Whether the text is the canonical form of 16 bytes: 22 characters, unused bits zero. */
export function isUuid(text: string): boolean {
  if (typeof text !== "string" || text.length !== 22) return false;
  for (let i = 0; i < 22; i++) {
    const code = text.charCodeAt(i);
    if (code > 127 || SIXTETS[code] === -1) return false;
  }
  return ((SIXTETS[text.charCodeAt(21)] ?? 0) & 15) === 0;
}

/**
 * A random UUID (version 4) as Kafka generates it: not a reserved id and without a leading dash.
 */
export function randomUuid(prng: Prng): Uuid {
  const bytes = new Uint8Array(16);
  for (;;) {
    for (let i = 0; i < 16; i++) bytes[i] = prng.below(256);
    bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
    bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
    const uuid = uuidFromBytes(bytes);
    // Command lines interpret a leading dash as an option, so Kafka avoids it too.
    if (!uuid.startsWith("-")) return uuid;
  }
}

/**
 * A random UUID that begins with a log offset in 48 bits (version 8, RFC 9562). Rows of objects
 * that were created together are then stored together, which keeps inserts local.
 */
export function orderedUuid(position: number, prng: Prng): Uuid {
  assert(position >= 0 && position < 2 ** 47, "Cannot begin a UUID with this position");
  const bytes = allocateBytes(16);
  writeUint48(bytes, 0, position);
  for (let i = 6; i < 16; i++) bytes[i] = prng.below(256);
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x80;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  return uuidFromBytes(bytes);
}

/**
 * Whether a UUID has the version of `orderedUuid`. Its ninth character begins with the four bits of
 * the version.
 */
export function isOrderedUuid(uuid: Uuid): boolean {
  return (SIXTETS[uuid.charCodeAt(8)] ?? 0) >> 2 === 8;
}
