/** The runs of the simulator that plain `npm test` includes. */

import { expect, onTestFinished, test } from "vitest";
import { drawHttpPlan } from "../http/plan.ts";
import { summarizeFailure } from "../tool/failure-report.ts";
import { Pool } from "../tool/pool.ts";
import { runPlans } from "../tool/run-plans.ts";
import { Tally } from "../tool/tally.ts";

/** sample.test.ts runs other seeds. These have damage, maintenance, and replaced disks. */
const SEEDS = [2, 12, 31];
/** These have a power loss, heartbeat sockets, a replaced leader and parking. */
const HTTP_SEEDS = [1, 2];

test.each([
  ["the controllers", SEEDS],
  ["the HTTP path", HTTP_SEEDS.map(drawHttpPlan)],
])("some seeds of %s break no invariant", async (_, plans) => {
  // Other test files use the remaining cores.
  const pool = new Pool({ size: 1 });
  onTestFinished(() => pool.close());
  const tally = new Tally();
  await runPlans(pool, plans, (run) => tally.add(run));
  expect(tally.seeds).toBe(plans.length);
  expect(tally.broken.map((run) => summarizeFailure(run))).toEqual([]);
});
