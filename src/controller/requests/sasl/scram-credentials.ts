/**
 * Finds the SCRAM credential of a user or a delegation token. Voters must authenticate before there
 * is a leader, so this does not wait for committed metadata (docs/internals/authorization.md).
 */

import { hmac } from "@noble/hashes/hmac.js";
import { type CHash, hexToBytes } from "@noble/hashes/utils.js";
import { encodeBase64 } from "../../../base/base64.ts";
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
  /** Null for a user or token that does not exist. No proof fits the keys then. */
  readonly login: Pick<Success, "principal" | "proof" | "lifetimeMs" | "unconfirmed"> | null;
}

const MAX_DERIVED = 2000;
const SALT_BYTES = 24;
/** The work of one iteration of PBKDF2. */
const STEPS_PER_ITERATION = 2;

export class ScramCredentials {
  readonly #random: SecretRandom;
  readonly #parts: () => SaslParts | null;
  /** The keys of secrets that the metadata has no keys for. */
  readonly #derived = new BoundedCache<string, SaltedKeys>(MAX_DERIVED);

  constructor(random: SecretRandom, parts: () => SaslParts | null) {
    this.#random = random;
    this.#parts = parts;
  }

  /**
   * Null if this controller cannot tell. `options` are those of its own sasl.jaas.config for the
   * mechanism.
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
      // The bootstrap credentials may have been replaced long ago. The password with which this
      // controller logs in has not.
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
   * Null if this controller cannot tell. The password of a delegation token is its HMAC in base64
   * (KIP-48).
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
    // A token can be requested for an owner of any type, and `Broker:<name>` has permissions
    // without an ACL.
    if (hmacs === null || !token?.owner.startsWith("User:") || isExpired(token, timeMs)) {
      return this.#unknown(mechanism, account);
    }
    const lifetimeMs = Number(token.expirationTimestampMs) - timeMs;
    const keys = yield* this.#deriving(mechanism, account, () => encodeBase64(hmacs.of(tokenId)));
    return { ...keys, login: { principal: token.owner, proof: "delegation-token", lifetimeMs } };
  }

  /** The exchange with an unknown user continues like that with a wrong password. */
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
    // Other connections with this account may be ahead in the queue of tasks.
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
    // An import can have stored a longer salt.
    return stored !== null && stored.salt.length <= MAX_SALT_BYTES ? stored : null;
  }
  const found = settings.document.scramCredentials?.findLast(
    (credential) => credential.name === name && credential.mechanism === mechanism,
  );
  if (found === undefined) return null;
  return {
    salt: hexToBytes(found.salt),
    iterations: found.iterations,
    storedKey: hexToBytes(found.storedKey),
    serverKey: hexToBytes(found.serverKey),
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
