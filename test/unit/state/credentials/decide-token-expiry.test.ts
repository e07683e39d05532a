/** RenewDelegationToken, ExpireDelegationToken and the removal of expired tokens. */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import {
  decideExpireDelegationToken,
  decideRemoveExpiredTokens,
  decideRenewDelegationToken,
} from "../../../../src/state/credentials/decide-token-expiry.ts";
import { TokenHmacs } from "../../../../src/state/credentials/token-hmacs.ts";
import {
  removeTokenRecord,
  type TokenContext,
  tokenRecord,
} from "../../../../src/state/credentials/token-rules.ts";
import type { DelegationTokenState } from "../../../../src/state/model/metadata-view.ts";
import { clusterState } from "../cluster-state.ts";
import { HOUR_MS, NOW_MS, stateWithTokens, token, tokenContext } from "./delegation-tokens.ts";

const HMACS = new TokenHmacs("secret");
const LONG = 2n ** 63n - 1n;

interface Asked {
  readonly stored?: DelegationTokenState;
  readonly hmac?: Uint8Array;
  readonly context?: Partial<TokenContext>;
}

function renew(periodMs: bigint, { stored = token(), hmac, context }: Asked = {}) {
  const request = { hmac: hmac ?? HMACS.of(stored.tokenId), renewPeriodMs: periodMs };
  return decideRenewDelegationToken(request, stateWithTokens(stored).view(), {
    ...tokenContext(),
    expiryTimeMs: BigInt(2 * HOUR_MS),
    ...context,
  });
}

function expire(periodMs: bigint, { stored = token(), hmac, context }: Asked = {}) {
  const request = { hmac: hmac ?? HMACS.of(stored.tokenId), expiryTimePeriodMs: periodMs };
  return decideExpireDelegationToken(request, stateWithTokens(stored).view(), {
    ...tokenContext(),
    ...context,
  });
}

function expiringAt(expirationTimestampMs: number) {
  return {
    records: [tokenRecord(token({ expirationTimestampMs: BigInt(expirationTimestampMs) }))],
    atomic: true,
    response: { errorCode: ErrorCode.NONE, expiryTimestampMs: BigInt(expirationTimestampMs) },
  };
}

function refusal(errorCode: number) {
  return { records: [], atomic: true, response: { errorCode } };
}

const LATE = { nowMs: NOW_MS + HOUR_MS + 1 };

