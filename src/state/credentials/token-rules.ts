/**
 * Rules that all requests for delegation tokens share: whether tokens are supported, and which
 * principals can renew or expire one.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { EveryField, NewRecord } from "../../protocol/metadata-record.ts";
import { recordVersion } from "../features/metadata-version.ts";
import type { DelegationTokenState, MetadataView } from "../model/metadata-view.ts";
import type { TokenHmacs } from "./token-hmacs.ts";

export interface TokenContext {
  /** For example "User:alice". */
  readonly principal: string;
  /** False if the caller has not authenticated, or has used a delegation token. See `Caller`. */
  readonly mayRequestTokens: boolean;
  /** Null when delegation tokens are disabled. */
  readonly hmacs: TokenHmacs | null;
  readonly nowMs: number;
}

/** From this version on, the Create and Describe responses name a token's requester (KIP-373). */
export const FIRST_VERSION_WITH_REQUESTER = 3;

/** The timestamps of a response that was refused before the controller handled the request. */
export const NO_TIMESTAMP = -1n;

/** Error codes: DELEGATION_TOKEN_AUTH_DISABLED, UNSUPPORTED_VERSION. */
export function requireHmacs({ hmacs }: TokenContext, view: MetadataView): TokenHmacs | Refusal {
  if (hmacs === null) return new Refusal(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
  const supported = recordVersion("delegationToken", view.metadataVersion()) !== null;
  return supported ? hmacs : new Refusal(ErrorCode.UNSUPPORTED_VERSION);
}

export function isOwnerOrRenewer(
  { owner, renewers }: DelegationTokenState,
  principal: string,
): boolean {
  return owner === principal || renewers.includes(principal);
}

export function isExpired(
  { maxTimestampMs, expirationTimestampMs }: DelegationTokenState,
  nowMs: number,
): boolean {
  return maxTimestampMs < nowMs || expirationTimestampMs < nowMs;
}

/**
 * The end of a period that begins now, or `limitMs` if that is earlier. Like Kafka's, the sum stops
 * at 2^63 - 1.
 */
export function endOfPeriod(nowMs: number, periodMs: bigint, limitMs = 2n ** 63n - 1n): bigint {
  const endMs = BigInt(nowMs) + periodMs;
  return endMs < limitMs ? endMs : limitMs;
}

/** The requested period if it is positive and within the limit; otherwise the limit. */
export function grantedPeriodMs(requestedMs: bigint, limitMs: bigint): bigint {
  return requestedMs > 0n && requestedMs < limitMs ? requestedMs : limitMs;
}

export function tokenRecord({
  issueTimestampMs,
  maxTimestampMs,
  expirationTimestampMs,
  ...token
}: DelegationTokenState): NewRecord {
  return {
    type: "delegationToken",
    version: 0,
    data: {
      ...token,
      issueTimestamp: BigInt(issueTimestampMs),
      maxTimestamp: maxTimestampMs,
      expirationTimestamp: expirationTimestampMs,
    } satisfies EveryField<"delegationToken">,
  };
}

export function removeTokenRecord(tokenId: string): NewRecord {
  return { type: "removeDelegationToken", version: 0, data: { tokenId } };
}
