/**
 * The operations of a controller on its metadata. Each runs in the event in which it arrives if the work budget allows, and
 * otherwise in a later one. Messages of Raft are handled outside of this queue, so they never wait for an operation.
 *
 * Changes run one at a time: while one is interrupted, no other can append records, so it sees the same state as in a single
 * event. Reads use committed metadata and run in between.
 */

import type { Steps } from "../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../base/work-budget.ts";

/**
 * - `broker`: heartbeats and registrations, which run before all other changes because sessions depend on them.
 * - `client`: other requests that change metadata.
 * - `background`: fencing, elections and periodic tasks. They take turns with the requests of clients.
 * - `read`: reads of committed metadata.
 */
type Lane = "broker" | "client" | "background" | "read";

export interface Operation {
  readonly lane: Lane;
  /** Other changes may run whenever this one is interrupted: it appends its records in parts, and each part is consistent. */
  readonly isDivisible?: boolean;
  /** Returns the remaining steps of a long operation. They are ended with `return` when the operation is aborted. */
  run(nowMs: number): Steps<void> | undefined;
}

interface Entry {
  readonly operation: Operation;
  /** Null until the operation has started. */
  readonly steps: Steps<void> | null;
}

type Kind = "change" | "read";

export class OperationQueue {
  readonly #budget: WorkBudget;
  readonly #waiting: Record<Lane, Entry[]> = { broker: [], client: [], background: [], read: [] };
  readonly #interrupted: Record<Kind, Entry | null> = { change: null, read: null };
  /** What runs next if both kinds are waiting. */
  #nextKind: Kind = "change";
  #isBackgroundNext = false;

  constructor(budget: WorkBudget) {
    this.#budget = budget;
  }

  /** True when no operation waits or is interrupted. */
  get isEmpty(): boolean {
    return !this.#has("change") && !this.#has("read");
  }

  /** True when a change or read has started and continues in a later event. */
  isInterrupted(kind: Kind): boolean {
    return this.#interrupted[kind] !== null;
  }

  add(operation: Operation): void {
    this.#waiting[operation.lane].push({ operation, steps: null });
  }

  /**
   * Runs the next operation until it ends or the budget is spent. Returns false when there is none. Without `allowChanges`
   * only reads are considered.
   */
  runNext(nowMs: number, allowChanges: boolean): boolean {
    const hasChange = allowChanges && this.#has("change");
    const hasRead = this.#has("read");
    if (!hasChange && !hasRead) return false;
    const kind = hasChange && (!hasRead || this.#nextKind === "change") ? "change" : "read";
    this.#nextKind = kind === "change" ? "read" : "change";
    const entry = this.#interrupted[kind] ?? this.#take(kind);
    this.#interrupted[kind] = null;
    if (entry !== undefined) this.#run(entry, kind, nowMs);
    return true;
  }

  /** Ends the changes that have started: this controller is no longer active. The others find that out when they run. */
  abortChanges(): void {
    const aborted = [this.#interrupted.change?.steps];
    this.#interrupted.change = null;
    for (const lane of ["broker", "client", "background"] as const) {
      const isStarted = ({ steps }: Entry): boolean => steps !== null;
      aborted.push(...this.#waiting[lane].map(({ steps }) => steps));
      this.#waiting[lane] = this.#waiting[lane].filter((entry) => !isStarted(entry));
    }
    for (const steps of aborted) steps?.return();
  }

  #has(kind: Kind): boolean {
    if (this.#interrupted[kind] !== null) return true;
    const { broker, client, background, read } = this.#waiting;
    if (kind === "read") return read.length > 0;
    return broker.length > 0 || client.length > 0 || background.length > 0;
  }

  #run({ operation, steps: started }: Entry, kind: Kind, nowMs: number): void {
    const steps = started ?? operation.run(nowMs);
    if (steps === undefined) return;
    do {
      this.#budget.spend(WorkCost.STEP);
      if (steps.next().done === true) return;
    } while (!this.#budget.isSpent);
    const entry = { operation, steps };
    if (operation.isDivisible === true) this.#waiting[operation.lane].push(entry);
    else this.#interrupted[kind] = entry;
  }

  #take(kind: Kind): Entry | undefined {
    const { broker, client, background, read } = this.#waiting;
    if (kind === "read") return read.shift();
    if (broker.length > 0) return broker.shift();
    const isBackground = client.length === 0 || (this.#isBackgroundNext && background.length > 0);
    this.#isBackgroundNext = !isBackground;
    return isBackground ? background.shift() : client.shift();
  }
}
