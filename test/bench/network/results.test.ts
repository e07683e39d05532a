/** The table with a network on the performance page, and the verdicts below it. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { SideName } from "../../harness/sample.ts";
import {
  FLUSH,
  IDLE_MINUTES,
  type Metric,
  type NetworkRun,
  networkMetric,
  ROUND_TRIPS_MS,
  verdictLines,
  withNetworkRun,
} from "./results.ts";

const PAGE = readFileSync(
  new URL("../../../docs/reference/performance.md", import.meta.url),
  "utf8",
);

type Values = Partial<Record<Metric, readonly [quorate: number, apache: number]>>;

const AHEAD: Values = {
  "round trip": [20, 20],
  latency: [24, 50],
  "1 clients": [40, 20],
  "32 clients": [900, 400],
  "384 clients": [2000, 1000],
  memory: [300, 600],
  direct: [500, 3000],
  "impatient broker": [2000, 4000],
  "default broker": [20_000, 30_000],
};

/** The same values at all round trips. */
function runOf(values: Values, quietMinutes = 0): NetworkRun {
  const id = quietMinutes > 0 ? "P12" : "P11";
  const sample = (metric: string, side: SideName, value: number) => ({
    case: id,
    metric,
    side,
    round: 0,
    value,
    unit: "",
  });
  const samples = Object.entries(values).flatMap(([kind, [ours, theirs]]) =>
    ROUND_TRIPS_MS.flatMap((roundTripMs) => {
      const metric = networkMetric(kind as Metric, roundTripMs);
      return [sample(metric, "quorate", ours), sample(metric, "apache", theirs)];
    }),
  );
  samples.push(sample(FLUSH, "floor", 0.5), sample(IDLE_MINUTES, "quorate", quietMinutes));
  const machine = { cpu: "a CPU", cores: 2, memoryGib: 8, kernel: "7.0", node: "v22" };
  return { startedAt: "2030-01-01T00:00:00Z", build: "1234567", machine, samples };
}

test("a run writes its table and its verdicts into the page", () => {
  const lines = withNetworkRun(PAGE, runOf(AHEAD)).split("\n");
  expect(lines).toHaveLength(PAGE.split("\n").length);
  expect(lines).toContain(`| Commit latency, 1 client, ms |${" **24** / 50 / – |".repeat(3)}`);
  expect(lines).toContain("- Ahead of Apache in every row: met.");
  expect(lines).toContain(
    "- A commit of one client takes at most 1.2 round trips plus one flush: met at 20 ms (24 ms, limit 24.5 ms), met at 80 ms (24 ms, limit 24.5 ms).",
  );
});

test("a row that is behind Apache or about equal misses the target, and so does a slow commit", () => {
  const worse: Values = { latency: [25, 50], memory: [700, 600], "default broker": [29, 30] };
  const [ahead, commit] = verdictLines(runOf({ ...AHEAD, ...worse }));
  expect(ahead).toBe(
    '- Ahead of Apache in every row: **not met**. "Memory of all processes of the leader after load (Apache\'s heap up to 1 GB), MB" is behind at 1, 20, 80 ms; ' +
      '"Failover time seen by a broker with default timeouts, ms" is equal within 5 % at 1, 20, 80 ms.',
  );
  expect(commit).toContain("**not met** at 20 ms (25 ms, limit 24.5 ms)");
});

test.each([
  [0, 10, "met, with 0, 0, 0"],
  [1, 10, "**not met**, with 1, 1, 1"],
  [0, 9, "**not met**, with 0, 0, 0"],
])("%i elections in %i quiet minutes change only their line", (elections, minutes, verdict) => {
  const page = withNetworkRun(PAGE, runOf({ elections: [elections, 0] }, minutes));
  expect(page.split("\n").filter((line) => !PAGE.includes(line))).toEqual([
    `- No election in ten quiet minutes: ${verdict} new epochs at 1, 20, 80 ms in ${minutes} min (2030-01-01, build 1234567).`,
  ]);
});
