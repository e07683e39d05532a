/** A leader without contact to a majority must resign in time. */

import { expect, test } from "vitest";
import type { ReplicaView } from "../../world/observation.ts";
import { broken, view } from "../histories.ts";
import { LeaderWithoutMajorityResigns } from "./leader-without-majority-resigns.ts";

/**
 * A leader of three voters since 10,000 ms on its clock, which got the last request of voter 2 at
 * `voter2Ms`.
 */
function leader(clockMs: number, voter2Ms?: number, overrides: Partial<ReplicaView> = {}) {
  const lastRequestMs = new Map(voter2Ms === undefined ? [] : [[2, voter2Ms]]);
  return view({ role: "leader", epoch: 4, clockMs, lastRequestMs, ...overrides });
}

function observe(...views: readonly ReplicaView[]): void {
  const invariant = new LeaderWithoutMajorityResigns();
  for (const shown of views) invariant.onReplica(shown);
}

test("a leader that one of two other voters keeps fetching from is accepted", () => {
  observe(leader(10_000), leader(13_000, 12_900), leader(16_000, 15_900), leader(19_000, 18_900));
});

test("a sole voter needs no other voter", () => {
  observe(leader(10_000, undefined, { voters: [1] }), leader(99_000, undefined, { voters: [1] }));
});

test("a leader that resigns in time is accepted", () => {
  observe(leader(10_000), leader(13_001), leader(15_001), leader(15_100, 0, { role: "resigned" }));
});

test("a leader that regains contact to a majority in time is accepted", () => {
  observe(leader(10_000), leader(13_001), leader(15_000, 14_999), leader(17_999, 14_999));
});

test("a clock that is set forward does not shorten the time to resign", () => {
  observe(leader(10_000, 10_000), leader(40_000, 10_000), leader(41_000, 40_900));
});

test("a new epoch and a new instance restart the time to resign", () => {
  observe(leader(10_000), leader(13_001), leader(90_000, undefined, { epoch: 5 }));
  observe(leader(10_000), leader(13_001), leader(90_000, undefined, { instance: 2 }));
});

test("a leader without contact to any voter for too long is reported", () => {
  expect(broken(() => observe(leader(10_000), leader(13_001), leader(15_002)))).toEqual([
    "leader-without-majority-resigns",
    "1 leads epoch 4 of 3 voters and has heard from no other voter for 5001 ms",
  ]);
});

test("a leader with a doubled fetch timeout may take twice as long", () => {
  const fetchTimeoutMs = 4000;
  const run = (lastMs: number): void =>
    observe(leader(10_000, undefined, { fetchTimeoutMs }), leader(16_001), leader(lastMs));
  run(18_001);
  expect(broken(() => run(18_002))).toEqual([
    "leader-without-majority-resigns",
    "1 leads epoch 4 of 3 voters and has heard from no other voter for 8001 ms",
  ]);
});

test("a leader of five voters with contact to only one other voter is reported", () => {
  const voters = [1, 2, 3, 4, 5];
  const run = () =>
    observe(
      leader(10_000, undefined, { voters }),
      leader(13_001, 13_000, { voters }),
      leader(15_002, 15_000, { voters }),
    );
  expect(broken(run)).toEqual([
    "leader-without-majority-resigns",
    "1 leads epoch 4 of 5 voters and has heard from 2 for 5001 ms",
  ]);
});
