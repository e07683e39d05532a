/** A build of Quorate with a small work budget, in which even small decisions are interrupted. */

import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { assert } from "../../src/base/assert.ts";
import { MAIN } from "./command.ts";

/** The Worker never sets this option, and no property does. */
const OPTION = /\w+\.workBudget\b/g;

/**
 * Copies the command that `prepare-command.ts` has built into `folder`, and gives each event of its
 * controllers `units` of work. Returns the script of the copy.
 */
export function commandWithWorkBudget(units: number, folder: string): string {
  assert(MAIN.endsWith("dist/main.js"), "the command must be built");
  const copy = join(folder, "small-budget");
  cpSync(dirname(dirname(MAIN)), copy, { recursive: true });
  const workerPath = join(copy, "dist/worker.js");
  const source = readFileSync(workerPath, "utf8");
  assert(source.match(OPTION)?.length === 1, "the Worker reads its work budget in one place");
  writeFileSync(workerPath, source.replace(OPTION, String(units)));
  return join(copy, "dist/main.js");
}
