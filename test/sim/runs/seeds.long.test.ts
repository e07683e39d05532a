/** Runs many seeds with faults, each with 10,000 events or more: no invariant may break. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { summarizeFailure } from "../tool/failure-report.ts";
import { Pool } from "../tool/pool.ts";
import { NOT_EXPLAINED, unreachedStates, wronglyExplained } from "../tool/reachable.ts";
import { regressionPlans, runPlans, seedsUpTo } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";

const SEEDS = 2000;

const pool = new Pool();
const tally = new Tally();

beforeAll(async () => {
  await runPlans(pool, [...regressionPlans(), ...seedsUpTo(SEEDS)], (run) => {
    const known = tally.broken.length;
    tally.add(run);
    // The test reports it only after all seeds, which takes most of an hour.
    if (tally.broken.length > known) process.stdout.write(`${summarizeFailure(run)}\n`);
  });
  process.stdout.write(`${tally.summary()}\n`);
});

afterAll(() => pool.close());

test(`${SEEDS} seeds and all regression plans break no invariant`, () => {
  expect(regressionPlans().length).toBeGreaterThan(0);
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

test("every role, fault, record type and error code was reached, except the explained ones", () => {
  const unexplained = unreachedStates(tally.counts).filter(({ why }) => why === NOT_EXPLAINED);
  expect(unexplained).toEqual([]);
  expect(wronglyExplained(tally.counts)).toEqual([]);
});
