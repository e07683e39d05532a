/** The keys, proofs and signatures of SCRAM (RFC 5802, section 3). */

import { hmac } from "@noble/hashes/hmac.js";
import type { CHash } from "@noble/hashes/utils.js";
import { encodeUtf8 } from "../../base/byte-writer.ts";
import { isSameHash } from "../../base/same-hash.ts";

/** The range of iterations that Kafka allows for both mechanisms. */
export const MIN_ITERATIONS = 4096;
export const MAX_ITERATIONS = 16_384;
/**
 * Limited because the salt is sent to anyone who names the user, before authentication. Kafka has
 * no limit, but generates about 26 bytes.
 */
export const MAX_SALT_BYTES = 512;

const CLIENT_KEY = encodeUtf8("Client Key");
const SERVER_KEY = encodeUtf8("Server Key");

/**
 * What a server stores for a password. The keys verify a client, but do not suffice to authenticate
 * as one.
 */
export interface ScramKeys {
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
}

export function keysOf(hash: CHash, saltedPassword: Uint8Array): ScramKeys {
  return {
    storedKey: hash(hmac(hash, saltedPassword, CLIENT_KEY)),
    serverKey: hmac(hash, saltedPassword, SERVER_KEY),
  };
}

/**
 * What both sides sign: the client's first message without its header, the server's, and the
 * client's last without its proof.
 */
export function authMessageOf(...messages: [string, string, string]): Uint8Array {
  return encodeUtf8(messages.join(","));
}

export function clientProof(
  hash: CHash,
  saltedPassword: Uint8Array,
  authMessage: Uint8Array,
): Uint8Array {
  const clientKey = hmac(hash, saltedPassword, CLIENT_KEY);
  return xor(hmac(hash, hash(clientKey), authMessage), clientKey);
}

/** Checks a client's proof, in constant time. */
export function isValidProof(
  hash: CHash,
  { storedKey }: ScramKeys,
  authMessage: Uint8Array,
  proof: Uint8Array,
): boolean {
  const clientKey = xor(hmac(hash, storedKey, authMessage), proof);
  return isSameHash(storedKey, hash(clientKey)) && proof.length === hash.outputLen;
}

export function serverSignature(
  hash: CHash,
  { serverKey }: ScramKeys,
  authMessage: Uint8Array,
): Uint8Array {
  return hmac(hash, serverKey, authMessage);
}

/** The result has the length of `left`. */
export function xor(left: Uint8Array, right: Uint8Array): Uint8Array {
  return left.map((byte, index) => byte ^ (right[index] ?? 0));
}
