/** Brokers that return with new disks, under all faults. */

import { expect, onTestFinished, test } from "vitest";
import { FIRST_DISK_SEED } from "../disks/disk-plan.ts";
import { summarizeFailure } from "../tool/failure-report.ts";
import { Pool } from "../tool/pool.ts";
import { runPlans } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";

const SEEDS = 18;

test(`${SEEDS} seeds with replaced disks break no invariant`, async () => {
  const pool = new Pool();
  onTestFinished(() => pool.close());
  const tally = new Tally();
  const seeds = Array.from({ length: SEEDS }, (_, i) => FIRST_DISK_SEED + i);
  await runPlans(pool, seeds, (run) => tally.add(run));
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
});
