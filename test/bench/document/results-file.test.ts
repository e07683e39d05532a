import { expect, test } from "vitest";
import type { Row } from "../table.ts";
import { withResults } from "./results-file.ts";

const ROW: Row = {
  case: "P9",
  metric: "32 clients, topics/s",
  ours: 2426.4,
  against: "apache",
  theirs: 799,
  ratio: { min: 2.5, median: 3.036, max: 4 },
  goal: ">= 1 times",
  met: true,
};
const ALONE = { against: null, theirs: null, ratio: null, goal: "", met: null };

test("a run replaces the results of its cases and keeps the others", () => {
  const rows = [ROW, { ...ROW, ...ALONE, metric: "slope", ours: 0.5 }];
  const run = { rows, startedAt: "2026-12-28T10:00:00Z", build: "abc" };
  expect(withResults("header\nP1,kept\nP9,old\nP10,kept\n", run).split("\n").slice(1)).toEqual([
    "P1,kept",
    'P9,growth,"32 clients, topics/s",2426,apache,799,2.5,3.04,4,>= 1 times,yes,2026-12-28,abc',
    "P9,growth,slope,0.5,,,,,,,,2026-12-28,abc",
    "P10,kept",
    "",
  ]);
});
