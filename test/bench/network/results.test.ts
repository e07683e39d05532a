/** The tables with a network on the performance page. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { SideName } from "../../harness/sample.ts";
import {
  FLUSH,
  type Metric,
  type NetworkRun,
  networkMetric,
  ROUND_TRIPS_MS,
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
function runOf(values: Values): NetworkRun {
  const sample = (metric: string, side: SideName, value: number) => ({
    case: "network",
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
  samples.push(sample(FLUSH, "floor", 0.5));
  const machine = { cpu: "a CPU", cores: 2, memoryGib: 8, kernel: "7.0", node: "v22" };
  return { startedAt: "2030-01-01T00:00:00Z", build: "1234567", machine, samples };
}

test("a run writes its tables and their origin into the page", () => {
  const lines = withNetworkRun(PAGE, runOf(AHEAD)).split("\n");
  expect(lines).toHaveLength(PAGE.split("\n").length);
  expect(lines.filter((line) => line.startsWith("| Commit latency"))).toEqual(
    ROUND_TRIPS_MS.map(() => "| Commit latency, 1 client, ms | 24 | 50 | – |"),
  );
  expect(lines).toContain(
    "Measured on 2030-01-01 with build 1234567 on 2 cores (a CPU), 8 GiB, Linux 7.0, Node v22. A flush takes 0.5 ms.",
  );
});
