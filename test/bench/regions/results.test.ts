/** The figures that the benchmark `regions` reports and publishes. */

import { expect, test } from "vitest";
import { gapsOf, pageTableText } from "../page-table.ts";
import { REGIONS_TABLE, ratioLines, samplesOf } from "./results.ts";

const withLeader = (leader: number) => ({
  leader,
  registrationMs: [40, 60, 200][leader]!,
  fetchMs: [50, 80, 170][leader]!,
});
const SAMPLES = REGIONS_TABLE.columns.flatMap(({ side }, column) =>
  samplesOf(side, (column < 2 ? [0, 0, 0] : [1, 2, 0]).map(withLeader)),
);

test("the table has the mean, worst and best case of all restarts", () => {
  expect(gapsOf(REGIONS_TABLE, SAMPLES)).toEqual([]);
  expect(pageTableText(REGIONS_TABLE, SAMPLES).split("\n").slice(2)).toEqual([
    "| A broker registers, mean | 40 ms | 40 ms | 100 ms | 100 ms |",
    "| A broker registers, worst case | 40 ms | 40 ms | 200 ms | 200 ms |",
    "| A broker registers, best case | 40 ms | 40 ms | 40 ms | 40 ms |",
    "| A new topic reaches a waiting broker, mean | 50 ms | 50 ms | 100 ms | 100 ms |",
    "| A new topic reaches a waiting broker, worst case | 50 ms | 50 ms | 170 ms | 170 ms |",
    "| A new topic reaches a waiting broker, best case | 50 ms | 50 ms | 50 ms | 50 ms |",
    "| Restarts after which the nearest member leads | 3 | 3 | 1 | 1 |",
    "| Restarts in all | 3 | 3 | 3 | 3 |",
  ]);
});

test("a run without one of the systems is not published", () => {
  const samples = SAMPLES.filter(({ side }) => side !== "etcd");
  expect(gapsOf(REGIONS_TABLE, samples)).toEqual([
    'regions has 0 of 1 rounds for "A broker registers, mean" in the column "etcd".',
  ]);
});

test("Quorate is compared with Apache's mean, if Apache was measured", () => {
  expect(ratioLines(SAMPLES).map((line) => /[\d.]+(?= times)/.exec(line)?.[0])).toEqual([
    "2.50",
    "2.50",
    "2.00",
    "2.00",
  ]);
  expect(ratioLines(SAMPLES.filter(({ side }) => side === "quorate"))).toEqual([]);
});
