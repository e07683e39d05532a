/**
 * Access tokens of the HTTP API: their expiration, the check of their secrets, and their records.
 */

import { isSameHash } from "../../base/same-hash.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import type { AccessTokenState } from "../model/metadata-view.ts";

/**
 * If there is no token, we compare against this hash, so that the timing does not reveal that. No
 * known secret has this SHA-256.
 */
const DUMMY_HASH = new Uint8Array(32);

export function isTokenExpired(
  { expirationTimestampMs }: AccessTokenState,
  nowMs: number,
): boolean {
  return expirationTimestampMs !== -1 && expirationTimestampMs <= nowMs;
}

/** True when the secret before the last rotation is still valid. */
export function isPreviousSecretValid(token: AccessTokenState, nowMs: number): boolean {
  return token.previousSecretHash !== null && token.previousExpirationTimestampMs > nowMs;
}

/**
 * True when `secretHash` is the SHA-256 of a valid secret of the token. Takes constant time,
 * whether the token exists or not and however many bytes match.
 */
export function isValidTokenSecret(
  token: AccessTokenState | null,
  secretHash: Uint8Array,
  nowMs: number,
): token is AccessTokenState {
  const isCurrent = isSameHash(token?.secretHash ?? DUMMY_HASH, secretHash);
  const isPrevious = isReplacedSecret(token, secretHash);
  if (token === null || isTokenExpired(token, nowMs)) return false;
  return isCurrent || (isPrevious && isPreviousSecretValid(token, nowMs));
}

/**
 * True when `secretHash` belongs to the secret that the last rotation has replaced. Takes constant
 * time.
 */
export function isReplacedSecret(token: AccessTokenState | null, secretHash: Uint8Array): boolean {
  const previous = token?.previousSecretHash ?? null;
  return isSameHash(previous ?? DUMMY_HASH, secretHash) && previous !== null;
}

export function accessTokenRecord({
  createdTimestampMs,
  expirationTimestampMs,
  previousExpirationTimestampMs,
  ...token
}: AccessTokenState): NewRecord {
  return {
    type: "accessToken",
    version: 0,
    data: {
      ...token,
      createdTimestamp: BigInt(createdTimestampMs),
      expirationTimestamp: BigInt(expirationTimestampMs),
      previousExpirationTimestamp: BigInt(previousExpirationTimestampMs),
    },
  };
}

export function removeAccessTokenRecord(tokenId: string): NewRecord {
  return { type: "removeAccessToken", version: 0, data: { tokenId } };
}
