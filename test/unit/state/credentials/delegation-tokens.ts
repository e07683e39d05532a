/** Delegation tokens for tests. */

import { TokenHmacs } from "../../../../src/state/credentials/token-hmacs.ts";
import { tokenRecord } from "../../../../src/state/credentials/token-rules.ts";
import type { DelegationTokenState } from "../../../../src/state/model/metadata-view.ts";
import { clusterState } from "../cluster-state.ts";
import type { StateUnderTest } from "../records.ts";

export const NOW_MS = 1_700_000_000_000;
export const HOUR_MS = 3_600_000;

/**
 * A token of alice with the renewer bob. It expires after one hour, and after ten hours at the
 * latest.
 */
export function token(changes: Partial<DelegationTokenState> = {}): DelegationTokenState {
  return {
    tokenId: "token-of-alice",
    owner: "User:alice",
    requester: "User:admin",
    renewers: ["User:bob"],
    issueTimestampMs: NOW_MS,
    maxTimestampMs: BigInt(NOW_MS + 10 * HOUR_MS),
    expirationTimestampMs: BigInt(NOW_MS + HOUR_MS),
    ...changes,
  };
}

export function stateWithTokens(...tokens: readonly DelegationTokenState[]): StateUnderTest {
  const state = clusterState([]);
  for (const each of tokens) state.apply(tokenRecord(each));
  return state;
}

export function tokenContext({ hmacs = new TokenHmacs("secret"), principal = "User:alice" } = {}) {
  return { principal, mayRequestTokens: true, hmacs, nowMs: NOW_MS };
}
