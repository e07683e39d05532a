/**
 * Finds the SCRAM credential of a user or a delegation token. Voters must authenticate before there
 * is a leader, so this does not wait for committed metadata (docs/internals/authorization.md).
 */

import { hmac } from "@noble/hashes/hmac.js";
import type { CHash } from "@noble/hashes/utils.js";
import { BoundedCache } from "../../../base/bounded-cache.ts";
import { encodeUtf8 } from "../../../base/byte-writer.ts";
import { isSameHash } from "../../../base/same-hash.ts";
import { countSteps, type Steps } from "../../../base/steps.ts";
import { SCRAM_ALGORITHMS, type ScramMechanism } from "../../../protocol/sasl/mechanisms.ts";
import {
  keysOf,
  MAX_SALT_BYTES,
  MIN_ITERATIONS,
  type ScramKeys,
  xor,
} from "../../../protocol/sasl/scram-proofs.ts";
import { isExpired } from "../../../state/credentials/token-rules.ts";
import { isUsable } from "../authorization/voter-rights.ts";
import type { Success, UsedCredential } from "./sasl-outcome.ts";
import { isCurrent, type SaslParts } from "./sasl-parts.ts";
import type { SecretRandom } from "./secret-random.ts";

interface SaltedKeys extends ScramKeys {
  readonly salt: Uint8Array;
  readonly iterations: number;
}

export interface ScramCredential extends SaltedKeys {
  /**
   * Null if the user or token does not exist. The keys are then random, so that no proof matches.
   */
  readonly login: Pick<
    Success,
    "principal" | "proof" | "tokenId" | "lifetimeMs" | "unconfirmed"
  > | null;
}

const MAX_DERIVED = 2000;
const SALT_BYTES = 24;
/** The work of one iteration of PBKDF2. */
const STEPS_PER_ITERATION = 2;

export class ScramCredentials {
  readonly #random: SecretRandom;
  readonly #parts: () => SaslParts | null;
  /** Keys that we had to derive ourselves: for delegation tokens, and for our own password. */
  readonly #derived = new BoundedCache<string, SaltedKeys>(MAX_DERIVED);

  constructor(random: SecretRandom, parts: () => SaslParts | null) {
    this.#random = random;
    this.#parts = parts;
  }

  /**
   * Finds a user's credential, or returns null if we cannot tell yet. `options` comes from our own
   * sasl.jaas.config for the mechanism.
   */
  *ofUser(
    mechanism: ScramMechanism,
    name: string,
    options: ReadonlyMap<string, string>,
    nowMs: number,
  ): Steps<ScramCredential | null> {
    const parts = this.#parts();
    const { number } = SCRAM_ALGORITHMS[mechanism];
    const isConfirmed = isCurrent(parts, nowMs);
    let keys: SaltedKeys | null;
    if (isUsable(parts)) keys = storedKeys(parts, name, number);
    else {
      // Without a usable state, accept only the user that we log in as ourselves. Its password is
      // current, whereas the bootstrap credentials may have been replaced long ago.
      const password = options.get("username") === name ? options.get("password") : undefined;
      if (!password) return null;
      keys = yield* this.#deriving(mechanism, `user ${name}`, () => password);
    }
    if (keys === null) return this.#unknown(mechanism, `user ${name}`);
    const used = { name, mechanism: number, storedKey: keys.storedKey };
    const unconfirmed = isConfirmed ? undefined : used;
    return { ...keys, login: { principal: `User:${name}`, proof: "password", unconfirmed } };
  }

