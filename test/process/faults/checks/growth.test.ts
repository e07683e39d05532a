import { expect, test } from "vitest";
import { growthViolations } from "./growth.ts";

test("growth in the first third and single peaks are no violation", () => {
  expect(growthViolations("Memory", [10, 50, 90, 100, 100, 100, 105, 900, 105])).toEqual([]);
});

test("steady growth is a violation", () => {
  expect(growthViolations("Memory", [100, 110, 120, 130, 140, 150, 160, 170, 180])).toEqual([
    "Memory does not level off: 140 in the middle third, 170 in the last",
  ]);
});

test("a run without samples is a violation", () => {
  expect(growthViolations("Memory", [])).toHaveLength(1);
});
