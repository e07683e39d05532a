/**
 * A quorum whose disks need seconds for each write is slow, but keeps its leader most of the time.
 */

import { expect, test } from "vitest";
import { drawBasePlan, type Plan } from "../plan.ts";
import { simulate } from "../simulate.ts";
import { withoutAdministrators } from "../smaller-plans.ts";
import { CURRENT_BUILD } from "../tool/build.ts";

const SLOW_FROM_MS = 3000;

/** Three controllers without any other fault. A write to their disks takes up to `syncMs`. */
function planWithSlowDisks(seed: number, syncMs: number): Plan {
  const plan = withoutAdministrators(drawBasePlan(seed));
  const none = Object.fromEntries(Object.keys(plan.rates).map((what) => [what, 0]));
  return {
    ...plan,
    controllers: 3,
    skewMs: [0, 0, 0],
    olderBuilds: [],
    rates: none as unknown as Plan["rates"],
    speeds: { delayMs: 0.2, spreadMs: 0.5, tailPerMille: 0, tailMs: 0, syncMs: 0.5, busyMs: 0.1 },
    faults: [1, 2, 3].map((target) => {
      return { atMs: SLOW_FROM_MS, kind: "slow-disk", target, syncMs, forMs: 120_000 };
    }),
  };
}

test.each([
  [1, 1500],
  [2, 1500],
  [3, 1500],
  [1, 2500],
  [2, 2500],
  [3, 2500],
])("seed %i: writes of up to %i ms end few epochs, and requests are answered", (seed, syncMs) => {
  const run = simulate(planWithSlowDisks(seed, syncMs), {
    current: CURRENT_BUILD,
    older: CURRENT_BUILD,
  });
  expect(run.failure).toBeNull();
  expect(run.epochs).toBeLessThanOrEqual(8);
  expect(run.acknowledged).toBeGreaterThan(80);
});
