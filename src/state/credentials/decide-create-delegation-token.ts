/**
 * CreateDelegationToken (KIP-48, KIP-373, KIP-900): creates a token that authenticates its owner
 * until it expires.
 */

import { encodeUtf8 } from "../../base/byte-writer.ts";
import { ErrorCode } from "../../base/error-code.ts";
import type { Prng } from "../../base/prng.ts";
import { Refusal } from "../../base/refusal.ts";
import { randomUuid } from "../../base/uuid.ts";
import { AclOperation, ResourceType } from "../../protocol/acl-vocabulary.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import { MAX_STRING_BYTES } from "../../protocol/schema/value-codec.ts";
import type { AuthorizedAction } from "../acls/authorizer.ts";
import { type Decision, responseOnly } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { ANONYMOUS, principalParts } from "../model/principal.ts";
import {
  endOfPeriod,
  FIRST_VERSION_WITH_REQUESTER,
  grantedPeriodMs,
  NO_TIMESTAMP,
  requireHmacs,
  type TokenContext,
  tokenRecord,
} from "./token-rules.ts";

type Request = RequestOf<"createDelegationToken">;
type Response = ResponseInit<"createDelegationToken">;

export interface CreateTokenContext extends TokenContext {
  readonly prng: Prng;
  /** Version of the request. Since version 3 a token may have another owner than its requester. */
  readonly version: number;
  readonly maxLifetimeMs: bigint;
  /** How long a token is valid without being renewed. */
  readonly expiryTimeMs: bigint;
  /**
   * The limit on tokens, including expired ones that are not removed yet. One owner may have a
   * quarter of them.
   */
  readonly maxTokens: number;
  /** The most UTF-8 bytes that the names of a token's renewers may have together. */
  readonly maxRenewersBytes: number;
  authorize(action: AuthorizedAction): boolean;
}

/** Anyone may create tokens for themselves, so one owner gets only a quarter of the total limit. */
const SHARES = 4;
/** The byte limit alone would allow any number of renewers with empty names. */
const MAX_RENEWERS = 100;

/**
 * Error codes: DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, DELEGATION_TOKEN_AUTHORIZATION_FAILED,
 * DELEGATION_TOKEN_AUTH_DISABLED, UNSUPPORTED_VERSION, INVALID_PRINCIPAL_TYPE, POLICY_VIOLATION at
 * the limit on tokens or on renewers and for a principal that is too long, and UNKNOWN_SERVER_ERROR
 * for an owner without a type.
 */
export function decideCreateDelegationToken(
  request: Request,
  view: MetadataView,
  context: CreateTokenContext,
): Decision<Response> {
  const { principal, version } = context;
  const owner = ownerOf(request, principal);
  const anonymous = { owner: ANONYMOUS, requester: ANONYMOUS, version };
  if (owner === null) return responseOnly(refused(ErrorCode.UNKNOWN_SERVER_ERROR, anonymous));
  const renewers = request.renewers.map(({ principalName }) => `User:${principalName}`);
  // The request has separate strings for a principal's type and name, but the record joins them,
  // and the result may be too long. The refusal cannot echo such principals, so it is anonymous.
  if ([owner, principal, ...renewers].some((one) => encodeUtf8(one).length > MAX_STRING_BYTES)) {
    return responseOnly(refused(ErrorCode.POLICY_VIOLATION, anonymous));
  }
  const parties = { owner, requester: principal, version };
  const refusal = permissionRefusal(owner, context);
  if (refusal !== null) return responseOnly(refused(refusal.errorCode, parties));
  const hmacs = requireHmacs(context, view);
  if (hmacs instanceof Refusal) return responseOnly(failed(hmacs.errorCode, parties));
  if (request.renewers.some(({ principalType }) => principalType !== "User")) {
    return responseOnly(failed(ErrorCode.INVALID_PRINCIPAL_TYPE, parties));
  }
  if (!hasRoom(request, owner, view, context)) {
    return responseOnly(failed(ErrorCode.POLICY_VIOLATION, parties));
  }
  const { nowMs, expiryTimeMs } = context;
  const lifetimeMs = grantedPeriodMs(request.maxLifetimeMs, context.maxLifetimeMs);
  const maxTimestampMs = endOfPeriod(nowMs, lifetimeMs);
  const token = {
    tokenId: randomUuid(context.prng),
    owner,
    requester: principal,
    renewers,
    issueTimestampMs: nowMs,
    maxTimestampMs,
    expirationTimestampMs: endOfPeriod(nowMs, expiryTimeMs, maxTimestampMs),
  };
  const response = {
    ...partiesOf(parties),
    errorCode: ErrorCode.NONE,
    issueTimestampMs: BigInt(nowMs),
    expiryTimestampMs: token.expirationTimestampMs,
    maxTimestampMs,
    tokenId: token.tokenId,
    hmac: hmacs.of(token.tokenId),
  };
  return { records: [tokenRecord(token)], atomic: true, response };
}

function hasRoom(
  { renewers }: Request,
  owner: string,
  view: MetadataView,
  { maxTokens, maxRenewersBytes }: CreateTokenContext,
): boolean {
  const bytes = renewers.reduce(
    (sum, { principalName }) => sum + encodeUtf8(principalName).length,
    0,
  );
  const share = Math.max(1, Math.floor(maxTokens / SHARES));
  return (
    renewers.length <= MAX_RENEWERS &&
    bytes <= maxRenewersBytes &&
    view.delegationTokenCount() < maxTokens &&
    view.delegationTokenCountOf(owner) < share
  );
}

/**
 * The owner that the request names, else the requester; null when the request has a name without a
 * type.
 */
function ownerOf(
  { ownerPrincipalType, ownerPrincipalName }: Request,
  principal: string,
): string | null {
  if (ownerPrincipalName === null || ownerPrincipalName === "") return principal;
  return ownerPrincipalType === null ? null : `${ownerPrincipalType}:${ownerPrincipalName}`;
}

function permissionRefusal(
  owner: string,
  {
    principal,
    mayRequestTokens,
    authorize,
  }: Pick<CreateTokenContext, "principal" | "mayRequestTokens" | "authorize">,
): Refusal | null {
  if (!mayRequestTokens) return new Refusal(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
  if (owner === principal) return null;
  const allowed = authorize({
    operation: AclOperation.CREATE_TOKENS,
    resourceType: ResourceType.USER,
    resourceName: owner,
  });
  return allowed ? null : new Refusal(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
}

interface Parties {
  readonly owner: string;
  readonly requester: string;
  readonly version: number;
}

function partiesOf({ owner, requester, version }: Parties): Response {
  const { type, name } = principalParts(owner);
  const ownerFields = { principalType: type, principalName: name };
  if (version < FIRST_VERSION_WITH_REQUESTER) return ownerFields;
  const { type: requesterType, name: requesterName } = principalParts(requester);
  return {
    ...ownerFields,
    tokenRequesterPrincipalType: requesterType,
    tokenRequesterPrincipalName: requesterName,
  };
}

/** The response for an error that Kafka finds before its controller runs. The timestamps are -1. */
function refused(errorCode: number, parties: Parties): Response {
  return {
    ...partiesOf(parties),
    errorCode,
    issueTimestampMs: NO_TIMESTAMP,
    expiryTimestampMs: NO_TIMESTAMP,
    maxTimestampMs: NO_TIMESTAMP,
  };
}

/** The response for an error that Kafka's controller finds. The timestamps are 0. */
function failed(errorCode: number, parties: Parties): Response {
  return { ...partiesOf(parties), errorCode };
}
