/**
 * Unpredictable bytes for SCRAM, generated with HMAC-SHA-256 from a secret seed. We can use neither
 * `Prng` nor its seed, because a client can work both out from a few outputs, such as topic IDs.
 */

import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { assert } from "../../../base/assert.ts";
import { encodeUtf8 } from "../../../base/byte-writer.ts";

export class SecretRandom {
  readonly #seed: Uint8Array;
  #count = 0;

  /** `seed` has at least 16 random bytes. */
  constructor(seed: Uint8Array) {
    assert(seed.length >= 16, `Cannot seed with ${seed.length} bytes: 16 are needed`);
    this.#seed = seed;
  }

  /** 32 new bytes. */
  next(): Uint8Array {
    return hmac(sha256, this.#seed, encodeUtf8(`next ${this.#count++}`));
  }

  /** 32 bytes that are the same for each call with this name. */
  named(name: string): Uint8Array {
    return hmac(sha256, this.#seed, encodeUtf8(`named ${name}`));
  }
}
