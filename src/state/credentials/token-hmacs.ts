/**
 * Computes the HMACs of delegation tokens, which clients use as passwords (KIP-48). A request to
 * renew or expire a token names it only by its HMAC, which is not stored, so this file also finds
 * the token for an HMAC.
 */

import { hmac } from "@noble/hashes/hmac.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { encodeUtf8 } from "../../base/byte-writer.ts";
import { complete, countSteps, isPause, type Steps } from "../../base/steps.ts";
import type { DelegationTokenState, MetadataView, ViewCache } from "../model/metadata-view.ts";

const HMAC_BYTES = 64;
/** The work of computing one HMAC. */
const STEPS_PER_HMAC = 5;
/** An empty object that the view replaces whenever a token changes, so we can detect changes. */
const TOKENS: ViewCache<object> = { group: "delegation-tokens", create: () => ({}) };

/**
 * An HMAC depends only on the token id and the secret key, so it is cached for as long as the token
 * exists.
 */
export class TokenHmacs {
  readonly #secretKey: Uint8Array;
  /** Token ids by HMAC in hexadecimal. */
  #ids = new Map<string, string>();
  #hmacs = new Map<string, Uint8Array>();
  /** The value of `TOKENS` when we last read all tokens. While it stays the same, so do they. */
  #loaded: object | null = null;

  /** `secretKey` is delegation.token.secret.key, the same on every controller and broker. */
  constructor(secretKey: string) {
    this.#secretKey = encodeUtf8(secretKey);
  }

  of(tokenId: string): Uint8Array {
    return this.#hmacs.get(tokenId) ?? hmac(sha512, this.#secretKey, encodeUtf8(tokenId));
  }

  /** Returns the token with this HMAC, or null. */
  find(presented: Uint8Array, view: MetadataView): DelegationTokenState | null {
    if (presented.length !== HMAC_BYTES) return null;
    const text = presented.toHex();
    complete(this.loadingFor(presented, view));
    const id = this.#ids.get(text);
    return id === undefined ? null : view.delegationToken(id);
  }

  /**
   * Does the slow part of `find` in steps. If the HMAC is unknown and tokens have changed, it
   * computes the HMACs of new tokens, and forgets those of deleted tokens.
   */
  *loadingFor(presented: Uint8Array, view: MetadataView): Steps<void> {
    if (presented.length !== HMAC_BYTES || this.#ids.has(presented.toHex())) return;
    if (this.#loaded === view.cached(TOKENS)) return;
    const ids = new Map<string, string>();
    const hmacs = new Map<string, Uint8Array>();
    for (const token of view.delegationTokens()) {
      yield;
      if (isPause(token)) continue;
      const { tokenId } = token;
      if (!this.#hmacs.has(tokenId)) yield* countSteps(STEPS_PER_HMAC - 1);
      const known = this.of(tokenId);
      ids.set(known.toHex(), tokenId);
      hmacs.set(tokenId, known);
    }
    this.#ids = ids;
    this.#hmacs = hmacs;
    this.#loaded = view.cached(TOKENS);
  }
}
