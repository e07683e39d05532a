/** CreateDelegationToken. Error codes and timestamps are those of a 4.4.0 controller. */

import { createHmac } from "node:crypto";
import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Prng } from "../../../../src/base/prng.ts";
import { isUuid } from "../../../../src/base/uuid.ts";
import { AclOperation, ResourceType } from "../../../../src/protocol/acl-vocabulary.ts";
import type { RequestOf } from "../../../../src/protocol/apis.ts";
import {
  type CreateTokenContext,
  decideCreateDelegationToken,
} from "../../../../src/state/credentials/decide-create-delegation-token.ts";
import { tokenRecord } from "../../../../src/state/credentials/token-rules.ts";
import type { DelegationTokenState } from "../../../../src/state/model/metadata-view.ts";
import { clusterState } from "../cluster-state.ts";
import { record } from "../records.ts";
import { HOUR_MS, NOW_MS, stateWithTokens, token, tokenContext } from "./delegation-tokens.ts";

const DAY_MS = 24 * HOUR_MS;

type Asked = Partial<RequestOf<"createDelegationToken">>;

function decide(
  requested: Asked = {},
  changes: Partial<CreateTokenContext> = {},
  metadataVersion = 30,
  view = clusterState([], { metadataVersion }).view(),
) {
  const request = {
    ownerPrincipalType: null,
    ownerPrincipalName: null,
    renewers: [],
    maxLifetimeMs: -1n,
    ...requested,
  };
  return decideCreateDelegationToken(request, view, {
    ...tokenContext(),
    prng: Prng.fromNumber(1),
    version: 3,
    maxLifetimeMs: BigInt(7 * DAY_MS),
    expiryTimeMs: BigInt(DAY_MS),
    maxTokens: 8,
    maxRenewersBytes: 32_767,
    authorize: () => true,
    ...changes,
  });
}

/** The error code when these tokens exist already. */
function errorBeside(tokens: readonly DelegationTokenState[], requested: Asked = {}): number {
  const decision = decide(requested, {}, 30, stateWithTokens(...tokens).view());
  expect(decision.records).toHaveLength(decision.response.errorCode === 0 ? 1 : 0);
  return decision.response.errorCode ?? 0;
}

const POLICY_VIOLATION = 44;

it("an owner may have a quarter of all delegation tokens", () => {
  const one = [token({ tokenId: "1" })];
  const two = [...one, token({ tokenId: "2" })];
  expect([errorBeside(one), errorBeside(two)]).toEqual([0, POLICY_VIOLATION]);
  expect(errorBeside(two, CAROL)).toBe(0);
  const others = two.map((each) => ({ ...each, owner: "User:carol" }));
  expect([errorBeside(others), errorBeside(others, CAROL)]).toEqual([0, POLICY_VIOLATION]);
});

it("the limit on delegation tokens applies to all owners together", () => {
  const tokens = Array.from({ length: 8 }, (_, i) =>
    token({ tokenId: `${i}`, owner: `User:${i}` }),
  );
  expect([errorBeside(tokens.slice(1)), errorBeside(tokens)]).toEqual([0, POLICY_VIOLATION]);
});

it("the delegation token count ignores renewals and decreases with removals", () => {
  const state = stateWithTokens(token({ tokenId: "1" }), token({ tokenId: "2" }));
  state.apply(tokenRecord(token({ tokenId: "2", expirationTimestampMs: BigInt(NOW_MS + 1) })));
  const view = state.view();
  expect([view.delegationTokenCount(), view.delegationTokenCountOf("User:alice")]).toEqual([2, 2]);
  state.apply(record("removeDelegationToken", { tokenId: "1" }));
  expect(state.view().delegationTokenCount()).toBe(1);
  expect(decide({}, {}, 30, state.view()).response.errorCode).toBe(0);
});

it("a delegation token may have 100 renewers, also if their names are empty", () => {
  const renewers = (length: number) => ({
    renewers: Array.from({ length }, () => ({ principalType: "User", principalName: "" })),
  });
  expect(decide(renewers(100)).response.errorCode).toBe(0);
  expect(decide(renewers(101))).toMatchObject({
    records: [],
    response: { errorCode: POLICY_VIOLATION },
  });
});

it("the names of a delegation token's renewers are limited in total", () => {
  const renewers = (length: number) => ({
    renewers: [100, length - 100].map((part) => ({
      principalType: "User",
      principalName: "r".repeat(part),
    })),
  });
  expect(decide(renewers(32_767)).response.errorCode).toBe(0);
  expect(decide(renewers(32_768)).response.errorCode).toBe(POLICY_VIOLATION);
});

it.each<[string, (name: string) => [Asked, Partial<CreateTokenContext>?]]>([
  ["a renewer", (name) => [{ renewers: [{ principalType: "User", principalName: name }] }]],
  ["the owner", (name) => [{ ownerPrincipalType: "User", ownerPrincipalName: name }]],
  ["the requester", (name) => [CAROL, { principal: `User:${name}` }]],
])("%s of a delegation token must fit into a string of its record", (_, argumentsOf) => {
  const longest = "é".repeat(16_381);
  expect(decide(...argumentsOf(longest)).response.errorCode).toBe(0);
  expect(decide(...argumentsOf(`${longest}x`))).toMatchObject({
    records: [],
    response: { errorCode: POLICY_VIOLATION, principalName: "ANONYMOUS" },
  });
});

const CAROL = { ownerPrincipalType: "User", ownerPrincipalName: "carol" };
const ALICES = {
  principalType: "User",
  principalName: "alice",
  tokenRequesterPrincipalType: "User",
  tokenRequesterPrincipalName: "alice",
};
const NEVER = { issueTimestampMs: -1n, expiryTimestampMs: -1n, maxTimestampMs: -1n };

