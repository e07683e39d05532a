/**
 * Lets the requests with the same principal and idempotency key run one after the other. The
 * response of a change is stored only with its last records, and other requests can run before
 * that, for example while a change of the voters checks the other controllers. Without the lock, a
 * retry would find no stored response then, and be executed as well.
 */

import type { Scheduler } from "../../engine/scheduling/scheduler.ts";
import type { Task } from "../../engine/scheduling/task-queue.ts";
import type { Request } from "./request.ts";
import { WaitingLines } from "./waiting-lines.ts";

export class KeyLocks {
  /** One line per principal and key. The first task in a line holds the lock. */
  readonly #lines: WaitingLines;
  readonly #lockOf = new Map<Request, string>();

  constructor(scheduler: Pick<Scheduler, "enqueue">) {
    this.#lines = new WaitingLines(scheduler);
  }

  /**
   * Returns false if the request must wait. Its task then gets another turn when the earlier
   * requests have their responses.
   */
  acquire(request: Request, principal: string, task: Task): boolean {
    if (request.idempotencyKey === undefined || this.#lockOf.has(request)) return true;
    const lock = JSON.stringify([principal, request.idempotencyKey]);
    this.#lockOf.set(request, lock);
    return this.#lines.join(lock, task);
  }

  /** To be called when the response to a request is sent. */
  release(request: Request): void {
    const lock = this.#lockOf.get(request);
    if (lock === undefined) return;
    this.#lockOf.delete(request);
    this.#lines.advance(lock);
  }
}
