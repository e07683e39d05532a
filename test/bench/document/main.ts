/**
 * `npm run bench -- document <run.json>...`: writes the cases of the runs into the performance page
 * and the benchmark results. Other cases keep their values, dates and builds.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { withApplicationRun } from "../applications/results.ts";
import type { Run } from "../json.ts";
import { withNetworkRun } from "../network/results.ts";
import { withResults } from "./results-file.ts";
import { withSummary } from "./summary.ts";

const paths = process.argv.slice(2);
if (paths.length === 0) throw new Error("Usage: npm run bench -- document <run.json>...");
for (const path of paths) {
  const run = JSON.parse(readFileSync(path, "utf8")) as Run;
  update("performance.md", (page) => withApplicationRun(page, run));
  update("performance.md", (page) => withNetworkRun(page, run));
  update("performance.md", (page) => withSummary(page, run.rows, `${dateOf(run)}, ${run.build}`));
  update("benchmark-results.csv", (csv) => withResults(csv, run));
  for (const what of run.missing) console.log(`Not measured in ${path}: ${what}`);
}

function update(name: string, change: (page: string) => string): void {
  const url = new URL(`../../../docs/reference/${name}`, import.meta.url);
  writeFileSync(url, change(readFileSync(url, "utf8")));
}

function dateOf({ startedAt }: Run): string {
  return startedAt.slice(0, 10);
}
