/** The benchmark still runs: a short version of every case produces numbers for both sides. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Run } from "./json.ts";
import { readOptions } from "./options.ts";
import { bench, expectNumbers } from "./small-forms.ts";

test("a short run of the default benchmark cases writes a table and a JSON file", async ({
  signal,
}) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-smoke-"));
  const jsonPath = join(folder, "run.json");
  try {
    const stdout = await bench(`--smoke --json ${jsonPath}`, signal);
    const run = JSON.parse(readFileSync(jsonPath, "utf8")) as Run;
    const { cases } = readOptions([]);
    for (const { id } of cases) {
      const rows = run.rows.filter((row) => row.case === id);
      expect(rows.length, id).toBeGreaterThan(0);
      for (const { metric, ours } of rows) expect(Number.isFinite(ours), metric).toBe(true);
      expect(stdout).toContain(`| ${id} |`);
    }
    for (const { id, profiled } of cases) {
      if (profiled === undefined) continue;
      const parts = run.samples.filter(
        (one) => one.case === id && one.metric.startsWith("profile"),
      );
      const whole = parts.reduce((sum, { value }) => sum + value, 0);
      expect(whole, `the profile of ${profiled.what}`).toBeCloseTo(1, 6);
    }
    const compared = run.rows.filter(({ against }) => against === "apache");
    expect(new Set(compared.map((row) => row.case))).toEqual(
      new Set([
        "failover",
        "topics",
        "restart",
        "memory",
        "fencing",
        "commit",
        "filling",
        "growth",
        "large-clusters",
      ]),
    );
    for (const { metric, theirs } of compared) expect(theirs, metric).toBeGreaterThan(0);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

test.for([
  "applications --ours --smoke",
  "admin-client --smoke",
  "broker-calls --smoke",
  "most-partitions --smoke",
])("npm run bench -- %s has a number in each row", { timeout: 1_800_000 }, (args, { signal }) =>
  expectNumbers(args, signal),
);
