/**
 * Gives the active controller time to put things right in the background. Only time in which it
 * writes batches counts, so a leader that is paused or cut off does not use up its grace.
 */

import type { CommittedEntry } from "./observation.ts";

/** Far more than the task needs, because small work budgets and slow commits delay it. */
export const GRACE_MS = 3000;
/** Of a longer gap between two batches only this much counts. */
export const LONGEST_GAP_MS = 250;

interface Age {
  readonly sinceMs: number;
  readonly workedMs: number;
}

export class Grace {
  #ages = new Map<string, Age>();
  #last: Pick<CommittedEntry, "epoch" | "timestampMs"> = { epoch: -1, timestampMs: 0 };

  /**
   * `facts` say what is wrong after this batch, which was committed at the virtual time `atMs`.
   * Returns one that has lasted too long.
   */
  afterBatch(entry: CommittedEntry, atMs: number, facts: readonly string[]): string | undefined {
    const known = entry.epoch === this.#last.epoch ? this.#ages : new Map<string, Age>();
    const gapMs = Math.min(Math.max(entry.timestampMs - this.#last.timestampMs, 0), LONGEST_GAP_MS);
    this.#last = entry;
    this.#ages = new Map(
      facts.map((fact) => {
        const { sinceMs = atMs, workedMs = -gapMs } = known.get(fact) ?? {};
        return [fact, { sinceMs, workedMs: workedMs + gapMs }];
      }),
    );
    return this.#find(({ workedMs }) => workedMs > GRACE_MS);
  }

  /** Once the faults are over, idle time counts too. */
  whenQuiet(atMs: number): string | undefined {
    return this.#find(({ sinceMs }) => atMs - sinceMs > GRACE_MS);
  }

  #find(isOverdue: (age: Age) => boolean): string | undefined {
    return [...this.#ages].find(([, age]) => isOverdue(age))?.[0];
  }
}
