/** Runs a plan in a process of its own. */

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Month, YearPlan } from "./year.ts";

const ROOT = join(import.meta.dirname, "../../..");

/** Only four of the snapshots fit, although there are two a day. A week's log is small. */
export const LARGE_SNAPSHOTS = {
  everyDays: 1,
  hours: 2,
  acls: 1000,
  properties: { "metadata.max.retention.bytes": "400000" },
} satisfies Partial<YearPlan>;

export async function runYear(plan: YearPlan): Promise<Month[]> {
  const args = [
    "--import",
    "./test/sim/tool/build.ts",
    "test/sim/year/main.ts",
    JSON.stringify(plan),
  ];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: ROOT });
  return stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}
