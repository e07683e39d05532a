/**
 * Keeps each event short by spreading long work over several events (docs/internals/events.md). The
 * scheduler spends an event's work budget first on applying appended records to the state, and then
 * on queued tasks. Usually a task finishes in the event that schedules it. If work is left over,
 * `nextDeadlineMs` asks for an immediate tick.
 */

import type { WorkBudget } from "../../../base/work-budget.ts";
import type { ApplyingLog } from "../metadata/applying-log.ts";
import { type Task, TaskQueue } from "./task-queue.ts";

interface SchedulerParts {
  readonly budget: WorkBudget;
  readonly log: Pick<ApplyingLog, "apply" | "isApplied" | "hasWork" | "appliedEndOffset">;
  readonly leadership: { readonly isActive: boolean; readonly isEnding: boolean };
}

export class Scheduler {
  readonly #parts: SchedulerParts;
  readonly #tasks: TaskQueue;
  /**
   * The time of the current event. A task that began earlier appends its records with this time.
   */
  nowMs: number;
  #isWorking = false;
  /** The end offset of the last change that was reported to `onAdmissionChange`. */
  #admissionEndOffset = 0;
  /** The callbacks of `afterAdmissionChange` that are waiting for that change to be applied. */
  readonly #unadmitted: ((nowMs: number) => void)[] = [];
  /** Tasks that join the queue at a later time. */
  readonly #delayed = new Map<Task, number>();

  constructor(parts: SchedulerParts, nowMs: number) {
    this.#parts = parts;
    this.#tasks = new TaskQueue(parts.budget);
    this.nowMs = nowMs;
  }

  beginBatch(nowMs: number): void {
    this.nowMs = nowMs;
  }

  /**
   * Runs a task now, or in a later event when the work budget is spent or other tasks are waiting.
   */
  schedule(task: Task): void {
    this.enqueue(task);
    this.work();
  }

  /** Adds a task that waits for the next call of `work`. */
  enqueue(task: Task): void {
    this.#tasks.add(task, this.nowMs);
  }

  /** Adds a task at the first deadline from `dueMs` on. */
  enqueueAt(dueMs: number, task: Task): void {
    this.#delayed.set(task, dueMs);
  }

  /** True when further work of clients has to wait for a later event. */
  get isExhausted(): boolean {
    return this.#parts.budget.isSpent || this.#tasks.isPaused;
  }

  /**
   * Counts the cost of receiving a request. The count is reset only at the next deadline, so
   * requests that arrive in separate events share one budget.
   */
  charge(units: number): void {
    this.#tasks.charge(units);
  }

  /**
   * True while the active controller has not applied its log. A controller that is not active needs
   * no current state.
   */
  get isStateBehind(): boolean {
    return this.#parts.leadership.isActive && !this.#parts.log.isApplied;
  }

  /**
   * Runs a short read now, or once the active controller has applied its log: it must authorize
   * requests by every token and ACL that was acknowledged before.
   */
  whenApplied(read: (nowMs: number) => void): void {
    const run = (nowMs: number): undefined => {
      read(nowMs);
    };
    if (this.isStateBehind) this.schedule({ lane: "read", run });
    else run(this.nowMs);
  }

  /**
   * Notes an "admission change": records before `endOffset` that change a broker, a feature, an
   * access token or an ACL on the cluster.
   */
  onAdmissionChange(endOffset: number): void {
    this.#admissionEndOffset = endOffset;
  }

  /**
   * True while an admission change is not applied yet. At any other time, even a state that lags
   * behind the log is current enough to authenticate a connection, authorize a broker and answer a
   * heartbeat.
   */
  get isAdmissionBehind(): boolean {
    return this.isStateBehind && this.#parts.log.appliedEndOffset < this.#admissionEndOffset;
  }

  /** Calls `admit` as soon as `isAdmissionBehind` is false, before any queued task. */
  afterAdmissionChange(admit: (nowMs: number) => void): void {
    this.#unadmitted.push(admit);
  }

  /** Applies records and runs tasks until the budget is spent. */
  work(): void {
    const { budget, log, leadership } = this.#parts;
    // An interrupted change must not continue after leadership was lost. It is aborted at the end
    // of the event.
    if (this.#isWorking || leadership.isEnding || this.#tasks.isPaused) return;
    this.#isWorking = true;
    do {
      const { spent } = budget;
      log.apply();
      this.#tasks.chargeIfExpensive(budget.spent - spent);
      while (this.#unadmitted.length > 0 && !this.isAdmissionBehind) {
        this.#unadmitted.shift()?.(this.nowMs);
      }
    } while (
      !budget.isSpent &&
      !this.#tasks.isPaused &&
      this.#tasks.runNext(this.nowMs, !this.isStateBehind)
    );
    this.#isWorking = false;
  }

  onDeadline(): void {
    // New requests in this batch may have used up the budget. Do not let them starve queued tasks.
    this.#parts.budget.reserveHalf();
    this.#tasks.onDeadline();
    for (const [task, dueMs] of this.#delayed) {
      if (dueMs > this.nowMs) continue;
      this.#delayed.delete(task);
      this.enqueue(task);
    }
    this.work();
  }

  /** 0 while work is left. */
  nextDeadlineMs(): number {
    const isEmpty = this.#tasks.isEmpty && this.#unadmitted.length === 0;
    if (!isEmpty || this.#parts.log.hasWork) return 0;
    return this.#delayed.size === 0
      ? Number.POSITIVE_INFINITY
      : Math.min(...this.#delayed.values());
  }

  /** See `TaskQueue.blockedSinceMs`. */
  get blockedSinceMs(): number | null {
    return this.#tasks.blockedSinceMs;
  }

  /** True when a change or read continues in a later event. */
  isInterrupted(kind: "change" | "read"): boolean {
    return this.#tasks.isInterrupted(kind);
  }

  /** Keeps queued changes from starting, or lets them start again. Reads continue. */
  holdChanges(isHeld: boolean): void {
    this.#tasks.holdsChanges = isHeld;
  }

  /** Ends the changes that have started, because this controller is no longer active. */
  abortChanges(): void {
    this.#tasks.abortChanges();
  }

  /**
   * Completes the queued reads regardless of the work budget, because their state is about to be
   * discarded.
   */
  finishReads(): void {
    while (this.#tasks.runNext(this.nowMs, false));
  }
}
