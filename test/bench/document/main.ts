/**
 * `npm run bench -- document <run.json>...`: prints the tables of these runs. If they are complete,
 * it also writes them below their markers on the performance page, and updates the README.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { withMeasuredResults } from "../../../tools/reference/measured-results.ts";
import type { Run } from "../json.ts";
import { resultsOf, withResults } from "./page.ts";

const PAGE = new URL("../../../docs/reference/performance.md", import.meta.url);
const README = new URL("../../../README.md", import.meta.url);

try {
  const paths = process.argv.slice(2);
  if (paths.length === 0) throw new Error("Usage: npm run bench -- document <run.json>...");
  const runs = paths.map((path) => ({ ...(JSON.parse(readFileSync(path, "utf8")) as Run), path }));
  const results = resultsOf(runs);
  console.log([...results.paragraphs.values()].join("\n\n"));
  for (const { path, missing } of runs)
    for (const what of missing) console.error(`Not measured in ${path}: ${what}`);
  if (results.objections.length > 0)
    throw new Error(`\nNothing was written:\n  ${results.objections.join("\n  ")}`);
  const page = withResults(readFileSync(PAGE, "utf8"), results);
  const readme = withMeasuredResults(readFileSync(README, "utf8"), page);
  writeFileSync(PAGE, page);
  writeFileSync(README, readme);
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
}
