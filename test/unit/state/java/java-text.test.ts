/** Java's parsing and formatting, compared with the results of Java 17. */

import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { isJavaPattern } from "../../../../src/state/java/java-pattern.ts";
import {
  doubleText,
  listItems,
  parseDouble,
  parseInteger,
  splitAtCommas,
  splitJava,
  trimJava,
} from "../../../../src/state/java/java-text.ts";

it("trimJava removes control characters and blanks, but no whitespace beyond ASCII", () => {
  expect(trimJava(" \t\u0000a b\u001f ")).toBe("a b");
  expect(trimJava("\u00a0a\u3000")).toBe("\u00a0a\u3000");
  expect(trimJava(" \n ")).toBe("");
});

it.each<readonly [string, string[]]>([
  ["a,b", ["a", "b"]],
  ["a,,", ["a"]],
  [",a", ["", "a"]],
  [",,", []],
  ["", [""]],
])("splitJava of %j omits trailing empty pieces", (text, pieces) => {
  expect(splitJava(text, ",")).toEqual(pieces);
});

it.each<readonly [string, string[]]>([
  [" a , b\t,c ", ["a", "b", "c"]],
  ["a,", ["a", ""]],
  [" ", []],
])("listItems of %j equals Kafka's parsing of lists", (text, items) => {
  expect(listItems(text)).toEqual(items);
});

describe("long texts", () => {
  const LONG = 1_200_000;

  it("listItems takes linear time for blanks without a comma", () => {
    const text = `a${" ".repeat(LONG)}b , c`;
    expect(unlessItHangs(() => splitAtCommas(text))).toEqual([text.slice(0, -4), "c"]);
  });

  it.each([
    ["9".repeat(LONG), Number.POSITIVE_INFINITY],
    [`${"9".repeat(LONG)}x`, null],
    [`0x${"9".repeat(LONG)}`, null],
    [`0x${"9".repeat(LONG)}p`, null],
  ])("parsing a long number takes linear time: %#", (text, value) => {
    expect(unlessItHangs(() => parseDouble(text))).toBe(value);
  });

  it.each(["[", "(", "{1", "\\Qa", "\\1", "(?i"])(
    "isJavaPattern takes linear time for repetitions of %j",
    (piece) => {
      expect(unlessItHangs(() => isJavaPattern(`(a)${piece.repeat(LONG / piece.length)}`))).toBe(
        piece.startsWith("\\"),
      );
    },
  );

  /**
   * Backtracking over the text would take many minutes, and the timeout of a test cannot end
   * synchronous code.
   */
  function unlessItHangs<T>(read: () => T): T {
    return runInNewContext("read()", { read }, { timeout: 120_000 });
  }
});

describe("parseInteger", () => {
  it.each<readonly [string, bigint | null]>([
    ["+5", 5n],
    ["-0", 0n],
    ["007", 7n],
    ["2147483647", 2147483647n],
    ["-2147483648", -2147483648n],
    ["2147483648", null],
    ["+", null],
    ["", null],
    ["1_0", null],
    [" 1", null],
  ])("parseInteger reads %j as Java does", (text, value) => {
    expect(parseInteger(text, "INT")).toBe(value);
  });
});

describe("parseDouble and doubleText", () => {
  it.each<readonly [string, number | null, string]>([
    ["1", 1, "1.0"],
    [" .5f ", 0.5, "0.5"],
    ["1.", 1, "1.0"],
    ["-0", -0, "-0.0"],
    ["1e7", 1e7, "1.0E7"],
    ["9999999", 9999999, "9999999.0"],
    ["0.001", 0.001, "0.001"],
    ["1.5E-4d", 0.00015, "1.5E-4"],
    ["NaN", Number.NaN, "NaN"],
    ["-Infinity", Number.NEGATIVE_INFINITY, "-Infinity"],
    ["0x1.8p1", 3, "3.0"],
    ["-0x.8P-1", -0.25, "-0.25"],
    ["0x10", null, ""],
    ["1e", null, ""],
    ["", null, ""],
    ["nan", null, ""],
  ])("parseDouble and doubleText convert %j as Java does", (text, value, shown) => {
    const read = parseDouble(text);
    expect(read).toBe(value);
    if (read !== null) expect(doubleText(read)).toBe(shown);
  });
});
