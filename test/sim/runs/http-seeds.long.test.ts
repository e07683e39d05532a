/** Runs the simulation of the HTTP path with the seeds of the current commit. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { currentCommit } from "../../harness/current-commit.ts";
import { EPISODE_NAMES } from "../http/crashes.ts";
import { drawHttpPlan, FAULT_KINDS } from "../http/plan.ts";
import type { Run } from "../simulate.ts";
import { seedsOfCommit } from "../tool/commit-seeds.ts";
import { summarizeFailure } from "../tool/failure-report.ts";
import { Pool } from "../tool/pool.ts";
import { runPlans } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";

const SEEDS = 100;
const EVENTS = [
  ...FAULT_KINDS.map((kind) => `fault ${kind}`),
  ...["late", "lost", "repeated"].flatMap((fate) => [`${fate} request`, `${fate} call`]),
  ...EPISODE_NAMES,
  ...["fenced", "waiting", "still-running", "late"].map((outcome) => `report ${outcome}`),
  "cache compared",
  "change accepted",
  "change refused",
  "cluster parked",
  "expansion refused",
  "handover after a restart",
  "heartbeat socket in use",
  "message acknowledged",
  "request cancelled",
  "unflushed messages lost",
];

const pool = new Pool();
const tally = new Tally();
const runs: Run[] = [];

beforeAll(async () => {
  const seeds = seedsOfCommit(currentCommit() ?? "0000000", SEEDS);
  await runPlans(pool, seeds.map(drawHttpPlan), (run) => {
    tally.add(run);
    runs.push(run);
  });
});

afterAll(() => pool.close());

test(`${SEEDS} seeds of the HTTP path break no invariant`, () => {
  expect(tally.seeds).toBe(SEEDS);
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
});

test("the seeds reach each fault and each kind of outcome", () => {
  expect(EVENTS.filter((event) => !(event in tally.counts))).toEqual([]);
});

test("a seed has the same trace alone, with a timeline, as after other seeds", async () => {
  for (const run of runs.slice(-5)) {
    const alone = new Pool({ size: 1 });
    const job = { plan: drawHttpPlan(run.seed), mutant: null, keepLines: true };
    const again = await alone.run(job).finally(() => alone.close());
    expect({ ...again, timeline: [] }).toEqual(run);
  }
});
