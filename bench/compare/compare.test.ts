/** The comparison of two builds: the order of turns, the ratios, and the command line. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { type Pair, runRound, type Suite } from "./interleave.ts";
import { readCompareOptions } from "./options.ts";
import { ratiosOf, ratiosText } from "./ratios.ts";

const ROOT = join(import.meta.dirname, "../..");
const PATHS = { base: "B", ours: "O" };

/** Records all calls. The value of a turn is the square of the number of calls so far. */
function recordingSuite(
  calls: string[],
  better: Pair["better"],
): Suite<{ name: string; close(): Promise<void> }> {
  return {
    async start(name) {
      calls.push(`start ${name}`);
      return { name, close: async () => void calls.push(`close ${name}`) };
    },
    steps: [
      {
        case: "P2",
        better,
        turns: 3,
        measure: async ({ name }) => ({ metric: calls.push(name) ** 2 }),
      },
    ],
  };
}

test.each([
  [0, "start B, start O, B, O, O, B, B, O, close B, close O"],
  [1, "start O, start B, O, B, B, O, O, B, close O, close B"],
])("in round %i the builds alternate in beginning a turn", async (round, order) => {
  const calls: string[] = [];
  await runRound(recordingSuite(calls, "more"), PATHS, round);
  expect(calls.join(", ")).toBe(order);
});

test("a round has the mean of rates and the median of times", async () => {
  const [rates] = await runRound(recordingSuite([], "more"), PATHS, 0);
  const [times] = await runRound(recordingSuite([], "less"), PATHS, 0);
  expect(rates).toMatchObject({ base: (9 + 36 + 49) / 3, ours: (16 + 25 + 64) / 3 });
  expect(times).toMatchObject({ base: 36, ours: 25 });
});

test("the first quorum is closed when the second cannot start", async () => {
  const calls: string[] = [];
  const suite = recordingSuite(calls, "more");
  const start = (name: string) =>
    name === "O" ? Promise.reject(new Error("no port")) : suite.start(name);
  await expect(runRound({ ...suite, start }, PATHS, 0)).rejects.toThrow("no port");
  expect(calls).toEqual(["start B", "close B"]);
});

test("the table has the geometric means of the rounds, and marks values that are more than 15 % worse", () => {
  const pair = (id: string, better: Pair["better"], base: number, ours: number): Pair => {
    return { case: id, metric: "m", better, base, ours };
  };
  const ratios = ratiosOf([
    pair("P5", "more", 100, 100),
    pair("P1", "more", 100, 86),
    pair("P2", "more", 100, 84),
    pair("P3", "less", 100, 114),
    pair("P4", "less", 100, 116),
    pair("P5", "more", 400, 1600),
  ]);
  expect(ratiosText(ratios).split("\n").slice(2)).toEqual([
    "| P1 | m | 100 | 86 | 0.860 |  | yes |",
    "| P2 | m | 100 | 84 | 0.840 |  | **no** |",
    "| P3 | m | 100 | 114 | 0.877 |  | yes |",
    "| P4 | m | 100 | 116 | 0.862 |  | **no** |",
    "| P5 | m | 200 | 400 | 2.000 | 1.386 | yes |",
  ]);
});

test("a missing folder, a folder without a checkout and P10 are refused", () => {
  const empty = mkdtempSync(join(tmpdir(), "quorate-compare-"));
  onTestFinished(() => rmSync(empty, { recursive: true }));
  expect(() => readCompareOptions([])).toThrow("The folder of the base build is missing");
  expect(() => readCompareOptions([empty])).toThrow(`${empty} is not a checkout of Quorate`);
  expect(() => readCompareOptions([ROOT, "p2", "P10"])).toThrow(
    "Cannot compare P10. Allowed: P1 to P9",
  );
});
