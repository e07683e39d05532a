/** The seeds that the long tests derive from a commit. */

import { expect, test } from "vitest";
import { seedsOfCommit } from "./commit-seeds.ts";

test("commits share no seed, even if their hashes are adjacent", () => {
  const seeds = ["abcdef0", "abcdef1"].flatMap((commit) => seedsOfCommit(commit, 300));
  expect(new Set(seeds).size).toBe(600);
});

test("uncommitted changes and the length of the hash do not change the seeds", () => {
  expect(seedsOfCommit("abcdef012-dirty", 300)).toEqual(seedsOfCommit("abcdef0", 300));
});
