/**
 * Reports a failed run: the broken invariant, the command that reproduces it, and the end of the
 * timeline.
 */

import type { HttpPlan } from "../http/plan.ts";
import type { Plan } from "../plan.ts";
import type { Failure, Run } from "../simulate.ts";
import { runJob } from "./job.ts";
import { shrink } from "./shrink.ts";

const LINES = 60;

/** The broken invariant, and the command that reproduces it. */
export function summarizeFailure(
  { seed, isHttp, failure }: Run,
  mutant: string | null = null,
): string {
  if (failure === null) return `seed ${seed}: nothing broke`;
  const { invariant, fact, atEvent } = failure;
  return `seed ${seed}: ${invariant} at event ${atEvent}: ${fact}\n  npm run sim -- ${isHttp ? "--http " : ""}--seed ${seed}${mutant === null ? "" : ` --mutant ${mutant}`}`;
}

/** The failure with a shrunk plan that reproduces it, and the end of its timeline. */
export async function reportFailure(plan: Plan | HttpPlan, mutant: string | null): Promise<string> {
  const attempt = async (smaller: Plan | HttpPlan): Promise<Failure | null> =>
    (await runJob({ plan: smaller, mutant, keepLines: false })).failure;
  const smallest = await shrink(plan, attempt);
  const run = await runJob({ plan: smallest, mutant, keepLines: true });
  const { failure } = run;
  const size = `${plan.faults.length} planned faults shrunk to ${smallest.faults.length}`;
  return [
    `${failure?.invariant}: ${failure?.fact}`,
    `at event ${failure?.atEvent}, ${failure?.atMs.toFixed(1)} ms; ${size}`,
    ...run.timeline.slice(-LINES),
    "the shrunk plan, for --plan FILE:",
    JSON.stringify(smallest),
  ].join("\n");
}
