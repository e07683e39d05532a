/** A run is determined by its seed: it is the same in another thread and after other runs. */

import { afterAll, expect, test } from "vitest";
import type { Run } from "../simulate.ts";
import type { Job } from "../tool/job.ts";
import { Pool } from "../tool/pool.ts";
import { runPlans } from "../tool/run-plans.ts";

const first = new Pool({ size: 1 });
const second = new Pool({ size: 1 });

afterAll(async () => {
  await first.close();
  await second.close();
});

async function runSeeds(pool: Pool, seeds: readonly number[]): Promise<Map<number, Run>> {
  const runs = new Map<number, Run>();
  await runPlans(pool, seeds, (run) => runs.set(run.seed, run));
  return runs;
}

test("ten seeds give the same runs in two threads, in any order", async () => {
  const seeds = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
  const forwards = await runSeeds(first, seeds);
  const backwards = await runSeeds(second, seeds.toReversed());
  for (const seed of seeds) {
    const { timeline: _, ...run } = forwards.get(seed)!;
    const { timeline: __, ...again } = backwards.get(seed)!;
    expect(again).toEqual(run);
  }
  expect(new Set([...forwards.values()].map(({ traceHash }) => traceHash)).size).toBe(seeds.length);
});

test("keeping a timeline does not change a run", async () => {
  const job = (keepLines: boolean): Job => ({ plan: 12, mutant: null, keepLines });
  const runs: Run[] = [];
  for (const keepLines of [false, true]) {
    let isOver = false;
    const next = (): Job | null => (isOver ? null : job(keepLines));
    await first.runAll(next, (run) => {
      isOver = true;
      runs.push(run);
    });
  }
  const [withoutTimeline, withTimeline] = runs;
  expect(withTimeline?.traceHash).toBe(withoutTimeline?.traceHash);
  expect(withTimeline?.timeline.length).toBeGreaterThan(100);
});
