/** The figures that the benchmark `regions` reports and publishes. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { resultsOf, withResults } from "../document/page.ts";
import { REGIONS_SECTION, REGIONS_TABLE, ratioLines, samplesOf } from "./results.ts";

const PAGE = readFileSync(
  new URL("../../../docs/reference/performance.md", import.meta.url),
  "utf8",
);
const withLeader = (leader: number) => ({
  leader,
  registrationMs: [40, 60, 200][leader]!,
  fetchMs: [50, 80, 170][leader]!,
});
const SAMPLES = REGIONS_TABLE.columns.flatMap(({ side }, column) =>
  samplesOf(side, (column < 2 ? [0, 0, 0] : [1, 2, 0]).map(withLeader)),
);
const RUN = {
  path: "regions.json",
  startedAt: "2030-01-01T10:00:00Z",
  build: "1234abcd",
  machine: { cpu: "a CPU", cores: 2, memoryGib: 8, kernel: "7.0", node: "v26" },
  apacheVersion: NEWEST_VERSION,
  isFullSize: true,
  samples: SAMPLES,
};

test("a run publishes the mean, worst and best case of all restarts, and changes no other table", () => {
  const results = resultsOf([RUN], REGIONS_SECTION);
  expect(results.objections).toEqual([]);
  const before = PAGE.split("\n");
  expect(
    withResults(PAGE, results)
      .split("\n")
      .filter((line) => !before.includes(line)),
  ).toEqual([
    "This table was measured on 2030-01-01 with build 1234abcd, on 2 cores (a CPU) with 8 GiB of memory, Linux 7.0 and Node v26.",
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
  expect(resultsOf([{ ...RUN, samples }], REGIONS_SECTION).objections).toEqual([
    'regions.json: regions has 0 of 1 rounds for "A broker registers, mean" in the column "etcd".',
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
