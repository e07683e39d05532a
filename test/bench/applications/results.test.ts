/** The first four tables of the performance page, and the list below them. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { SideName } from "../../harness/sample.ts";
import { FAULT_NAMES, type FaultName, faultMetric, withApplicationRun } from "./results.ts";

const PAGE = readFileSync(
  new URL("../../../docs/reference/performance.md", import.meta.url),
  "utf8",
);

type Outcomes = Partial<Record<FaultName, readonly [waitMs: number, wrongFencings: number]>>;

/** Faults without an outcome take 9 s with Apache, and 0.6 s with Quorate. */
function pageOf(sides: Partial<Record<SideName, Outcomes>>): string {
  const samples = Object.entries(sides).flatMap(([side, outcomes]) =>
    FAULT_NAMES.flatMap((fault) => {
      const [waitMs, fencings] = outcomes[fault] ?? [side === "apache" ? 9000 : 600, 0];
      const sample = { case: "applications", side: side as SideName, round: 0, unit: "" };
      return [
        { ...sample, metric: faultMetric(fault, "producer, ms"), value: waitMs },
        { ...sample, metric: faultMetric(fault, "consumer, ms"), value: waitMs + 100 },
        { ...sample, metric: faultMetric(fault, "offset commit, ms"), value: waitMs + 200 },
        { ...sample, metric: faultMetric(fault, "transaction, ms"), value: waitMs + 300 },
        { ...sample, metric: faultMetric(fault, "wrong fencings"), value: fencings },
      ];
    }),
  );
  const machine = { cpu: "a CPU", cores: 2, memoryGib: 8, kernel: "7.0", node: "v22" };
  return withApplicationRun(PAGE, { startedAt: "2030-01-01", build: "1234567", machine, samples });
}

test("a run of the case applications replaces only its tables and their list, and another run changes nothing", () => {
  const page = pageOf({ quorate: {}, apache: { crash: [9000, 1] } });
  expect(
    page.split("\n").filter((line) => line.startsWith("| A broker crashes (`kill -9`)")),
  ).toEqual([
    "| A broker crashes (`kill -9`) | 0.60 | – | 9.0 |",
    "| A broker crashes (`kill -9`) | 0.70 | – | 9.1 |",
    "| A broker crashes (`kill -9`) | 0.80 / 0.90 | – / – | 9.2 / 9.3 |",
    "| A broker crashes (`kill -9`) | 0 | – | 1 |",
  ]);
  const before = PAGE.split("\n\n");
  expect(page.split("\n\n").filter((block, index) => block !== before[index])).toHaveLength(5);
  expect(pageOf({})).toBe(PAGE);
});
