/** The first table of the performance page, and the verdicts below it. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { type SideName, WITH_BRIDGES } from "../../harness/sample.ts";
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
      const sample = { case: "P13", side: side as SideName, round: 0, unit: "" };
      return [
        { ...sample, metric: faultMetric(fault, "producer, ms"), value: waitMs },
        { ...sample, metric: faultMetric(fault, "consumer, ms"), value: waitMs + 100 },
        { ...sample, metric: faultMetric(fault, "wrong fencings"), value: fencings },
      ];
    }),
  );
  const machine = { cpu: "a CPU", cores: 2, memoryGib: 8, kernel: "7.0", node: "v22" };
  return withApplicationRun(PAGE, { startedAt: "2030-01-01", build: "1234567", machine, samples });
}

test("a run of P13 replaces only the first table and its list, and another run changes nothing", () => {
  const page = pageOf({ quorate: {}, apache: { crash: [9000, 1] } });
  expect(page.split("\n").filter((line) => line.startsWith("|"))[2]).toBe(
    "| A broker crashes (`kill -9`) | 0.60 / 0.70 (0) | – | 9.0 / 9.1 (1) | – |",
  );
  const before = PAGE.split("\n\n");
  expect(page.split("\n\n").filter((block, index) => block !== before[index])).toHaveLength(2);
  expect(pageOf({})).toBe(PAGE);
});

test("each target for a crash has its own verdict on each host", () => {
  const page = pageOf({
    quorate: { crash: [450, 0], controllerAndBroker: [2000, 0] },
    [WITH_BRIDGES]: { crash: [500, 0], controllerAndBroker: [1800, 0] },
    apache: {},
  });
  expect(page.split("\n").filter((line) => line.startsWith("- Targets"))).toEqual([
    "- Targets on machines: a twentieth of Apache's time after a broker's crash, met (Apache takes 20 times as long); a fifth if the active controller crashes too, **not met** (Apache takes 4.5 times as long).",
    "- Targets behind bridges: a twentieth of Apache's time after a broker's crash, **not met** (Apache takes 18 times as long); a fifth if the active controller crashes too, met (Apache takes 5 times as long).",
  ]);
});

test("a row is a gain only with a clearly shorter wait or fewer wrong fencings", () => {
  const page = pageOf({
    quorate: { longFreeze: [8000, 0], rollingRestart: [600, 1], controller: [20, 0] },
    apache: { controller: [90, 0], lostLinks: [600, 3] },
  });
  expect(page.split("\n")).toContain(
    `- No gain over Apache's defaults on machines: "A broker is frozen for 15 s", "Rolling restart of the brokers" (**worse**), "The active controller crashes".`,
  );
});
