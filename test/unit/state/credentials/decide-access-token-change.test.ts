/** The limit on access tokens, their count, and the removal of expired ones. */

import "../../../support/property-seed.ts";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import {
  accessTokenRecord,
  removeAccessTokenRecord,
} from "../../../../src/state/credentials/access-token.ts";
import {
  decideCreateAccessToken,
  decideRemoveExpiredAccessTokens,
} from "../../../../src/state/credentials/decide-access-token-change.ts";
import type { AccessTokenState, MetadataView } from "../../../../src/state/model/metadata-view.ts";
import { clusterState } from "../cluster-state.ts";

const NOW_MS = 1_700_000_000_000;

function idOf(index: number): string {
  return `token-${String(index).padStart(6, "0")}`;
}

function token(index: number, expirationTimestampMs = -1): AccessTokenState {
  return {
    tokenId: idOf(index),
    principal: "User:alice",
    secretHash: new Uint8Array(32).fill(1),
    description: "",
    createdTimestampMs: NOW_MS,
    expirationTimestampMs,
    previousSecretHash: null,
    previousExpirationTimestampMs: -1,
  };
}

function stateWith(tokens: readonly AccessTokenState[]) {
  const state = clusterState([]);
  state.apply(...tokens.map(accessTokenRecord));
  return state;
}

/** The result of a read, and the number of range scans that it needed. */
function scanned<T>(state: ReturnType<typeof stateWith>, read: (view: MetadataView) => T) {
  const scan = vi.spyOn(state.store, "scan");
  const result = read(state.view());
  const scans = scan.mock.calls.length;
  scan.mockRestore();
  return { result, scans };
}

const requested = (index: number) => ({
  tokenId: idOf(index),
  principal: "User:alice",
  secretHash: new Uint8Array(32).fill(1),
  description: "",
  lifetimeMs: null,
});

describe("the limit on access tokens", () => {
  const count = 10_000;
  const full = stateWith(Array.from({ length: count }, (_, index) => token(index)));

  it("the access token after the limit of 10,000 is refused with a message that explains what to do", () => {
    expect(decideCreateAccessToken(requested(count), full.view(), { nowMs: NOW_MS })).toEqual({
      records: [],
      atomic: true,
      response: {
        errorCode: ErrorCode.INVALID_REQUEST,
        message: "The limit of 10000 access tokens is reached. Revoke a token first.",
      },
    });
  });

  it("a retry to create an access token succeeds at the limit", () => {
    const { response } = decideCreateAccessToken(requested(7), full.view(), { nowMs: NOW_MS });
    expect(response).toEqual(token(7));
  });

  it("a new access token is accepted after another one is removed", () => {
    const almost = stateWith(Array.from({ length: count - 1 }, (_, index) => token(index)));
    const made = decideCreateAccessToken(requested(count), almost.view(), { nowMs: NOW_MS });
    expect(made.records).toEqual([accessTokenRecord(token(count))]);
  });
});

describe("the access token count", () => {
  const remove = (index: number) => removeAccessTokenRecord(idOf(index));

  it("the access token count is read without a scan", () => {
    const state = stateWith(Array.from({ length: 50 }, (_, index) => token(index)));
    expect(scanned(state, (view) => view.accessTokenCount())).toEqual({ result: 50, scans: 0 });
    const decide = (view: MetadataView) =>
      decideCreateAccessToken(requested(50), view, { nowMs: NOW_MS });
    expect(scanned(state, decide).scans).toBe(0);
  });

  it("the access token count is exact after creations, rotations, removals and truncations", async () => {
    const anyChange = fc.record({
      index: fc.integer({ min: 0, max: 4 }),
      isRemoval: fc.boolean(),
      cut: fc.constantFrom(0, 0, 0, 1, 2),
    });
    await fc.assert(
      fc.property(fc.array(anyChange, { maxLength: 40 }), (changes) => {
        const state = clusterState([]);
        const history: { readonly endOffset: number; readonly there: ReadonlySet<number> }[] = [];
        let there: ReadonlySet<number> = new Set();
        for (const { index, isRemoval, cut } of changes) {
          for (let i = 0; i < cut && history.length > 0; i++) {
            const before = history.pop();
            state.endOffset = before?.endOffset ?? state.endOffset;
            there = before?.there ?? there;
          }
          state.store.truncate(state.endOffset);
          history.push({ endOffset: state.endOffset, there });
          const isRemoved = isRemoval && there.has(index);
          state.apply(isRemoved ? remove(index) : accessTokenRecord(token(index)));
          there = new Set(
            isRemoved ? [...there].filter((each) => each !== index) : [...there, index],
          );
          expect(state.view().accessTokenCount()).toBe(there.size);
        }
      }),
    );
  });

  it("the access token count has no row when it is 0", () => {
    const state = stateWith([token(1)]);
    const isCount = (key: string) => key === "access-tokens";
    expect(state.keys().filter(isCount)).toHaveLength(1);
    state.apply(remove(1));
    expect(state.keys().filter(isCount)).toEqual([]);
  });
});

describe("removal of expired access tokens", () => {
  it("the removal of expired access tokens removes exactly the expired ones", () => {
    const state = stateWith([
      token(1, NOW_MS - 1),
      token(2, NOW_MS),
      token(3, NOW_MS + 1),
      token(4),
    ]);
    const data = (index: number) => ({ tokenId: idOf(index) });
    expect(decideRemoveExpiredAccessTokens(state.view(), NOW_MS)).toEqual({
      records: [1, 2].map((index) => {
        return { type: "removeAccessToken", version: 0, data: data(index) };
      }),
      atomic: false,
      again: false,
    });
    expect(decideRemoveExpiredAccessTokens(state.view(), NOW_MS - 2)).toBeNull();
  });

  it("the removal of expired access tokens removes a thousand in one step", () => {
    const state = stateWith(Array.from({ length: 1001 }, (_, index) => token(index, NOW_MS)));
    const removal = decideRemoveExpiredAccessTokens(state.view(), NOW_MS);
    expect(removal?.records).toHaveLength(1000);
    expect(removal?.again).toBe(true);
  });
});
