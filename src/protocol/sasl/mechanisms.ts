/** The SASL mechanisms that Quorate supports. */

import { sha256, sha512 } from "@noble/hashes/sha2.js";
import type { CHash } from "@noble/hashes/utils.js";

export const SASL_MECHANISMS = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

export type SaslMechanism = (typeof SASL_MECHANISMS)[number];
export type ScramMechanism = Exclude<SaslMechanism, "PLAIN">;

interface ScramAlgorithm {
  /** The mechanism's number in a UserScramCredentialRecord. */
  readonly number: number;
  readonly hash: CHash;
  /** The name of the hash in `node:crypto`. */
  readonly digest: string;
}

export const SCRAM_ALGORITHMS: Readonly<Record<ScramMechanism, ScramAlgorithm>> = {
  "SCRAM-SHA-256": { number: 1, hash: sha256, digest: "sha256" },
  "SCRAM-SHA-512": { number: 2, hash: sha512, digest: "sha512" },
};

export function isSaslMechanism(name: string): name is SaslMechanism {
  return SASL_MECHANISMS.some((mechanism) => mechanism === name);
}