describe("CreateDelegationToken", () => {
  it("CreateDelegationToken creates a token of the requester with a random id and its HMAC-SHA-512", () => {
    const renewers = ["bob", "carol"].map((name) => ({
      principalType: "User",
      principalName: name,
    }));
    const { records, response, atomic } = decide({ renewers });
    const { tokenId = "" } = response;
    expect(isUuid(tokenId)).toBe(true);
    expect(response).toEqual({
      ...ALICES,
      errorCode: ErrorCode.NONE,
      issueTimestampMs: BigInt(NOW_MS),
      expiryTimestampMs: BigInt(NOW_MS + DAY_MS),
      maxTimestampMs: BigInt(NOW_MS + 7 * DAY_MS),
      tokenId,
      hmac: new Uint8Array(createHmac("sha512", "secret").update(tokenId).digest()),
    });
    expect(atomic).toBe(true);
    expect(records).toEqual([
      record("delegationToken", {
        tokenId,
        owner: "User:alice",
        requester: "User:alice",
        renewers: ["User:bob", "User:carol"],
        issueTimestamp: BigInt(NOW_MS),
        maxTimestamp: BigInt(NOW_MS + 7 * DAY_MS),
        expirationTimestamp: BigInt(NOW_MS + DAY_MS),
      }),
    ]);
    expect(decide({}, { prng: Prng.fromNumber(2) }).response.tokenId).not.toBe(tokenId);
  });

  it.each([
    [1000n, NOW_MS + 1000, NOW_MS + 1000],
    [BigInt(2 * DAY_MS), NOW_MS + 2 * DAY_MS, NOW_MS + DAY_MS],
    [2n ** 63n - 1n, NOW_MS + 7 * DAY_MS, NOW_MS + DAY_MS],
    [0n, NOW_MS + 7 * DAY_MS, NOW_MS + DAY_MS],
  ])(
    "CreateDelegationToken with a lifetime of %i ms returns the maximum timestamp %i and the expiration %i",
    (maxLifetimeMs, endMs, expiryMs) => {
      expect(decide({ maxLifetimeMs }).response).toMatchObject({
        maxTimestampMs: BigInt(endMs),
        expiryTimestampMs: BigInt(expiryMs),
      });
    },
  );

  it("CreateDelegationToken creates a token for another owner with the permission CREATE_TOKENS", () => {
    const requested: unknown[] = [];
    const authorize = (action: unknown) => requested.push(action) > 0;
    const { records, response } = decide(CAROL, { authorize });
    expect(requested).toEqual([
      {
        operation: AclOperation.CREATE_TOKENS,
        resourceType: ResourceType.USER,
        resourceName: "User:carol",
      },
    ]);
    expect(response).toMatchObject({ ...ALICES, principalName: "carol", errorCode: 0 });
    expect(records[0]?.data).toMatchObject({ owner: "User:carol", requester: "User:alice" });
  });

  it("CreateDelegationToken needs no permission when the owner requests it, also by name", () => {
    const authorize = () => false;
    const alice = { ownerPrincipalType: "User", ownerPrincipalName: "alice" };
    for (const requested of [{}, alice, { ownerPrincipalType: "User", ownerPrincipalName: "" }]) {
      expect(decide(requested, { authorize }).response).toMatchObject({ ...ALICES, errorCode: 0 });
    }
  });

  it("CreateDelegationToken responses below version 3 have no requester", () => {
    const { response } = decide({}, { version: 2 });
    expect(response).toMatchObject({ errorCode: 0, principalName: "alice" });
    expect(Object.keys(response)).not.toContain("tokenRequesterPrincipalType");
  });
});

describe("CreateDelegationToken refusals", () => {
  it("CreateDelegationToken is refused on connections that may not see token HMACs", () => {
    const { records, response } = decide(CAROL, { mayRequestTokens: false });
    expect(records).toEqual([]);
    expect(response).toEqual({
      ...ALICES,
      ...NEVER,
      principalName: "carol",
      errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
    });
  });

  it("CreateDelegationToken for another owner is refused without a permission", () => {
    const { records, response } = decide(CAROL, { authorize: () => false });
    expect(records).toEqual([]);
    expect(response).toEqual({
      ...ALICES,
      ...NEVER,
      principalName: "carol",
      errorCode: ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
    });
  });

  it("CreateDelegationToken is refused for an owner with a name but no type", () => {
    const requested = { ownerPrincipalType: null, ownerPrincipalName: "carol" };
    const { records, response } = decide(requested, { mayRequestTokens: false });
    expect(records).toEqual([]);
    expect(response).toEqual({
      ...ALICES,
      ...NEVER,
      principalName: "ANONYMOUS",
      tokenRequesterPrincipalName: "ANONYMOUS",
      errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
    });
  });

  it("CreateDelegationToken is refused without a secret key, and below metadata.version 14", () => {
    const off = decide({}, { hmacs: null });
    expect(off.records).toEqual([]);
    expect(off.response).toEqual({
      ...ALICES,
      errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED,
    });
    const old = decide({}, {}, 13);
    expect(old.records).toEqual([]);
    expect(old.response).toEqual({ ...ALICES, errorCode: ErrorCode.UNSUPPORTED_VERSION });
    expect(decide({}, {}, 14).records).toHaveLength(1);
  });

  it("CreateDelegationToken is refused with renewers that are not users", () => {
    const renewers = [{ principalType: "Group", principalName: "admins" }];
    const { records, response } = decide({ renewers });
    expect(records).toEqual([]);
    expect(response).toEqual({ ...ALICES, errorCode: ErrorCode.INVALID_PRINCIPAL_TYPE });
  });
});
