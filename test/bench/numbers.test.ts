/** How the benchmark computes rows and slopes from samples. */

import { expect, test } from "vitest";
import { median, Samples, type SideName } from "../harness/sample.ts";
import { fencingMetric } from "./case/fencing.ts";
import { slopesOf } from "./case/growth.ts";
import { restart, restartMetric } from "./case/restart.ts";
import { FULL } from "./plan.ts";
import { rowsOf } from "./table.ts";

test("the median of an even number of values is the mean of the two middle ones", () => {
  expect(median([])).toBeNaN();
  expect(median([3])).toBe(3);
  expect(median([9, 1, 2])).toBe(2);
  expect(median([9, 1, 2, 4])).toBe(3);
});

test("a ratio compares samples of the same round, and is above 1 when Quorate is better", () => {
  const samples = new Samples();
  const metric = restartMetric(1_000_000);
  const add = (side: SideName, round: number, value: number): void =>
    samples.add({ case: "restart", metric, side, round, value, unit: "ms" });
  add("quorate", 0, 10);
  add("apache", 0, 1000);
  add("quorate", 1, 20);
  add("apache", 1, 600);
  // There is no sample of Quorate in this round.
  add("apache", 2, 1);
  const [row] = rowsOf(restart, FULL, samples).filter((one) => one.metric === metric);
  expect(row).toMatchObject({ ours: 15, theirs: 600, met: true });
  expect(row?.ratio).toEqual({ min: 30, median: 65, max: 100 });
});

test("a slope is 0 for constant times and 1 for times proportional to the size", () => {
  const samples = new Samples();
  const add = (caseId: string, metric: string, value: number): void =>
    samples.add({ case: caseId, metric, side: "quorate", round: 0, value, unit: "" });
  for (const size of FULL.sizes) {
    add("restart", restartMetric(size), 200);
    add("restart", restartMetric(size), 200);
    add("fencing", fencingMetric("fence", 1000, size), size / 100);
    add("fencing", fencingMetric("unfence", 1000, size), 7);
  }
  // Same case and size, but not a time.
  add("restart", "1 M partitions, times our own time with 10 k", 1);
  add("fencing", fencingMetric("fence", 10_000, 1_000_000), 100_000);
  const slopes = slopesOf(samples, "quorate", FULL);
  expect(slopes.get("slope of restart")).toBeCloseTo(0, 9);
  expect(slopes.get("slope of fencing, total size")).toBeCloseTo(1, 9);
  expect(slopes.get("slope of fencing, the broker's own partitions")).toBeCloseTo(1, 9);
  expect(slopes.has("slope of topics")).toBe(false);
});
