/** Creates, rotates, revokes and expires access tokens of the HTTP API. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { isSameHash } from "../../base/same-hash.ts";
import { clipMessage, type Decision, responseOnly } from "../model/decision.ts";
import type { AccessTokenState, MetadataView } from "../model/metadata-view.ts";
import {
  accessTokenRecord,
  isReplacedSecret,
  isTokenExpired,
  removeAccessTokenRecord,
} from "./access-token.ts";
import { accessTokenProblem, type NewAccessToken, rotationProblem } from "./access-token-rules.ts";
import { type ExpiryStep, removeExpiredTokens } from "./remove-expired-tokens.ts";

interface TokenRotation {
  readonly tokenId: string;
  readonly secretHash: Uint8Array;
  /** How long the previous secret remains valid. */
  readonly overlapMs: number;
}

export interface AccessTokenContext {
  readonly nowMs: number;
  readonly maxTokens?: number;
}

const MAX_TOKENS = 10_000;

/** Error code: INVALID_REQUEST. A retry with the same id, secret and principal changes nothing. */
export function decideCreateAccessToken(
  request: NewAccessToken,
  view: MetadataView,
  { nowMs, maxTokens = MAX_TOKENS }: AccessTokenContext,
): Decision<AccessTokenState | Refusal> {
  const problem = accessTokenProblem(request);
  if (problem !== null) return refused(ErrorCode.INVALID_REQUEST, problem);
  const { lifetimeMs, ...facts } = request;
  const known = view.accessToken(request.tokenId);
  if (known !== null) {
    const isSame =
      isSameHash(known.secretHash, request.secretHash) && known.principal === request.principal;
    if (isSame) return responseOnly(known);
    const message = `Access token ${request.tokenId} already exists with another secret or principal.`;
    return refused(ErrorCode.INVALID_REQUEST, message);
  }
  if (view.accessTokenCount() >= maxTokens) {
    const message = `The limit of ${maxTokens} access tokens is reached. Revoke a token first.`;
    return refused(ErrorCode.INVALID_REQUEST, message);
  }
  return stored({
    ...facts,
    createdTimestampMs: nowMs,
    expirationTimestampMs: lifetimeMs === null ? -1 : nowMs + lifetimeMs,
    previousSecretHash: null,
    previousExpirationTimestampMs: -1,
  });
}

/**
 * Error codes: INVALID_REQUEST, RESOURCE_NOT_FOUND. A rotation to the current secret changes
 * nothing.
 */
export function decideRotateAccessToken(
  { tokenId, secretHash, overlapMs }: TokenRotation,
  view: MetadataView,
  { nowMs }: AccessTokenContext,
): Decision<AccessTokenState | Refusal> {
  const problem = rotationProblem({ secretHash, overlapMs });
  if (problem !== null) return refused(ErrorCode.INVALID_REQUEST, problem);
  const token = view.accessToken(tokenId);
  if (token === null || isTokenExpired(token, nowMs)) return notFound(tokenId);
  if (isSameHash(token.secretHash, secretHash)) return responseOnly(token);
  // A late duplicate of an earlier rotation must not undo the newer one.
  if (isReplacedSecret(token, secretHash)) {
    return refused(
      ErrorCode.INVALID_REQUEST,
      "The last rotation has replaced this secret already.",
    );
  }
  return stored({
    ...token,
    secretHash,
    previousSecretHash: token.secretHash,
    previousExpirationTimestampMs: nowMs + overlapMs,
  });
}

/** Error code: RESOURCE_NOT_FOUND. */
export function decideRevokeAccessToken(
  tokenId: string,
  view: MetadataView,
): Decision<AccessTokenState | Refusal> {
  const token = view.accessToken(tokenId);
  if (token === null) return notFound(tokenId);
  return { records: [removeAccessTokenRecord(tokenId)], atomic: true, response: token };
}

/** One step of the removal of expired tokens; null when none has expired. */
export function decideRemoveExpiredAccessTokens(
  view: MetadataView,
  nowMs: number,
  afterId?: string,
): ExpiryStep | null {
  const isRemovable = (token: AccessTokenState): boolean => isTokenExpired(token, nowMs);
  return removeExpiredTokens(view.accessTokens(afterId), isRemovable, removeAccessTokenRecord);
}

function stored(token: AccessTokenState): Decision<AccessTokenState | Refusal> {
  return { records: [accessTokenRecord(token)], atomic: true, response: token };
}

function notFound(tokenId: string): Decision<AccessTokenState | Refusal> {
  return refused(ErrorCode.RESOURCE_NOT_FOUND, `Access token ${tokenId} does not exist.`);
}

function refused(errorCode: number, message: string): Decision<AccessTokenState | Refusal> {
  return responseOnly(new Refusal(errorCode, clipMessage(message)));
}
