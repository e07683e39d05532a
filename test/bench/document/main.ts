/**
 * `npm run bench -- document <run.json>...`: writes the results of the cases `applications` and
 * `network` into the performance page. The columns of `applications` may come from separate runs.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { withApplicationRun } from "../applications/results.ts";
import type { Run } from "../json.ts";
import { withNetworkRun } from "../network/results.ts";

const PAGE = new URL("../../../docs/reference/performance.md", import.meta.url);

const paths = process.argv.slice(2);
if (paths.length === 0) throw new Error("Usage: npm run bench -- document <run.json>...");
const samples: Run["samples"][number][] = [];
for (const path of paths) {
  const run = JSON.parse(readFileSync(path, "utf8")) as Run;
  const own = run.samples.filter((sample) => sample.case === "applications");
  samples.push(...own);
  const merged = own.length === 0 ? run : { ...run, samples };
  const page = withNetworkRun(withApplicationRun(readFileSync(PAGE, "utf8"), merged), run);
  writeFileSync(PAGE, page);
  for (const what of run.missing) console.log(`Not measured in ${path}: ${what}`);
}
