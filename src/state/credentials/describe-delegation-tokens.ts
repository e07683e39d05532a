/**
 * DescribeDelegationToken (KIP-48, KIP-373): returns the tokens that a principal may describe, with
 * their HMACs.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { isPause, type Steps } from "../../base/steps.ts";
import { AclOperation, ResourceType } from "../../protocol/acl-vocabulary.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { AuthorizedAction } from "../acls/authorizer.ts";
import type { DelegationTokenState, MetadataView } from "../model/metadata-view.ts";
import { principalParts } from "../model/principal.ts";
import { measuring } from "../model/text-size.ts";
import {
  FIRST_VERSION_WITH_REQUESTER,
  isOwnerOrRenewer,
  type TokenContext,
} from "./token-rules.ts";

type Response = ResponseInit<"describeDelegationToken">;
type Described = NonNullable<Response["tokens"]>[number];

export interface DescribeTokensContext extends Omit<TokenContext, "nowMs"> {
  /** Version of the request. Since version 3 the response contains the requester of a token. */
  readonly version: number;
  authorize(action: AuthorizedAction): boolean;
}

/**
 * Returns the tokens of all owners when `owners` is null. Error codes:
 * DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, DELEGATION_TOKEN_AUTH_DISABLED.
 */
export function* describeDelegationTokens(
  { owners }: RequestOf<"describeDelegationToken">,
  view: MetadataView,
  context: DescribeTokensContext,
): Steps<Response> {
  const { mayRequestTokens, hmacs, version } = context;
  if (!mayRequestTokens) return { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED };
  if (hmacs === null) return { errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED };
  const requestedOwners =
    owners &&
    new Set(owners.map(({ principalType, principalName }) => `${principalType}:${principalName}`));
  const tokens: Described[] = [];
  for (const token of view.delegationTokens()) {
    yield;
    if (isPause(token)) continue;
    const parties = [token.owner, ...token.renewers];
    if (requestedOwners !== null && !parties.some((principal) => requestedOwners.has(principal)))
      continue;
    if (!mayDescribeToken(token, context)) continue;
    tokens.push({ ...describe(token, version), hmac: hmacs.of(token.tokenId) });
    yield* measuring(token);
  }
  return { errorCode: ErrorCode.NONE, tokens };
}

/**
 * True when a principal may see a token and its HMAC: as owner, as renewer, or with a permission
 * for the token or its owner.
 */
function mayDescribeToken(
  token: DelegationTokenState,
  { principal, authorize }: Pick<DescribeTokensContext, "principal" | "authorize">,
): boolean {
  if (isOwnerOrRenewer(token, principal)) return true;
  return (
    authorize({
      operation: AclOperation.DESCRIBE,
      resourceType: ResourceType.DELEGATION_TOKEN,
      resourceName: token.tokenId,
    }) ||
    authorize({
      operation: AclOperation.DESCRIBE_TOKENS,
      resourceType: ResourceType.USER,
      resourceName: token.owner,
    })
  );
}

function describe(token: DelegationTokenState, version: number): Described {
  const owner = principalParts(token.owner);
  const requester = principalParts(token.requester);
  return {
    principalType: owner.type,
    principalName: owner.name,
    ...(version < FIRST_VERSION_WITH_REQUESTER
      ? {}
      : {
          tokenRequesterPrincipalType: requester.type,
          tokenRequesterPrincipalName: requester.name,
        }),
    issueTimestamp: BigInt(token.issueTimestampMs),
    expiryTimestamp: token.expirationTimestampMs,
    maxTimestamp: token.maxTimestampMs,
    tokenId: token.tokenId,
    renewers: token.renewers.map((renewer) => {
      const { type, name } = principalParts(renewer);
      return { principalType: type, principalName: name };
    }),
  };
}
