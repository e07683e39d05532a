/**
 * Delays the responses to committed changes of clients until the brokers have fetched the change.
 * The client may send its next request to any broker, and expects that broker to know a topic that
 * has just been created.
 */

import type { Replica } from "../../raft/replica.ts";

interface DelayedResponse {
  /** End (exclusive) of the records of the change. */
  readonly endOffset: number;
  readonly deadlineMs: number;
  send(): void;
}

/** The longest delay. A broker fetches again sooner than this, unless its machine is overloaded. */
const MAX_DELAY_MS = 3;
/**
 * We do not wait for a broker that has not fetched for this long. An idle fetch takes half as long.
 */
const LIVE_BROKER_MS = 1000;

export class Propagation {
  readonly #replica: Pick<Replica, "lowestObserverOffset">;
  /** In the order of `endOffset` and of `deadlineMs`. */
  #delayed: DelayedResponse[] = [];

  constructor(replica: Pick<Replica, "lowestObserverOffset">) {
    this.#replica = replica;
  }

  /** Sends the response in this event or in a later one. `endOffset` is committed. */
  delay(endOffset: number, nowMs: number, send: () => void): void {
    this.#delayed.push({ endOffset, deadlineMs: nowMs + MAX_DELAY_MS, send });
  }

  /** Sends the responses whose change the brokers have fetched, and those that are due. */
  settle(nowMs: number): void {
    if (this.#delayed.length === 0) return;
    const fetchedOffset = this.#replica.lowestObserverOffset(nowMs - LIVE_BROKER_MS);
    const waiting = this.#delayed.findIndex(
      ({ endOffset, deadlineMs }) => endOffset > fetchedOffset && deadlineMs > nowMs,
    );
    const count = waiting === -1 ? this.#delayed.length : waiting;
    for (const { send } of this.#delayed.splice(0, count)) send();
  }

  /** Sends all responses at once, because no broker fetches from this controller any more. */
  sendAll(): void {
    for (const { send } of this.#delayed.splice(0)) send();
  }

  nextDeadlineMs(): number {
    return this.#delayed[0]?.deadlineMs ?? Number.POSITIVE_INFINITY;
  }
}
