/** DescribeDelegationToken: the tokens that a principal may describe. */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { AclOperation, ResourceType } from "../../../../src/protocol/acl-vocabulary.ts";
import type { AuthorizedAction } from "../../../../src/state/acls/authorizer.ts";
import type { DescribeTokensContext } from "../../../../src/state/credentials/describe-delegation-tokens.ts";
import { TokenHmacs } from "../../../../src/state/credentials/token-hmacs.ts";
import { describeDelegationTokens } from "../decisions.ts";
import { HOUR_MS, NOW_MS, stateWithTokens, token, tokenContext } from "./delegation-tokens.ts";

const HMACS = new TokenHmacs("secret");
const view = stateWithTokens(
  token(),
  token({ tokenId: "token-of-carol", owner: "User:carol", renewers: ["User:dave"] }),
).view();

function ask(owners: readonly string[] | null, changes: Partial<DescribeTokensContext> = {}) {
  const named = owners?.map((name) => ({ principalType: "User", principalName: name })) ?? null;
  return describeDelegationTokens({ owners: named }, view, {
    ...tokenContext(),
    version: 3,
    authorize: () => false,
    ...changes,
  });
}

function idsOf({ errorCode, tokens }: ReturnType<typeof ask>): unknown {
  expect(errorCode).toBe(ErrorCode.NONE);
  return tokens?.map(({ tokenId }) => tokenId);
}

/** Authorizes one action and no other. */
function granting(action: AuthorizedAction): DescribeTokensContext["authorize"] {
  return (requested) => JSON.stringify(requested) === JSON.stringify(action);
}

describe("DescribeDelegationToken", () => {
  it("DescribeDelegationToken returns the principal's own tokens with all fields", () => {
    expect(ask(null)).toEqual({
      errorCode: ErrorCode.NONE,
      tokens: [
        {
          principalType: "User",
          principalName: "alice",
          tokenRequesterPrincipalType: "User",
          tokenRequesterPrincipalName: "admin",
          issueTimestamp: BigInt(NOW_MS),
          expiryTimestamp: BigInt(NOW_MS + HOUR_MS),
          maxTimestamp: BigInt(NOW_MS + 10 * HOUR_MS),
          tokenId: "token-of-alice",
          hmac: HMACS.of("token-of-alice"),
          renewers: [{ principalType: "User", principalName: "bob" }],
        },
      ],
    });
  });

  it("DescribeDelegationToken responses below version 3 have no requester", () => {
    const [shown] = ask(null, { version: 2 }).tokens ?? [];
    expect(Object.keys(shown ?? {})).not.toContain("tokenRequesterPrincipalType");
  });

  it("DescribeDelegationToken returns tokens that the principal may renew", () => {
    expect(idsOf(ask(null, { principal: "User:dave" }))).toEqual(["token-of-carol"]);
    expect(idsOf(ask(null, { principal: "User:admin" }))).toEqual([]);
  });

  it("DescribeDelegationToken returns tokens for which the principal has a permission on the token or its owner", () => {
    const byId = granting({
      operation: AclOperation.DESCRIBE,
      resourceType: ResourceType.DELEGATION_TOKEN,
      resourceName: "token-of-carol",
    });
    const byOwner = granting({
      operation: AclOperation.DESCRIBE_TOKENS,
      resourceType: ResourceType.USER,
      resourceName: "User:carol",
    });
    for (const authorize of [byId, byOwner]) {
      expect(idsOf(ask(null, { principal: "User:eve", authorize }))).toEqual(["token-of-carol"]);
    }
  });

  it("DescribeDelegationToken filters by owners and renewers", () => {
    const authorize = () => true;
    expect(idsOf(ask(["carol"], { authorize }))).toEqual(["token-of-carol"]);
    expect(idsOf(ask(["dave", "bob"], { authorize }))).toEqual([
      "token-of-alice",
      "token-of-carol",
    ]);
    expect(idsOf(ask([], { authorize }))).toEqual([]);
  });
});

it("DescribeDelegationToken is refused on connections that may not see HMACs, and when tokens are disabled", () => {
  expect(ask(null, { mayRequestTokens: false, hmacs: null })).toEqual({
    errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
  });
  expect(ask(null, { hmacs: null })).toEqual({
    errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED,
  });
});

it("DescribeDelegationToken does not reveal a token to whoever names its owner or renewer", () => {
  expect(idsOf(ask(["alice", "carol", "dave"]))).toEqual(["token-of-alice"]);
});
