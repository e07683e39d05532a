/** Early fencing and the hold, under all faults. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { FIRST_FENCING_SEED } from "../fencing/fencing-plan.ts";
import { summarizeFailure } from "../tool/failure-report.ts";
import { Pool } from "../tool/pool.ts";
import { runPlans } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";

const SEEDS = 18;

const pool = new Pool();
const tally = new Tally();

beforeAll(async () => {
  const seeds = Array.from({ length: SEEDS }, (_, i) => FIRST_FENCING_SEED + i);
  await runPlans(pool, seeds, (run) => tally.add(run));
});

afterAll(() => pool.close());

test(`${SEEDS} seeds with early fencing and the hold break no invariant`, () => {
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
});

test("crashes and holds end in every way", () => {
  const situations = tally.countsOf("fencing: ").map(([situation]) => situation);
  expect(situations.sort()).toEqual([
    "deferred",
    "early",
    "hold ends at its limit",
    "hold ends with a registration",
  ]);
});
