/** A short run on real processes, with each fault of the workload at least once. */

import { expect, test } from "vitest";
import { runWorkload } from "../../process/faults/driver/run-workload.ts";
import { HTTP_FAULTS, httpWorkload } from "../../process/faults/workloads/http.ts";

const seed = 20261127;

test("HTTP clients and subscribers lose nothing in failovers, and no change is made twice", async () => {
  const subscribers = 20;
  const workload = httpWorkload({ clients: 16, subscribers, restMs: 150 });
  const report = await runWorkload(workload, { seed, minWrites: 100 });
  expect(report.violations, `the evidence is in ${report.evidence}`).toEqual([]);
  expect(new Set(report.faults)).toEqual(new Set(HTTP_FAULTS));
  expect(report.counts["feed events"]).toBeGreaterThan(report.acknowledgedWrites);
  expect(report.counts["feed streams"]).toBeGreaterThan(subscribers);
});
