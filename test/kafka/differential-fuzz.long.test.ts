/**
 * Sends the same random requests to an Apache controller and to Quorate. Responses and records must
 * agree, except for the differences in test/kafka/differential/explained.ts. QUORATE_SEED sets the
 * seed, QUORATE_REQUESTS the number of requests.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { coverageGaps } from "./differential/coverage.ts";
import { EXPLAINED } from "./differential/explained.ts";
import { reportText } from "./differential/report.ts";
import { type RunReport, runDifferential } from "./differential/run.ts";
import type { Level } from "./differential/start.ts";

const SEED = Number(process.env.QUORATE_SEED ?? 1);
const REQUESTS = Number(process.env.QUORATE_REQUESTS ?? 5000);

/** The default release of new clusters, and the newest one. */
const LEVELS: readonly Level[] = [
  { release: "4.0", features: {} },
  { release: NEWEST_VERSION, features: {} },
];

const reports: RunReport[] = [];

test.each(LEVELS)(
  "Apache and Quorate make the same decisions at the level of $release",
  async (level) => {
    const requests = Math.ceil(REQUESTS / LEVELS.length);
    const report = await runDifferential({
      seed: SEED,
      requests,
      level,
      only: null,
      keepGoing: false,
    });
    reports.push(report);
    process.stdout.write(`${reportText(report)}\n`);
    expect(report.found.length, reportText(report)).toBe(0);
    expect(report.unserved).toEqual([]);
  },
);

test("every explained difference is documented", () => {
  const docs = readFileSync(
    join(import.meta.dirname, "../../docs/reference/kafka-differences.md"),
    "utf8",
  );
  const untold = EXPLAINED.filter(({ row }) => !docs.includes(`| ${row}`));
  expect(untold.map(({ row }) => row)).toEqual([]);
});

test("every API and error code was reached or is listed as unreachable", () => {
  expect(reports).toHaveLength(LEVELS.length);
  expect(coverageGaps(reports)).toEqual([]);
});
