/**
 * Numbers the read barriers of a replica (see `read-barrier.ts`). The ids continue from one epoch
 * to the next.
 */

import { assert } from "../../base/assert.ts";

export class ReadBarrierIds {
  #newest = 0;
  /** The newest barrier that voters were asked to confirm. */
  #requested = 0;
  #completed = 0;

  /** The newest barrier that a read waits for. */
  get newest(): number {
    return this.#newest;
  }

  /** The newest barrier that a majority has confirmed. */
  get completed(): number {
    return this.#completed;
  }

  get isPending(): boolean {
    return this.#completed < this.#newest;
  }

  /** Whether an incomplete barrier has requests in flight. */
  get isBeingConfirmed(): boolean {
    return this.#requested > this.#completed;
  }

  /**
   * Returns a barrier that no voter was asked to confirm yet. Reads share it until voters are
   * asked.
   */
  next(): number {
    if (this.#requested === this.#newest || !this.isPending) this.#newest += 1;
    return this.#newest;
  }

  /** Voters were asked to confirm the newest barrier. */
  onRequested(): void {
    this.#requested = this.#newest;
  }

  /** A majority has confirmed all barriers up to `id`. */
  onCompleted(id: number): void {
    assert(id > this.#completed, "Read barriers complete in order");
    assert(id <= this.#newest, "Cannot complete a read barrier that does not exist yet");
    this.#completed = id;
  }

  /** Called by a new leader, which will get no responses to requests from an earlier epoch. */
  abandonRequests(): void {
    this.#requested = this.#completed;
  }
}
