/** Which secrets of an access token are valid, and until when. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import {
  isReplacedSecret,
  isValidTokenSecret,
} from "../../../../src/state/credentials/access-token.ts";
import {
  decideCreateAccessToken,
  decideRemoveExpiredAccessTokens,
  decideRevokeAccessToken,
  decideRotateAccessToken,
} from "../../../../src/state/credentials/decide-access-token-change.ts";
import { clusterState } from "../cluster-state.ts";

const tokenId = "token-000001";
const hashOf = (secret: number) => new Uint8Array(32).fill(secret);
const CREATION = {
  tokenId,
  principal: "User:alice",
  secretHash: hashOf(1),
  description: "",
  lifetimeMs: 8000,
};

/** A token with secret 1 that was created at the time 1000, and expires at 9000. */
function newToken() {
  const state = clusterState([]);
  state.apply(...decideCreateAccessToken(CREATION, state.view(), { nowMs: 1000 }).records);
  return {
    state,
    rotate(secret: number, nowMs: number, overlapMs: number) {
      const rotation = { tokenId, secretHash: hashOf(secret), overlapMs };
      const { records, response } = decideRotateAccessToken(rotation, state.view(), { nowMs });
      if (records.length > 0) state.apply(...records);
      return response;
    },
    /** Secret 0 has the hash that stands in for a missing token or a missing previous secret. */
    validAt(nowMs: number): number[] {
      const token = state.view().accessToken(tokenId);
      return [0, 1, 2, 3].filter((secret) => isValidTokenSecret(token, hashOf(secret), nowMs));
    },
  };
}

test("a token is valid for its lifetime, and a rotation cannot revive it", () => {
  const { rotate, validAt } = newToken();
  expect(rotate(2, 9000, 500)).toMatchObject({ errorCode: ErrorCode.RESOURCE_NOT_FOUND });
  expect([8999, 9000].map(validAt)).toEqual([[1], []]);
});

test("a replaced secret is valid for the overlap, which a retry does not extend", () => {
  const { rotate, validAt } = newToken();
  rotate(2, 2000, 500);
  rotate(2, 2400, 500);
  expect([2499, 2500].map(validAt)).toEqual([[1, 2], [2]]);
});

test("neither the new nor the replaced secret outlives the token", () => {
  const { rotate, validAt } = newToken();
  rotate(2, 8000, 5000);
  expect([8999, 9000].map(validAt)).toEqual([[1, 2], []]);
});

test("a second rotation ends the first secret at once, and has its own overlap", () => {
  const { rotate, validAt } = newToken();
  rotate(2, 2000, 5000);
  rotate(3, 3000, 100);
  expect([3000, 3100].map(validAt)).toEqual([[2, 3], [3]]);
});

test.each([0, 500])(
  "a late rotation does not undo a newer one with %i ms of overlap",
  (overlapMs) => {
    const { rotate, validAt } = newToken();
    rotate(2, 2000, 0);
    rotate(3, 3000, overlapMs);
    expect(rotate(2, 3100, 0)).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST });
    expect(validAt(4000)).toEqual([3]);
  },
);

test("a revocation ends both secrets, but the end of an overlap removes nothing", () => {
  const { state, rotate, validAt } = newToken();
  rotate(2, 2000, 500);
  expect(decideRemoveExpiredAccessTokens(state.view(), 3000)).toBeNull();
  state.apply(...decideRevokeAccessToken(tokenId, state.view()).records);
  expect(validAt(2000)).toEqual([]);
});

test("the ID of a token cannot be taken over with another secret or principal", () => {
  const view = newToken().state.view();
  for (const other of [{ secretHash: hashOf(2) }, { principal: "User:admin" }])
    expect(decideCreateAccessToken({ ...CREATION, ...other }, view, { nowMs: 2000 })).toMatchObject(
      {
        records: [],
        response: { errorCode: ErrorCode.INVALID_REQUEST },
      },
    );
});

test("a token that was never rotated has no replaced secret, whose use would revoke it", () => {
  const token = newToken().state.view().accessToken(tokenId);
  for (const secret of [0, 1, 2]) expect(isReplacedSecret(token, hashOf(secret))).toBe(false);
});

test("a rotation to a hash of the wrong length is refused, because no secret would match it", () => {
  const rotation = { tokenId, secretHash: new Uint8Array(31), overlapMs: 0 };
  expect(decideRotateAccessToken(rotation, newToken().state.view(), { nowMs: 2000 })).toMatchObject(
    {
      records: [],
      response: { message: "Invalid secret hash: expected 32 bytes." },
    },
  );
});
