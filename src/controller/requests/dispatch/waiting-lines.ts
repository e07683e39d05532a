/**
 * Lets tasks with the same key take their turns one after the other, although the scheduler would
 * mix them.
 */

import { SeededMap } from "../../../base/seeded-keys.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";
import type { Task } from "../../engine/scheduling/task-queue.ts";

export class WaitingLines {
  readonly #scheduler: Pick<Scheduler, "enqueue">;
  /** In the order of their first turns. No line is empty. */
  readonly #lines = new SeededMap<string, Task[]>();

  constructor(scheduler: Pick<Scheduler, "enqueue">) {
    this.#scheduler = scheduler;
  }

  has(key: string): boolean {
    return this.#lines.has(key);
  }

  /**
   * Returns whether the task is the first of its line. Otherwise it gets another turn when it is.
   */
  join(key: string, task: Task): boolean {
    const line = this.#lines.get(key) ?? [];
    if (line[0] !== task) line.push(task);
    this.#lines.set(key, line);
    return line[0] === task;
  }

  /** Removes the first task of a line. */
  advance(key: string): void {
    const line = this.#lines.get(key) ?? [];
    line.shift();
    const [next] = line;
    if (next === undefined) this.#lines.delete(key);
    else this.#scheduler.enqueue(next);
  }
}
