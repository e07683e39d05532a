/**
 * Lists the brokers that are awaited (docs/internals/fencing.md#how-a-broker-fails), and until
 * when. Elections look here through `awaitedReplica`. `BrokerSessions` ends a wait when its time is
 * up, or sooner if the broker sends a heartbeat, registers again or is unregistered.
 */

import { SeededMap } from "../../base/seeded-keys.ts";

export interface BrokerWait {
  readonly brokerId: number;
  readonly untilMs: number;
  /** A new active controller also waits if it cannot tell whether the broker was fenced early. */
  readonly isPrecaution?: boolean;
}

export class AwaitedBrokers {
  readonly #waits = new SeededMap<number, BrokerWait>();

  get isEmpty(): boolean {
    return this.#waits.size === 0;
  }

  add(wait: BrokerWait): void {
    this.#waits.set(wait.brokerId, wait);
  }

  has(brokerId: number): boolean {
    return this.#waits.has(brokerId);
  }

  /** Returns whether the broker was awaited. */
  delete(brokerId: number): boolean {
    return this.#waits.delete(brokerId);
  }

  /** Lets all waits last until this time, because the controller may have missed heartbeats. */
  renew(untilMs: number): void {
    for (const wait of [...this.#waits.values()]) this.add({ ...wait, untilMs });
  }

  /** The waits whose time is up. */
  expired(nowMs: number): BrokerWait[] {
    return [...this.#waits.values()].filter(({ untilMs }) => untilMs <= nowMs);
  }
}
