/** Longer runs on real processes. `npm run faults` runs any size. */

import { expect, test, vi } from "vitest";
import { FAULTS } from "./driver/faults.ts";
import { runWorkload } from "./driver/run-workload.ts";
import { damageWorkload } from "./workloads/damage.ts";
import { linearizableWorkload } from "./workloads/linearizable.ts";

const seed = 1;

// Most faults restart a Node host and its workerd, which takes many seconds on a busy machine.
vi.setConfig({ testTimeout: 30 * 60_000 });

test("topics stay linearizable through each kind of fault", async () => {
  const report = await runWorkload(linearizableWorkload(), { seed, minWrites: 500 });
  expect(report.violations, `the evidence is in ${report.evidence}`).toEqual([]);
  expect(new Set(report.faults)).toEqual(new Set(Object.keys(FAULTS)));
});

test("15 flipped bits cause no wrong answer and lose no change", async () => {
  const report = await runWorkload(damageWorkload(), { seed, faults: 15 });
  expect(report.violations, `the evidence is in ${report.evidence}`).toEqual([]);
  expect(report.counts["flips in all, detected and healed"]).toBeGreaterThan(0);
});
