/**
 * `npm run bench -- document <run.json>...`: prints the tables of these runs. If they are complete,
 * it also writes them below their markers on the performance page, and updates the README.
 */

import { readFileSync } from "node:fs";
import type { Run } from "../json.ts";
import { resultsOf } from "./page.ts";
import { publish } from "./publish.ts";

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
  publish(results);
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
}
