/** Raises the fault `broker-ahead` while this leader withholds metadata from brokers. They stay unfenced, and so look healthy. */

import type { ObserverGuard } from "../../raft/progress/observer-guard.ts";
import type { Replica } from "../../raft/replica.ts";
import type { Faults } from "./faults.ts";

interface BrokerWatchParts {
  readonly guard: ObserverGuard;
  readonly replica: Pick<Replica, "isLeader">;
  readonly faults: Faults;
}

const MAX_NAMED_BROKERS = 20;

export class BrokerWatch {
  readonly #parts: BrokerWatchParts;

  constructor(parts: BrokerWatchParts) {
    this.#parts = parts;
  }

  /** To be called after each batch of events. A leader has periodic tasks, so this needs no deadline. */
  settle(nowMs: number): void {
    const { guard, replica, faults } = this.#parts;
    const brokers = replica.isLeader ? guard.brokersAhead(nowMs) : [];
    if (brokers.length === 0) {
      faults.clear("broker-ahead", nowMs);
      return;
    }
    const ids = brokers.slice(0, MAX_NAMED_BROKERS).map(({ brokerId }) => brokerId);
    const list = ids.sort((a, b) => a - b).join(", ");
    const rest = brokers.length > ids.length ? " and others" : "";
    faults.explain(
      "broker-ahead",
      `${ids.length === 1 ? "broker" : "brokers"} ${list}${rest}`,
      nowMs,
    );
  }
}
