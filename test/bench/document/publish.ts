/** Writes results into the performance page, and copies its main figures into the README. */

import { readFileSync, writeFileSync } from "node:fs";
import { withMeasuredResults } from "../../../tools/reference/measured-results.ts";
import { type Results, withResults } from "./page.ts";

const PAGE = new URL("../../../docs/reference/performance.md", import.meta.url);
const README = new URL("../../../README.md", import.meta.url);

export function publish(results: Results): void {
  const page = withResults(readFileSync(PAGE, "utf8"), results);
  const readme = withMeasuredResults(readFileSync(README, "utf8"), page);
  writeFileSync(PAGE, page);
  writeFileSync(README, readme);
}
