/** The seeds that the long tests derive from a commit. */

import { expect, test } from "vitest";
import { drawPlan } from "../plan.ts";
import { planOf } from "../voters/voter-plan.ts";
import { seedsOfCommit } from "./commit-seeds.ts";

test("commits share no seed, even if their hashes are adjacent", () => {
  const seeds = ["abcdef0", "abcdef1"].flatMap((commit) => seedsOfCommit(commit, 300));
  expect(new Set(seeds).size).toBe(600);
});

test("uncommitted changes and the length of the hash do not change the seeds", () => {
  expect(seedsOfCommit("abcdef012-dirty", 300)).toEqual(seedsOfCommit("abcdef0", 300));
});

test.each(["0000000", "fffffff"])(
  "the seeds of commit %s select ordinary plans that differ",
  (commit) => {
    const seeds = seedsOfCommit(commit, 300).slice(0, 3);
    const plans = seeds.map((seed) => planOf(seed));
    expect(plans).toEqual(seeds.map((seed) => drawPlan(seed)));
    expect(new Set(plans.map(({ faults }) => JSON.stringify(faults))).size).toBe(3);
  },
);
