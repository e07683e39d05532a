/**
 * The keys that a server stores for a SCRAM password (RFC 5802), by the mechanism numbers of
 * UserScramCredentialRecord.
 */

import { SCRAM_ALGORITHMS } from "../../protocol/sasl/mechanisms.ts";
import { keysOf, type ScramKeys } from "../../protocol/sasl/scram-proofs.ts";

const HASHES = new Map(Object.values(SCRAM_ALGORITHMS).map(({ number, hash }) => [number, hash]));

export function isMechanism(mechanism: number): boolean {
  return HASHES.has(mechanism);
}

/**
 * PBKDF2 makes a salted password as long as the mechanism's hash. No password has another length.
 */
export function isSaltedPassword(mechanism: number, bytes: Uint8Array): boolean {
  return bytes.length === HASHES.get(mechanism)?.outputLen;
}

/** Derives the keys. Returns null if the mechanism is unknown or the salted password is empty. */
export function scramKeys(mechanism: number, saltedPassword: Uint8Array): ScramKeys | null {
  const hash = HASHES.get(mechanism);
  return hash === undefined || saltedPassword.length === 0 ? null : keysOf(hash, saltedPassword);
}
