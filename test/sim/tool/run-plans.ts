/** Runs many plans on a pool, and reads the plans that have found a bug before. */

import { globSync, readFileSync } from "node:fs";
import type { Run } from "../simulate.ts";
import type { Job } from "./job.ts";
import type { Pool } from "./pool.ts";

/**
 * Runs each plan once and passes the result to `onRun`. A number stands for the plan of that seed.
 */
export async function runPlans(
  pool: Pool,
  plans: Iterable<Job["plan"]>,
  onRun: (run: Run) => void,
): Promise<void> {
  const remaining = plans[Symbol.iterator]();
  const next = (): Job | null => {
    const { value, done } = remaining.next();
    return done ? null : { plan: value, mutant: null, keepLines: false };
  };
  await pool.runAll(next, onRun);
}

export function seedsUpTo(last: number): number[] {
  return Array.from({ length: last }, (_, i) => i + 1);
}

/** The plans in test/sim/regressions, each of which once broke an invariant. */
export function regressionPlans(): Job["plan"][] {
  const folder = new URL("../regressions/", import.meta.url);
  return globSync("*.json", { cwd: folder }).map((file) => {
    const { plan } = JSON.parse(readFileSync(new URL(file, folder), "utf8")) as Pick<Job, "plan">;
    return plan;
  });
}
