/**
 * Computes and caches the replica move plans that clients ask to see. A plan can take seconds, so
 * each read does only part of the work, and the gateway repeats the read until the plan is done.
 * Other reads can run in between.
 *
 * To limit memory, we compute one plan at a time, with principals taking turns, and keep only the
 * last plan for paging. If that plan is large, we drop it before starting the next.
 */

import { Refusal } from "../../../../base/refusal.ts";
import { SeededMap } from "../../../../base/seeded-keys.ts";
import type { Steps } from "../../../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../../../base/work-budget.ts";
import { MEMORY } from "../../../../limits/limits.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import type { Goal, Plan } from "../../../../state/planning/plan.ts";
import { planMoves } from "../../../../state/planning/plan-moves.ts";

const EVENTS_PER_PART = 5;
/**
 * A computation or a waiting principal loses its turn if the gateway has not repeated the read for
 * this long.
 */
const ABANDONED_MS = 3000;
const RETENTION_MS = 30_000;
/**
 * The time that a client has to request the next page of a large plan, while another plan waits.
 */
const NEXT_PAGE_MS = 1000;
/** A plan counts as large if it takes more than this fraction of the memory for plans. */
const LARGE_FRACTION = 0.1;

export class PlanCache {
  readonly #budget: WorkBudget;
  readonly #shareBytes: number;
  #computation: { readonly key: string; readonly steps: Steps<Plan | Refusal> } | null = null;
  #last: { readonly key: string; readonly plan: Plan | Refusal } | null = null;
  /** When each waiting principal last asked, in the order in which they began to wait. */
  readonly #waiting = new SeededMap<string, number>();
  #continuedMs = 0;
  #readMs = 0;
  #lastPageMs = 0;

  constructor(budget: WorkBudget, shareBytes: number = MEMORY.planBytes) {
    this.#shareBytes = shareBytes;
    this.#budget = budget;
  }

  /** Returns the plan for a committed view, or else computes its next part. */
  *get(
    view: MetadataView,
    goal: Goal,
    { principal, nowMs }: { readonly principal: string; readonly nowMs: number },
  ): Steps<Plan | Refusal | "computing" | "waiting"> {
    const key = JSON.stringify([view.offset, goal]);
    this.#readMs = nowMs;
    if (this.#last?.key === key) {
      this.#lastPageMs = nowMs;
      return this.#last.plan;
    }
    if (this.#computation?.key !== key) {
      if (!this.#takeTurn(principal, nowMs)) return "waiting";
      this.#computation = { key, steps: planMoves(view, goal) };
    }
    this.#continuedMs = nowMs;
    const plan = yield* this.#computePart(this.#computation.steps);
    if (plan === null) return "computing";
    this.#computation = null;
    this.#last = { key, plan };
    this.#lastPageMs = nowMs;
    return plan;
  }

  /** Frees the memory of plans that are no longer read. To be called after each event. */
  settle(nowMs: number): void {
    if (nowMs - this.#readMs < RETENTION_MS) return;
    this.#computation = null;
    this.#last = null;
  }

  /** Drops the last plan if it is large. Returns false if a client is still reading it. */
  #makeRoom(nowMs: number): boolean {
    const plan = this.#last?.plan;
    if (plan === undefined || plan instanceof Refusal) return true;
    if (plan.memoryBytes <= LARGE_FRACTION * this.#shareBytes) return true;
    const releaseMs = Math.min(this.#lastPageMs + NEXT_PAGE_MS, this.#continuedMs + RETENTION_MS);
    if (nowMs < releaseMs) return false;
    this.#last = null;
    return true;
  }

  #takeTurn(principal: string, nowMs: number): boolean {
    this.#waiting.set(principal, nowMs);
    if (this.#computation !== null && nowMs - this.#continuedMs < ABANDONED_MS) return false;
    if (!this.#makeRoom(nowMs)) return false;
    for (const [first, readMs] of this.#waiting) {
      if (first !== principal && nowMs - readMs < ABANDONED_MS) return false;
      this.#waiting.delete(first);
      if (first === principal) break;
    }
    return true;
  }

  *#computePart(steps: Steps<Plan | Refusal>): Steps<Plan | Refusal | null> {
    const budget = this.#budget;
    for (let units = 0; units < EVENTS_PER_PART * budget.units;) {
      const { spent } = budget;
      const { done, value } = steps.next();
      if (done === true) return value;
      units += budget.spent - spent + WorkCost.STEP;
      yield;
    }
    return null;
  }
}
