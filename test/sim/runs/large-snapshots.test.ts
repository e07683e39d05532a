/** Two weeks of the simulation in year.long.test.ts, with three voters. */

import { expect, test } from "vitest";
import { LARGE_SNAPSHOTS, runYear } from "../year/run-year.ts";

test("every voter's history lasts a week, although the snapshots exceed the size limit", async () => {
  const plan = { ...LARGE_SNAPSHOTS, size: 3, parks: false, monthDays: 14, months: 1 } as const;
  const [month] = await runYear(plan);
  expect(month?.historyHours).toEqual([168, 168, 168]);
  expect(month?.thinnedSnapshots).toBeGreaterThan(0);
});