describe("RenewDelegationToken", () => {
  it.each([
    [1000n, NOW_MS + 1000],
    [BigInt(3 * HOUR_MS), NOW_MS + 2 * HOUR_MS],
    [LONG, NOW_MS + 2 * HOUR_MS],
    [0n, NOW_MS + 2 * HOUR_MS],
    [-1n, NOW_MS + 2 * HOUR_MS],
  ])(
    "RenewDelegationToken by %i ms is limited by the maximum renewal period",
    (periodMs, expiryMs) => {
      expect(renew(periodMs)).toEqual(expiringAt(expiryMs));
    },
  );

  it("RenewDelegationToken does not exceed the maximum lifetime", () => {
    const context = { nowMs: NOW_MS + 9 * HOUR_MS };
    const stored = token({ expirationTimestampMs: BigInt(NOW_MS + 9 * HOUR_MS) });
    expect(renew(-1n, { stored, context })).toEqual(expiringAt(NOW_MS + 10 * HOUR_MS));
  });

  it("RenewDelegationToken is allowed for the owner and the renewers only", () => {
    expect(renew(-1n, { context: { principal: "User:bob" } }).records).toHaveLength(1);
    for (const principal of ["User:mallory", "User:admin", "Group:alice"]) {
      const refused = refusal(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
      expect(renew(-1n, { context: { principal } })).toEqual(refused);
    }
  });

  it("RenewDelegationToken succeeds in the millisecond of the expiration, and not later", () => {
    expect(renew(-1n, { context: { nowMs: NOW_MS + HOUR_MS } }).records).toHaveLength(1);
    const expired = refusal(ErrorCode.DELEGATION_TOKEN_EXPIRED);
    expect(renew(-1n, { context: LATE })).toEqual(expired);
    expect(renew(-1n, { context: { ...LATE, principal: "User:mallory" } })).toEqual(expired);
  });
});

describe("ExpireDelegationToken", () => {
  it.each([
    [0n, NOW_MS],
    [1000n, NOW_MS + 1000],
    [BigInt(3 * HOUR_MS), NOW_MS + 3 * HOUR_MS],
    [LONG, NOW_MS + 10 * HOUR_MS],
  ])("ExpireDelegationToken in %i ms is limited by the maximum lifetime", (periodMs, expiryMs) => {
    expect(expire(periodMs)).toEqual(expiringAt(expiryMs));
  });

  it("ExpireDelegationToken with a negative period removes the token at once, also an expired one", () => {
    for (const nowMs of [NOW_MS, LATE.nowMs]) {
      expect(expire(-1n, { context: { nowMs, principal: "User:bob" } })).toEqual({
        records: [removeTokenRecord("token-of-alice")],
        atomic: true,
        response: { errorCode: ErrorCode.NONE, expiryTimestampMs: BigInt(nowMs) },
      });
    }
  });

  it("ExpireDelegationToken is refused for expired tokens and for other principals", () => {
    expect(expire(0n, { context: LATE })).toEqual(refusal(ErrorCode.DELEGATION_TOKEN_EXPIRED));
    const mismatch = refusal(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    const context = { principal: "User:mallory" };
    expect(expire(0n, { context })).toEqual(mismatch);
    expect(expire(-1n, { context: { ...LATE, ...context } })).toEqual(mismatch);
  });
});

describe.each([
  ["renewed", renew],
  ["expired", expire],
])("a delegation token that cannot be %s", (_, ask) => {
  it("a change of a delegation token is refused on connections that may not see token HMACs", () => {
    const { records, response } = ask(1n, { context: { mayRequestTokens: false, hmacs: null } });
    expect(records).toEqual([]);
    expect(response).toEqual({
      errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
      expiryTimestampMs: -1n,
    });
  });

  it("a change of a delegation token is refused without a secret key", () => {
    const refused = refusal(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
    expect(ask(1n, { context: { hmacs: null } })).toEqual(refused);
  });

  it("a change of a delegation token is refused for an unknown HMAC", () => {
    const refused = refusal(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
    expect(ask(1n, { hmac: new Uint8Array(64) })).toEqual(refused);
    expect(ask(1n, { hmac: new TokenHmacs("other").of("token-of-alice") })).toEqual(refused);
    expect(ask(1n, { hmac: new Uint8Array(0) })).toEqual(refused);
  });
});

it("RenewDelegationToken and ExpireDelegationToken are not supported below metadata.version 14", () => {
  const view = clusterState([], { metadataVersion: 13 }).view();
  const refused = refusal(ErrorCode.UNSUPPORTED_VERSION);
  const hmac = HMACS.of("any");
  const context = { ...tokenContext(), expiryTimeMs: 1n };
  expect(decideRenewDelegationToken({ hmac, renewPeriodMs: 1n }, view, context)).toEqual(refused);
  expect(decideExpireDelegationToken({ hmac, expiryTimePeriodMs: 1n }, view, context)).toEqual(
    refused,
  );
});

describe("removal of expired delegation tokens", () => {
  it("the removal of expired delegation tokens removes exactly the expired ones", () => {
    const state = stateWithTokens(
      token({ tokenId: "expired", expirationTimestampMs: BigInt(NOW_MS - 1) }),
      token({ tokenId: "ended", maxTimestampMs: BigInt(NOW_MS - 1) }),
      token({ tokenId: "last-millisecond", expirationTimestampMs: BigInt(NOW_MS) }),
      token({ tokenId: "good" }),
    );
    expect(decideRemoveExpiredTokens(state.view(), NOW_MS)).toEqual({
      records: [removeTokenRecord("ended"), removeTokenRecord("expired")],
      atomic: false,
      again: false,
    });
  });

  it("the removal of expired delegation tokens writes nothing when none has expired", () => {
    expect(decideRemoveExpiredTokens(stateWithTokens(token()).view(), NOW_MS)).toBeNull();
  });

  it("the removal of expired delegation tokens removes a thousand in one step", () => {
    const state = clusterState([]);
    const tokens = Array.from({ length: 1001 }, (_, i) => token({ tokenId: `token-${i}` }));
    state.apply(...tokens.map(tokenRecord));
    const first = decideRemoveExpiredTokens(state.view(), LATE.nowMs);
    expect(first).toMatchObject({ again: true });
    expect(first?.records).toHaveLength(1000);
    state.apply(...(first?.records ?? []));
    const second = decideRemoveExpiredTokens(state.view(), LATE.nowMs);
    expect(second).toMatchObject({ again: false });
    expect(second?.records).toHaveLength(1);
  });
});
