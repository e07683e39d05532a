/**
 * Raises the faults about brokers that stay unfenced, and so look healthy: those that get no
 * metadata, those that are held, and those with emptied replicas that must not lead.
 */

import { listedWithoutCount } from "../../base/name-list.ts";
import { SeededSet } from "../../base/seeded-keys.ts";
import type { ObserverGuard } from "../../raft/progress/observer-guard.ts";
import type { Replica } from "../../raft/replica.ts";
import type { FaultName } from "../call-data/faults.ts";
import type { Faults } from "../engine/reporting/faults.ts";

type Brokers = readonly { readonly brokerId: number }[];

interface BrokerFaultsParts {
  readonly guard: ObserverGuard;
  readonly replica: Pick<Replica, "isLeader">;
  readonly faults: Faults;
  readonly holdMs: number;
  /** The findings of the active controller. */
  readonly monitor: () =>
    | Readonly<Record<"heldBrokers" | "stuckBrokers" | "emptiedBrokers", Brokers>>
    | undefined;
}

const MAX_NAMED_BROKERS = 20;

export class BrokerFaults {
  readonly #parts: BrokerFaultsParts;
  readonly #holdNote: string;

  constructor(parts: BrokerFaultsParts) {
    this.#parts = parts;
    const { holdMs } = parts;
    const limit = holdMs % 60_000 === 0 ? `${holdMs / 60_000} min` : `${holdMs / 1000} s`;
    this.#holdNote = `; the hold lasts at most ${limit}`;
  }

  /** A leader has periodic tasks, so this needs no deadline. */
  endBatch(nowMs: number): void {
    const { guard, replica, monitor } = this.#parts;
    const { heldBrokers = [], stuckBrokers = [], emptiedBrokers = [] } = monitor() ?? {};
    const ahead = replica.isLeader ? guard.brokersAhead(nowMs) : [];
    this.#report("broker-ahead", ahead, nowMs);
    // A broker that is ahead is stuck too, but the remedy of a restart could lose its messages.
    this.#report("broker-stuck", without(stuckBrokers, ahead), nowMs);
    this.#report("brokers-silent", heldBrokers, nowMs, this.#holdNote);
    this.#report("replica-emptied", emptiedBrokers, nowMs);
  }

  #report(name: FaultName, brokers: Brokers, nowMs: number, note = ""): void {
    const { faults } = this.#parts;
    if (brokers.length === 0) {
      faults.clear(name, nowMs);
      return;
    }
    const ids = brokers.map(({ brokerId }) => brokerId).sort((a, b) => a - b);
    const list = listedWithoutCount(ids, MAX_NAMED_BROKERS);
    faults.explain(name, `${ids.length === 1 ? "broker" : "brokers"} ${list}${note}`, nowMs);
  }
}

function without(brokers: Brokers, excluded: Brokers): Brokers {
  if (excluded.length === 0) return brokers;
  const ids = new SeededSet(excluded.map(({ brokerId }) => brokerId));
  return brokers.filter(({ brokerId }) => !ids.has(brokerId));
}