  /**
   * Finds a delegation token's credential, or returns null if we cannot tell yet. Its password is
   * its HMAC in base64 (KIP-48).
   */
  *ofToken(
    mechanism: ScramMechanism,
    tokenId: string,
    nowMs: number,
  ): Steps<ScramCredential | null> {
    const parts = this.#parts();
    if (parts === null || !isCurrent(parts, nowMs)) return null;
    const account = `token ${tokenId}`;
    const hmacs = parts.settings.tokenHmacs;
    const token = parts.metadata.view().delegationToken(tokenId);
    const timeMs = parts.clock.timeMs(nowMs);
    // Accept only `User:` owners. A token can be requested for any type of principal, and
    // `Broker:<name>` would get a broker's permissions without an ACL.
    if (hmacs === null || !token?.owner.startsWith("User:") || isExpired(token, timeMs)) {
      return this.#unknown(mechanism, account);
    }
    const lifetimeMs = Number(token.expirationTimestampMs) - timeMs;
    const keys = yield* this.#deriving(mechanism, account, () => hmacs.of(tokenId).toBase64());
    return {
      ...keys,
      login: { principal: token.owner, proof: "delegation-token", tokenId, lifetimeMs },
    };
  }

  /** Makes up a credential, so that an unknown user looks just like a wrong password. */
  #unknown(mechanism: ScramMechanism, account: string): ScramCredential {
    const keys = keysOf(SCRAM_ALGORITHMS[mechanism].hash, this.#random.next());
    return { ...keys, ...this.#salting(mechanism, account), login: null };
  }

  #salting(mechanism: ScramMechanism, account: string) {
    const salt = this.#random.named(`${mechanism} ${account}`).subarray(0, SALT_BYTES);
    return { salt, iterations: MIN_ITERATIONS };
  }

  *#deriving(mechanism: ScramMechanism, account: string, secret: () => string): Steps<SaltedKeys> {
    const key = `${mechanism} ${account}`;
    // Yield first, and look again. Another login ahead of us in the queue may derive the same keys.
    if (this.#derived.get(key) === undefined) yield;
    const cached = this.#derived.get(key);
    if (cached !== undefined) return cached;
    const { hash } = SCRAM_ALGORITHMS[mechanism];
    const salting = this.#salting(mechanism, account);
    const salted = yield* saltingPassword(hash, encodeUtf8(secret()), salting);
    return this.#derived.set(key, { ...salting, ...keysOf(hash, salted) });
  }
}

/** Whether the newest state has the credential with which a client has authenticated. */
export function isStored(parts: SaslParts, used: UsedCredential): boolean {
  const keys = storedKeys(parts, used.name, used.mechanism);
  return keys !== null && isSameHash(keys.storedKey, used.storedKey);
}

/** The bootstrap credentials count until the log has any metadata. */
function storedKeys(
  { metadata, settings }: SaslParts,
  name: string,
  mechanism: number,
): SaltedKeys | null {
  const view = metadata.view();
  if (view.features().size > 0) {
    const stored = view.scramCredential(name, mechanism);
    // Ignore a credential whose salt exceeds our limit, which can happen after an import.
    return stored !== null && stored.salt.length <= MAX_SALT_BYTES ? stored : null;
  }
  const found = settings.document.scramCredentials?.findLast(
    (credential) => credential.name === name && credential.mechanism === mechanism,
  );
  if (found === undefined) return null;
  return {
    salt: Uint8Array.fromHex(found.salt),
    iterations: found.iterations,
    storedKey: Uint8Array.fromHex(found.storedKey),
    serverKey: Uint8Array.fromHex(found.serverKey),
  };
}

/**
 * The function Hi of RFC 5802. A library's PBKDF2 cannot be interrupted, and takes longer than an
 * event may.
 */
function* saltingPassword(
  hash: CHash,
  password: Uint8Array,
  { salt, iterations }: Pick<SaltedKeys, "salt" | "iterations">,
): Steps<Uint8Array> {
  const keyed = hmac.create(hash, password);
  let block: Uint8Array = Uint8Array.of(...salt, 0, 0, 0, 1);
  let salted: Uint8Array = new Uint8Array(hash.outputLen);
  for (let i = 0; i < iterations; i++) {
    block = keyed.clone().update(block).digest();
    salted = xor(salted, block);
    yield* countSteps(STEPS_PER_ITERATION);
  }
  return salted;
}
