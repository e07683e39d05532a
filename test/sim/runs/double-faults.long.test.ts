/** A majority of the voters is down, damaged or set back at the same time. */

import { expect, onTestFinished, test } from "vitest";
import { doubleFaultPlanOf, FIRST_DOUBLE_FAULT_SEED } from "../damage/double-fault-plan.ts";
import { summarizeFailure } from "../tool/failure-report.ts";
import { Pool } from "../tool/pool.ts";
import { runPlans } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";

const SEEDS = 30;

test(`${SEEDS} seeds with simultaneous faults lose nothing, and resume or report why not`, async () => {
  const pool = new Pool();
  onTestFinished(() => pool.close());
  const tally = new Tally();
  const plans = Array.from({ length: SEEDS }, (_, i) =>
    doubleFaultPlanOf(FIRST_DOUBLE_FAULT_SEED + i),
  );
  await runPlans(pool, plans, (run) => tally.add(run));
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
  expect(tally.counts["double fault: resumed"]).toBeGreaterThan(SEEDS / 10);
  expect(tally.counts["double fault: waits"]).toBeGreaterThan(SEEDS / 10);
});
