/** The part of the simulator's runs that `npm test` includes: some seeds, and a planted bug of each area. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { everyMutant } from "../mutant/every-mutant.ts";
import { summarizeFailure } from "../tool/failure-report.ts";
import { findDetectingSeed } from "../tool/mutant-search.ts";
import { Pool } from "../tool/pool.ts";
import { unreachedStates } from "../tool/reachable.ts";
import { regressionPlans, runPlans, seedsUpTo } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";

const SEEDS = 30;

/** One of each file in test/sim/mutant. All are detected by one of the first seeds. */
const PLANTED_BUGS = [
  "restarted-leader-reclaims-epoch",
  "sent-counts-as-replicated",
  "extra-partition",
  "idempotency-expires-early",
  "scan-skips-buffered-rows",
  "scram-deletion-not-written",
];

const pool = new Pool();
const tally = new Tally();

beforeAll(async () => {
  await runPlans(pool, [...regressionPlans(), ...seedsUpTo(SEEDS)], (run) => tally.add(run));
});

afterAll(() => pool.close());

test(`${SEEDS} seeds and all regression plans break no invariant`, () => {
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
});

test(`${SEEDS} seeds reach every role and every kind of fault`, () => {
  const unreached = unreachedStates(tally.counts).map(({ state }) => state);
  expect(unreached.filter((state) => /^(role|fault) /.test(state))).toEqual([]);
});

test.each(PLANTED_BUGS)("the planted bug %s is detected", async (name) => {
  const mutant = everyMutant.find((each) => each.name === name);
  expect(mutant).toBeDefined();
  expect((await findDetectingSeed(pool, mutant!, 10)).failure).not.toBeNull();
});
