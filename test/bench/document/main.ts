/**
 * `npm run bench -- document <run.json>...`: writes the cases of the runs into the performance
 * page. Other cases keep their values, dates and builds.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { withApplicationRun } from "../applications/results.ts";
import type { Run } from "../json.ts";
import { withNetworkRun } from "../network/results.ts";
import { withSummary } from "./summary.ts";

const PAGE = new URL("../../../docs/reference/performance.md", import.meta.url);

const paths = process.argv.slice(2);
if (paths.length === 0) throw new Error("Usage: npm run bench -- document <run.json>...");
for (const path of paths) {
  const run = JSON.parse(readFileSync(path, "utf8")) as Run;
  const page = withNetworkRun(withApplicationRun(readFileSync(PAGE, "utf8"), run), run);
  writeFileSync(PAGE, withSummary(page, run.rows, `${run.startedAt.slice(0, 10)}, ${run.build}`));
  for (const what of run.missing) console.log(`Not measured in ${path}: ${what}`);
}
