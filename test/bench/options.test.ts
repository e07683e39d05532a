/** The command line options of the benchmark. */

import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { checkWritable } from "./json.ts";
import { readOptions } from "./options.ts";
import { FULL, isFullSize, SMOKE } from "./plan.ts";

const casesOf = (...names: string[]): string[] => readOptions(names).cases.map(({ id }) => id);

test("by default ten cases are measured with the full plan", () => {
  expect(casesOf()).toEqual([
    "failover",
    "topics",
    "restart",
    "memory",
    "fencing",
    "commit",
    "http-reads",
    "filling",
    "growth",
    "large-clusters",
  ]);
  expect(readOptions([]).plan).toEqual(FULL);
  expect(readOptions(["--smoke"]).plan).toEqual(SMOKE);
});

test("cases run once and in the order of the table, because later ones use the results of earlier ones", () => {
  expect(casesOf("growth", "restart", "fencing", "restart")).toEqual([
    "restart",
    "fencing",
    "growth",
  ]);
});

test("--clients and --against select what is measured", () => {
  const { plan, against } = readOptions(["--clients=1,32", "--against=apache"]);
  expect([plan.clients, against]).toEqual([[1, 32], ["apache"]]);
  expect(() => readOptions(["--against=x"])).toThrow(
    "--against takes apache, apache-without-linger, etcd, not x",
  );
});

test("an unknown case is refused", () => {
  expect(() => casesOf("speed")).toThrow("There is no case speed: there are failover, topics, ");
});

test.each(["0", "-1", "1.5", "many", ""])("%j rounds are refused", (rounds) => {
  const refused = `--rounds takes whole numbers above 0, not ${rounds}`;
  expect(() => readOptions([`--rounds=${rounds}`])).toThrow(refused);
});

test("sizes must ascend and be large enough for the brokers of the case fencing", () => {
  expect(readOptions(["--sizes", "1000,20000"]).plan.sizes).toEqual([1000, 20_000]);
  const allowed =
    "--sizes takes ascending numbers, the first at least 1000, the second at least 10000";
  for (const sizes of ["5", "20000,10000", "1000,2000", "1000,10000,10000"]) {
    expect(() => readOptions(["--sizes", sizes])).toThrow(`${allowed}, not ${sizes}`);
  }
  expect(() => readOptions(["--sizes", "1000,"])).toThrow("whole numbers above 0, not ");
});

test("the clusters of the case large-clusters can be smaller", () => {
  const { failures, stability } = readOptions(["--topics", "300,2000"]).plan;
  expect(failures.map(({ topics }) => topics)).toEqual([300, 2000]);
  expect(stability.topics).toBe(2000);
  expect(() => readOptions(["--topics", "few"])).toThrow("--topics takes whole numbers above 0");
});

test("--only leaves one part of the case large-clusters", () => {
  const partsOf = (part: string) => {
    const { stability, failures } = readOptions(["--only", part]).plan;
    return [stability.states.length, failures.length];
  };
  expect(["leader-changes", "comparison"].map(partsOf)).toEqual([
    [30, 0],
    [0, 3],
  ]);
  expect(() => partsOf("all")).toThrow("--only takes leader-changes or comparison, not all");
});

test("--states selects states of the case large-clusters by a part of their name", () => {
  const statesOf = (text: string) => readOptions(["--states", text]).plan.stability.states;
  expect(statesOf("100 dead")).toEqual(["half of 100 dead brokers return"]);
  expect(() => statesOf("flood")).toThrow("names, not flood:\n  one of three brokers stops\n");
});

test("an unwritable JSON path is reported before any measurement, and no file is left there", () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-json-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  expect(() => checkWritable(folder)).toThrow(`Cannot write the JSON to ${folder}: EISDIR`);
  checkWritable(join(folder, "new", "run.json"));
  expect(readdirSync(join(folder, "new"))).toEqual([]);
});

test("a smoke run and a run with fewer partitions do not count as full size", () => {
  const isFull = (...args: string[]): boolean => isFullSize(readOptions(args).plan);
  expect(isFull("most-partitions")).toBe(true);
  expect(isFull("most-partitions", "--partitions", "200000")).toBe(false);
  expect(isFull("--smoke", "--partitions", "2000000")).toBe(false);
});
