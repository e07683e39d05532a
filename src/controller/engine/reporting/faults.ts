/**
 * Tracks a controller's current faults (see `call-data/faults.ts`). Raising a fault logs an event
 * with the fault's name, and clearing it logs "fault-cleared".
 */

import type { Fault, FaultCounts, FaultName, FaultReport } from "../../call-data/faults.ts";
import type { EventLog } from "./event-log.ts";

export class Faults {
  readonly #events: EventLog;
  readonly #current = new Map<FaultName, Fault>();
  readonly #raised = new Set<FaultName>();
  readonly #totals: FaultCounts;

  /**
   * The host keeps `totals` across restarts, so the metrics also show a fault that was repaired
   * between two scrapes.
   */
  constructor(events: EventLog, totals: FaultCounts = {}) {
    this.#totals = totals;
    this.#events = events;
  }

  get current(): Fault[] {
    return [...this.#current.values()];
  }

  get report(): FaultReport {
    return { faults: this.current, faultCounts: { ...this.#totals } };
  }

  has(name: FaultName): boolean {
    return this.#current.has(name);
  }

  /** Whether the fault has begun since the start of the node, even if it has ended. */
  wasRaised(name: FaultName): boolean {
    return this.#raised.has(name);
  }

  /** Begins a fault, or updates the detail of a current one. */
  raise(name: FaultName, detail: string, nowMs: number): void {
    const known = this.#current.get(name);
    this.#current.set(name, { name, detail, sinceMs: known?.sinceMs ?? nowMs });
    if (known !== undefined) return;
    this.#raised.add(name);
    this.#totals[name] = (this.#totals[name] ?? 0) + 1;
    this.#events.add(name, { detail });
  }

  /** Like `raise`, but also logs a new detail of a current fault. */
  explain(name: FaultName, detail: string, nowMs: number): void {
    const known = this.#current.get(name);
    if (known !== undefined && known.detail !== detail) this.#events.add(name, { detail });
    this.raise(name, detail, nowMs);
  }

  /** Ends a fault. Does nothing if it is not current. */
  clear(name: FaultName, nowMs: number): void {
    const known = this.#current.get(name);
    if (known === undefined) return;
    this.#current.delete(name);
    this.#events.add("fault-cleared", { fault: name, durationMs: nowMs - known.sinceMs });
  }
}
