/** The reply that one attempt at a controller is waiting for, and the timers of that wait. */

import type { ApiReply } from "../../../src/controller/node/call-table.ts";
import type { Timers } from "../../bindings/timers.ts";

export class PendingReply {
  readonly #timers: Timers;
  readonly #result = Promise.withResolvers<ApiReply | null>();
  readonly #cancels: (() => void)[] = [];
  #isOver = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** The first reply, or null if the attempt was given up. */
  get reply(): Promise<ApiReply | null> {
    return this.#result.promise;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Calls `run` after `delayMs`, unless the wait is over by then. */
  after(delayMs: number, run: () => void): void {
    if (!this.#isOver) this.#cancels.push(this.#timers.after(delayMs, run));
  }

  end(reply: ApiReply | null): void {
    this.#isOver = true;
    for (const cancel of this.#cancels.splice(0)) cancel();
    this.#result.resolve(reply);
  }
}
