/** The runs of the simulator that CI includes: some seeds and short plans. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { DAMAGE_KINDS, withDamage } from "../damage/damage-plan.ts";
import { FEATURE_NAMES, featuresOf } from "../features.ts";
import { drawBasePlan, type Plan } from "../plan.ts";
import type { Run } from "../simulate.ts";
import { withoutAdministrators } from "../smaller-plans.ts";
import { summarizeFailure } from "../tool/failure-report.ts";
import { FEATURE_EVENTS } from "../tool/feature-events.ts";
import { Pool } from "../tool/pool.ts";
import { unreachedStates } from "../tool/reachable.ts";
import { regressionPlans, runPlans } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";
import { WORK_EVENTS } from "../world/event-work.ts";
import { NO_RATES } from "../world/network.ts";

/**
 * Short runs that have each feature and each kind of fault several times, so that a change of the
 * code rarely loses one.
 */
const SEEDS = [
  4, 8, 10, 11, 13, 14, 15, 16, 19, 20, 22, 23, 28, 29, 34, 36, 38, 39, 41, 42, 43, 48, 52, 56,
];

/** A short run for each kind of damage, because only a few of the seeds have damage. */
const DAMAGE_PLANS = DAMAGE_KINDS.map((kind): Plan => {
  const plan = withDamage(withoutAdministrators(drawBasePlan(2)));
  const faults = plan.faults.filter((fault) => fault.kind === kind).slice(0, 3);
  const timed = faults.map((fault, i) => ({
    ...fault,
    atMs: 2000 + 300 * i,
    ...("forMs" in fault && { forMs: 1500 }),
  }));
  return { ...plan, faultyEvents: 3000, totalEvents: 0, faults: timed };
});

/** Few seeds get as far as the revocation of an ACL. This one has an authorizer. */
const REVOCATION_PLAN: Plan = {
  ...drawBasePlan(3),
  administrators: 3,
  clients: 1,
  faults: [],
  rates: { ...NO_RATES, crashAfterRevocation: 900 },
};

const pool = new Pool();
const tally = new Tally();
const runsOfSeeds: Run[] = [];

beforeAll(async () => {
  await runPlans(pool, SEEDS, (run) => runsOfSeeds.push(run));
  for (const run of runsOfSeeds) tally.add(run);
  await runPlans(pool, [...regressionPlans(), ...DAMAGE_PLANS, REVOCATION_PLAN], (run) =>
    tally.add(run),
  );
});

afterAll(() => pool.close());

test(`${SEEDS.length} seeds and all regression plans break no invariant`, () => {
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
});

test(`${SEEDS.length} seeds reach every role and every kind of fault`, () => {
  const unreached = unreachedStates(tally.counts).map(({ state }) => state);
  expect(unreached.filter((state) => /^(role|fault) /.test(state))).toEqual([]);
});

test.each(FEATURE_NAMES)("the seeds exercise the feature %s", (name) => {
  const runs = runsOfSeeds.filter(({ seed }) => featuresOf(seed).includes(name));
  expect(runs.flatMap(({ coverage }) => Object.keys(coverage))).toContain(FEATURE_EVENTS[name][0]);
});

test("the seeds interrupt work at its limit", () => {
  expect(WORK_EVENTS.filter((event) => event in tally.counts)).not.toEqual([]);
});

test("voters are added and removed", () => {
  const responses = ["addRaftVoter: NONE", "removeRaftVoter: NONE"];
  expect(responses.filter((response) => !(response in tally.counts))).toEqual([]);
});

test("every kind of damage is repaired, and a wrong clock is reported", () => {
  const unreached = unreachedStates(tally.counts).map(({ state }) => state);
  expect(unreached.filter((state) => /^damage: .* (repaired|reported)$/.test(state))).toEqual([]);
});
