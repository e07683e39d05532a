/** A quorum whose voters are added and removed, under all faults. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { DAMAGE_KINDS } from "../damage/damage-plan.ts";
import { summarizeFailure } from "../tool/failure-report.ts";
import { Pool } from "../tool/pool.ts";
import { runPlans } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";
import { FIRST_VOTER_SEED } from "../voters/voter-plan.ts";

const SEEDS = 60;

const pool = new Pool();
const tally = new Tally();

beforeAll(async () => {
  const seeds = Array.from({ length: SEEDS }, (_, i) => FIRST_VOTER_SEED + i);
  await runPlans(pool, seeds, (run) => tally.add(run));
});

afterAll(() => pool.close());

test(`${SEEDS} seeds with changes of the voters break no invariant`, () => {
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
});

test("they reach one to five voters, the upgrade of a static quorum, a lost disk and every kind of damage", () => {
  const states = [
    ...[1, 2, 3, 4, 5].map((count) => `voters: ${count}`),
    "voters: upgraded",
    ...["lose-disk", ...DAMAGE_KINDS].map((kind) => `fault ${kind}`),
  ];
  expect(states.filter((state) => !(state in tally.counts))).toEqual([]);
});
