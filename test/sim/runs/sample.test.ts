/** The runs of the simulator that CI includes: some seeds and short plans. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { DAMAGE_KINDS } from "../damage/damage-plan.ts";
import { drawPlanWithoutDamage, type Plan, withDamage } from "../plan.ts";
import { withoutAdministrators } from "../smaller-plans.ts";
import { summarizeFailure } from "../tool/failure-report.ts";
import { Pool } from "../tool/pool.ts";
import { unreachedStates } from "../tool/reachable.ts";
import { regressionPlans, runPlans, seedsUpTo } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";
import { FIRST_VOTER_SEED, planOf } from "../voters/voter-plan.ts";

const SEEDS = 30;

/** A short run for each kind of damage, because only a few of the seeds have damage. */
const DAMAGE_PLANS = DAMAGE_KINDS.map((kind): Plan => {
  const plan = withDamage(withoutAdministrators(drawPlanWithoutDamage(2)));
  const faults = plan.faults.filter((fault) => fault.kind === kind).slice(0, 3);
  const timed = faults.map((fault, i) => ({
    ...fault,
    atMs: 2000 + 300 * i,
    ...("forMs" in fault && { forMs: 1500 }),
  }));
  return { ...plan, faultyEvents: 3000, totalEvents: 0, faults: timed };
});

/** Short runs in which the voters change. */
const VOTER_PLANS = [22, 26].map((i): Plan => {
  return { ...planOf(FIRST_VOTER_SEED + i), faultyEvents: 2000, totalEvents: 0 };
});

const pool = new Pool();
const tally = new Tally();

beforeAll(async () => {
  const plans = [...regressionPlans(), ...DAMAGE_PLANS, ...VOTER_PLANS, ...seedsUpTo(SEEDS)];
  await runPlans(pool, plans, (run) => tally.add(run));
});

afterAll(() => pool.close());

test(`${SEEDS} seeds and all regression plans break no invariant`, () => {
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
});

test(`${SEEDS} seeds reach every role and every kind of fault`, () => {
  const unreached = unreachedStates(tally.counts).map(({ state }) => state);
  expect(unreached.filter((state) => /^(role|fault) /.test(state))).toEqual([]);
});

test("voters are added and removed", () => {
  const responses = ["addRaftVoter: NONE", "removeRaftVoter: NONE"];
  expect(responses.filter((response) => !(response in tally.counts))).toEqual([]);
});

test("every kind of damage is repaired, and a wrong clock is reported", () => {
  const unreached = unreachedStates(tally.counts).map(({ state }) => state);
  expect(unreached.filter((state) => /^damage: .* (repaired|reported)$/.test(state))).toEqual([]);
});
