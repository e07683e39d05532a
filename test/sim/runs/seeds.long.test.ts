/**
 * Runs the seeds of the current commit, each with 10,000 events or more: no invariant may break.
 */

import { afterAll, beforeAll, expect, test } from "vitest";
import { currentCommit } from "../../harness/current-commit.ts";
import { DAMAGE_KINDS } from "../damage/damage-plan.ts";
import { featuresOf } from "../features.ts";
import { drawBasePlan, type Plan } from "../plan.ts";
import type { Run } from "../simulate.ts";
import { seedsOfCommit } from "../tool/commit-seeds.ts";
import { summarizeFailure } from "../tool/failure-report.ts";
import { Pool } from "../tool/pool.ts";
import { RARE_STATES } from "../tool/rare-states.ts";
import { NOT_EXPLAINED, unreachedStates, wronglyExplained } from "../tool/reachable.ts";
import { runPlans, seedsUpTo } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";

const SEEDS = 400;
/** The seeds from 1 to this one reach every state. */
const LAST_FIXED_SEED = 2000;

const pool = new Pool();
const tally = new Tally();
const withVoterChanges = new Tally();

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function unexplainedStates(): string[] {
  const states = unreachedStates(tally.counts)
    .filter(({ why }) => why === NOT_EXPLAINED)
    .map(({ state }) => state);
  const faults = ["lose-disk", ...DAMAGE_KINDS].filter(
    (kind) => !(`fault ${kind}` in withVoterChanges.counts),
  );
  return [...states, ...faults.map((kind) => `fault ${kind} while the voters change`)];
}

/** The seeds of a commit can miss a rare state by chance, which must not fail the test. */
function* fixedSeedsUntilAllIsReached(): Generator<number | Plan> {
  for (const seed of seedsUpTo(LAST_FIXED_SEED)) {
    const missing = unexplainedStates();
    if (missing.length === 0) return;
    if (seed % 100 === 1) print(`continuing with seed ${seed} to reach: ${missing.join(", ")}`);
    const favour = missing.map((state) => RARE_STATES[state]).find((one) => one !== undefined);
    yield favour?.(drawBasePlan(seed)) ?? seed;
  }
}

function addRun(run: Run): void {
  tally.add(run);
  if (featuresOf(run.seed).includes("voterChanges")) withVoterChanges.add(run);
  // The test reports it only after all seeds, which takes minutes.
  if (run.failure !== null) print(summarizeFailure(run));
}

beforeAll(async () => {
  const commit = currentCommit() ?? "0000000";
  const seeds = seedsOfCommit(commit, SEEDS);
  print(`seeds of commit ${commit}: npm run sim -- --seed ${seeds[0]} --seeds ${SEEDS}`);
  await runPlans(pool, seeds, addRun);
  await runPlans(pool, fixedSeedsUntilAllIsReached(), addRun);
  print(tally.summary());
});

afterAll(() => pool.close());

test(`${SEEDS} seeds break no invariant`, () => {
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
});

test("each seed ran for 10,000 events or more", () => {
  expect(tally.seeds).toBeGreaterThanOrEqual(SEEDS);
  expect(tally.fewestEvents).toBeGreaterThanOrEqual(10_000);
});

test("the seeds have many acknowledged operations and elections", () => {
  expect(tally.acknowledged / tally.seeds).toBeGreaterThan(100);
  expect(tally.epochs / tally.seeds).toBeGreaterThan(5);
});

test("commits resume after many double faults, and wait with a reason after many others", () => {
  const { "double fault: resumed": resumed = 0, "double fault: waits": waits = 0 } = tally.counts;
  expect(Math.min(resumed, waits)).toBeGreaterThan((resumed + waits) / 10);
});

test("every role, fault, event of a feature, record type and error code was reached, except the explained ones", () => {
  expect(unexplainedStates()).toEqual([]);
  expect(wronglyExplained(tally.counts)).toEqual([]);
});
