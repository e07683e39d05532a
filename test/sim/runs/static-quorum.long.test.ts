/** A quorum of controller.quorum.voters (kraft.version 0) under all faults but the replacement of a disk. */

import { expect, onTestFinished, test } from "vitest";
import { drawPlan, withStaticQuorum } from "../plan.ts";
import { summarizeFailure } from "../tool/failure-report.ts";
import { Pool } from "../tool/pool.ts";
import { runPlans } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";

const SEEDS = 20;

test(`${SEEDS} seeds with a static quorum break no invariant`, async () => {
  const pool = new Pool();
  onTestFinished(() => pool.close());
  const tally = new Tally();
  const plans = Array.from({ length: SEEDS }, (_, i) => withStaticQuorum(drawPlan(i + 1)));
  await runPlans(pool, plans, (run) => tally.add(run));
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
});
