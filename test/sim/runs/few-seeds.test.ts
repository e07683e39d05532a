/** The runs of the simulator that plain `npm test` includes. */

import { expect, onTestFinished, test } from "vitest";
import { summarizeFailure } from "../tool/failure-report.ts";
import { Pool } from "../tool/pool.ts";
import { runPlans } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";

/** sample.test.ts runs other seeds. These have damage, maintenance, and replaced disks. */
const SEEDS = [2, 12, 31];

test(`${SEEDS.length} seeds break no invariant`, async () => {
  // Other test files use the remaining cores.
  const pool = new Pool({ size: 1 });
  onTestFinished(() => pool.close());
  const tally = new Tally();
  await runPlans(pool, SEEDS, (run) => tally.add(run));
  expect(tally.seeds).toBe(SEEDS.length);
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
});
