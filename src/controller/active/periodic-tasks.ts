/** Schedules the periodic tasks of the active controller. */

import type { TaskStep } from "../../state/model/decision.ts";

export type TaskName =
  | "register-controller"
  | "write-no-op"
  | "elect-preferred"
  | "elect-unclean"
  | "broker-maintenance"
  | "remove-former-replicas"
  | "expire-delegation-tokens"
  | "expire-access-tokens"
  | "expire-stored-responses";

export interface PeriodicTask {
  readonly name: TaskName;
  /**
   * Infinity for a task that runs only after `runBy`. The first interval begins at the election, so
   * a cluster that parks sooner never runs the task.
   */
  readonly intervalMs: number;
  /** True for a task that removes what has expired. It also runs before the cluster parks. */
  readonly isExpiry?: boolean;
  /**
   * Returns the records to write, or null. A step respects the work budget of the event; `again`
   * makes the next step follow as soon as possible. With `retryMs` the task cannot run yet, and
   * runs again at that time.
   */
  run(nowMs: number): TaskStep | { readonly retryMs: number } | null;
}

interface Scheduled {
  readonly task: PeriodicTask;
  /** True while the task waits for its turn. Its run then sets the next `dueMs`. */
  isQueued: boolean;
  dueMs: number;
}

type Run = (nowMs: number) => undefined;

export class PeriodicTasks {
  readonly #scheduled: readonly Scheduled[];

  /** Schedules each task one interval from now. */
  constructor(tasks: readonly PeriodicTask[], nowMs: number) {
    this.#scheduled = tasks.map((task) => ({
      task,
      isQueued: false,
      dueMs: nowMs + task.intervalMs,
    }));
  }

  nextDeadlineMs(): number {
    return Math.min(
      ...this.#scheduled.map(({ isQueued, dueMs }) =>
        isQueued ? Number.POSITIVE_INFINITY : dueMs,
      ),
    );
  }

  /** Makes the tasks that remove what has expired due now. */
  expireSoon(nowMs: number): void {
    for (const scheduled of this.#scheduled) {
      if (scheduled.task.isExpiry) scheduled.dueMs = nowMs;
    }
  }

  /** Makes a task due at `dueMs` at the latest, if it is configured. */
  runBy(name: TaskName, dueMs: number): void {
    const scheduled = this.#scheduled.find(({ task }) => task.name === name);
    if (scheduled !== undefined) scheduled.dueMs = Math.min(scheduled.dueMs, dueMs);
  }

  /**
   * Passes each task that is due to `queue`. One step of a task runs at a time, so that other tasks
   * run in between.
   */
  queueDue(nowMs: number, queue: (run: Run) => void, append: (step: TaskStep) => void): void {
    for (const scheduled of this.#scheduled) {
      if (scheduled.isQueued || nowMs < scheduled.dueMs) continue;
      scheduled.isQueued = true;
      queue((startedMs) => this.#run(scheduled, startedMs, append));
    }
  }

  #run(scheduled: Scheduled, nowMs: number, append: (step: TaskStep) => void): undefined {
    const { task } = scheduled;
    const step = task.run(nowMs);
    scheduled.isQueued = false;
    if (step !== null && "retryMs" in step) {
      scheduled.dueMs = step.retryMs;
      return;
    }
    scheduled.dueMs = step?.again === true ? nowMs : nowMs + task.intervalMs;
    if (step !== null) append(step);
  }
}
