/**
 * Makes tasks that share a key run one after the other, where the scheduler would interleave them.
 */

import { SeededMap } from "../../../base/seeded-keys.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";
import type { Task } from "../../engine/scheduling/task-queue.ts";

export class WaitingLines {
  readonly #scheduler: Pick<Scheduler, "enqueue">;
  /** The tasks for each key, in the order in which they joined. Empty lines are removed. */
  readonly #lines = new SeededMap<string, Task[]>();

  constructor(scheduler: Pick<Scheduler, "enqueue">) {
    this.#scheduler = scheduler;
  }

  has(key: string): boolean {
    return this.#lines.has(key);
  }

  /**
   * Returns true if the task is first in its line. If not, it is queued again when it gets there.
   */
  join(key: string, task: Task): boolean {
    const line = this.#lines.get(key) ?? [];
    if (line[0] !== task) line.push(task);
    this.#lines.set(key, line);
    return line[0] === task;
  }

  /** Removes the first task from a line, and queues the next. */
  advance(key: string): void {
    const line = this.#lines.get(key) ?? [];
    line.shift();
    const [next] = line;
    if (next === undefined) this.#lines.delete(key);
    else this.#scheduler.enqueue(next);
  }
}
