/**
 * Computes a plan in parts, one for each read, so that other reads do not wait for seconds. To bound its memory, a controller computes
 * one requested plan at a time, and keeps only the last result for the following pages.
 */

import type { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../base/work-budget.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import type { Goal, Plan } from "../../state/planning/plan.ts";
import { planMoves } from "../../state/planning/plan-moves.ts";

const EVENTS_PER_PART = 5;
/** Another plan replaces a computation that its gateway has not continued for this long. */
const ABANDONED_MS = 3000;
const RETENTION_MS = 30_000;

export class PlanCache {
  readonly #budget: WorkBudget;
  #computation: { readonly key: string; readonly steps: Steps<Plan | Refusal> } | null = null;
  #last: { readonly key: string; readonly plan: Plan | Refusal } | null = null;
  #continuedMs = 0;
  #readMs = 0;

  constructor(budget: WorkBudget) {
    this.#budget = budget;
  }

  /** Returns the plan for a committed view, or else computes its next part. */
  *get(
    view: MetadataView,
    goal: Goal,
    nowMs: number,
  ): Steps<Plan | Refusal | "computing" | "waiting"> {
    const key = JSON.stringify([view.offset, goal]);
    this.#readMs = nowMs;
    if (this.#last?.key === key) return this.#last.plan;
    if (this.#computation?.key !== key) {
      if (this.#computation !== null && nowMs - this.#continuedMs < ABANDONED_MS) return "waiting";
      this.#computation = { key, steps: planMoves(view, goal) };
    }
    this.#continuedMs = nowMs;
    const plan = yield* this.#computePart(this.#computation.steps);
    if (plan === null) return "computing";
    this.#computation = null;
    this.#last = { key, plan };
    return plan;
  }

  /** Frees the memory of plans that are no longer read. To be called after each event. */
  settle(nowMs: number): void {
    if (nowMs - this.#readMs < RETENTION_MS) return;
    this.#computation = null;
    this.#last = null;
  }

  *#computePart(steps: Steps<Plan | Refusal>): Steps<Plan | Refusal | null> {
    const budget = this.#budget;
    for (let units = 0; units < EVENTS_PER_PART * budget.units; ) {
      const { spent } = budget;
      const { done, value } = steps.next();
      if (done === true) return value;
      units += budget.spent - spent + WorkCost.STEP;
      yield;
    }
    return null;
  }
}
