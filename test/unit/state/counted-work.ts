/**
 * Counts the work of a decision or read as the scheduler does: its steps, and the rows that it
 * reads.
 */

import type { Steps } from "../../../src/base/steps.ts";
import { WorkBudget, WorkCost } from "../../../src/base/work-budget.ts";
import type { MetadataView } from "../../../src/state/model/metadata-view.ts";
import { CountedStore } from "../../../src/state/table/counted-store.ts";
import { MetadataReader } from "../../../src/state/table/metadata-reader.ts";
import type { StateUnderTest } from "./records.ts";

interface CountedWork<T> {
  readonly result: T;
  readonly units: number;
  /** The units of the most expensive step. */
  readonly longestStep: number;
}

/** `run` gets a view with empty caches. */
export function countedWork<T>(
  state: StateUnderTest,
  run: (view: MetadataView) => Steps<T>,
): CountedWork<T> {
  const budget = new WorkBudget();
  const steps = run(new MetadataReader(new CountedStore(state.store, budget), state.endOffset - 1));
  for (let longestStep = 0; ;) {
    const { spent } = budget;
    budget.spend(WorkCost.STEP);
    const { done, value } = steps.next();
    longestStep = Math.max(longestStep, budget.spent - spent);
    if (done === true) return { result: value, units: budget.spent, longestStep };
  }
}
