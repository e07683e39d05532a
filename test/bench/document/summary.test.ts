/** The table without a network on the performance page. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { withSummary } from "./summary.ts";

const PAGE = readFileSync(
  new URL("../../../docs/reference/performance.md", import.meta.url),
  "utf8",
);

test("a run replaces only the rows that it compared, with its date and build", () => {
  const row = { case: "topics", ours: 3000, against: "apache", goal: "", met: null };
  const ratio = { min: 2, median: 3, max: 4 };
  const rows = [
    { ...row, metric: "32 clients, topics/s", theirs: 1000, ratio },
    { ...row, metric: "1 client, topics/s", theirs: null, ratio: null },
  ];
  const lines = withSummary(PAGE, rows, "2030-01-01, 1234567").split("\n");
  expect(lines.filter((line) => !PAGE.includes(line))).toEqual([
    "| Throughput, 32 clients | 3,000 topics/s | 1,000 topics/s | 3 | 2030-01-01, 1234567 |",
  ]);
});
