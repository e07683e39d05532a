/** RenewDelegationToken and ExpireDelegationToken (KIP-48), and the removal of expired tokens. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import { type Decision, responseOnly } from "../model/decision.ts";
import type { DelegationTokenState, MetadataView } from "../model/metadata-view.ts";
import { type ExpiryStep, removeExpiredTokens } from "./remove-expired-tokens.ts";
import {
  endOfPeriod,
  grantedPeriodMs,
  isExpired,
  isOwnerOrRenewer,
  NO_TIMESTAMP,
  removeTokenRecord,
  requireHmacs,
  type TokenContext,
  tokenRecord,
} from "./token-rules.ts";

type RenewResponse = ResponseInit<"renewDelegationToken">;
type ExpireResponse = ResponseInit<"expireDelegationToken">;

interface RenewTokenContext extends TokenContext {
  /** How long a token is valid without being renewed. */
  readonly expiryTimeMs: bigint;
}

const NOT_ALLOWED = {
  errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
  expiryTimestampMs: NO_TIMESTAMP,
};

/**
 * Error codes: DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, DELEGATION_TOKEN_AUTH_DISABLED,
 * UNSUPPORTED_VERSION, DELEGATION_TOKEN_NOT_FOUND, DELEGATION_TOKEN_EXPIRED,
 * DELEGATION_TOKEN_OWNER_MISMATCH.
 */
export function decideRenewDelegationToken(
  { hmac, renewPeriodMs }: RequestOf<"renewDelegationToken">,
  view: MetadataView,
  context: RenewTokenContext,
): Decision<RenewResponse> {
  const { principal, nowMs, expiryTimeMs } = context;
  if (!context.mayRequestTokens) return responseOnly(NOT_ALLOWED);
  const token = findToken(hmac, view, context);
  if (token instanceof Refusal) return refused(token.errorCode);
  if (isExpired(token, nowMs)) return refused(ErrorCode.DELEGATION_TOKEN_EXPIRED);
  if (!isOwnerOrRenewer(token, principal)) {
    return refused(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
  }
  return withExpiry(token, nowMs, grantedPeriodMs(renewPeriodMs, expiryTimeMs));
}

/**
 * A negative period removes the token at once, even an expired one. Error codes: those of
 * RenewDelegationToken.
 */
export function decideExpireDelegationToken(
  { hmac, expiryTimePeriodMs }: RequestOf<"expireDelegationToken">,
  view: MetadataView,
  context: TokenContext,
): Decision<ExpireResponse> {
  const { principal, nowMs } = context;
  if (!context.mayRequestTokens) return responseOnly(NOT_ALLOWED);
  const token = findToken(hmac, view, context);
  if (token instanceof Refusal) return refused(token.errorCode);
  if (!isOwnerOrRenewer(token, principal)) {
    return refused(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
  }
  if (expiryTimePeriodMs < 0n) {
    const response = { errorCode: ErrorCode.NONE, expiryTimestampMs: BigInt(nowMs) };
    return { records: [removeTokenRecord(token.tokenId)], atomic: true, response };
  }
  if (isExpired(token, nowMs)) return refused(ErrorCode.DELEGATION_TOKEN_EXPIRED);
  return withExpiry(token, nowMs, expiryTimePeriodMs);
}

/** One step of the removal of expired tokens; null when none has expired. */
export function decideRemoveExpiredTokens(
  view: MetadataView,
  nowMs: number,
  afterId?: string,
): ExpiryStep | null {
  const isRemovable = (token: DelegationTokenState): boolean => isExpired(token, nowMs);
  return removeExpiredTokens(view.delegationTokens(afterId), isRemovable, removeTokenRecord);
}

function findToken(
  hmac: Uint8Array,
  view: MetadataView,
  context: TokenContext,
): DelegationTokenState | Refusal {
  const hmacs = requireHmacs(context, view);
  if (hmacs instanceof Refusal) return hmacs;
  return hmacs.find(hmac, view) ?? new Refusal(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
}

function refused(errorCode: number): Decision<{ readonly errorCode: number }> {
  return responseOnly({ errorCode });
}

/** Sets the expiration of the token, at most to its maximum lifetime. */
function withExpiry(
  token: DelegationTokenState,
  nowMs: number,
  periodMs: bigint,
): Decision<{ readonly errorCode: number; readonly expiryTimestampMs: bigint }> {
  const expirationTimestampMs = endOfPeriod(nowMs, periodMs, token.maxTimestampMs);
  return {
    records: [tokenRecord({ ...token, expirationTimestampMs })],
    atomic: true,
    response: { errorCode: ErrorCode.NONE, expiryTimestampMs: expirationTimestampMs },
  };
}
