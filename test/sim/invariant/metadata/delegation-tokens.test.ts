/**
 * Delegation tokens must be removed soon after they expire, and never be renewed beyond their
 * maximum lifetime.
 */

import { beforeEach, describe, expect, test } from "vitest";
import type { FinalLeader } from "../../world/observation.ts";
import { tokenKey } from "../../world/setting.ts";
import { broken, committed, finalWorld, record } from "../histories.ts";
import { DelegationTokens } from "./delegation-tokens.ts";

let invariant: DelegationTokens;

beforeEach(() => {
  invariant = new DelegationTokens();
  issue(5000, 9000);
});

function issue(expiration: number, max: number): void {
  const times = { expirationTimestamp: BigInt(expiration), maxTimestamp: BigInt(max) };
  invariant.onCommitted(committed([record("delegationToken", { tokenId: "t", ...times })]));
}

function remove(): void {
  invariant.onCommitted(committed([record("removeDelegationToken", { tokenId: "t" })]));
}

/**
 * Ends a run in which the token exists and the leader, which checks every second, has had six
 * undisturbed seconds.
 */
function endAt(clockMs: number, overrides: Partial<FinalLeader> = {}): void {
  const intervals = { balancesEveryMs: null, expiresTokensEveryMs: 1000 };
  const leader = { clockMs, undisturbedMs: 6000, ...intervals, ...overrides };
  const settings = [{ key: tokenKey("t"), value: "5000" }];
  invariant.onEnd(finalWorld({ leader, settings }));
}

describe("accepted delegation tokens", () => {
  test("a delegation token may be renewed up to its maximum lifetime and removed", () => {
    issue(9000, 9000);
    remove();
  });

  test("a delegation token may exist until it expires and shortly afterwards", () => {
    endAt(4000);
    endAt(7000);
  });

  test("an expired delegation token may exist when the leader had no time to remove it", () => {
    endAt(50_000, { undisturbedMs: 2000 });
    endAt(50_000, { expiresTokensEveryMs: null });
  });
});

describe("reported delegation tokens", () => {
  test("a delegation token that exists long after it expired is reported", () => {
    expect(broken(() => endAt(7001))).toEqual([
      "delegation-tokens",
      "token t still exists 2001 ms after it expired",
    ]);
  });

  test.each([
    ["expires after its maximum lifetime", 9001, 9000],
    ["gets another maximum lifetime", 5000, 10_000],
  ])("a delegation token that %s is reported", (_, expiration, max) => {
    expect(broken(() => issue(expiration, max))).toEqual([
      "delegation-tokens",
      "token t may be renewed beyond its maximum lifetime, at offset 0",
    ]);
  });

  test("the removal of a delegation token that does not exist is reported", () => {
    remove();
    expect(broken(remove)).toEqual([
      "delegation-tokens",
      "token t is removed at offset 0: it does not exist",
    ]);
  });
});
