/**
 * Tells operators about broker problems that a broker's registration does not show. After each
 * batch of events, this raises or clears a fault for brokers that:
 * - are ahead of our log, or have stopped applying metadata;
 * - are held (docs/internals/fencing.md#how-a-broker-fails);
 * - have lost a disk, which keeps a partition offline;
 * - use the node ID of a voter.
 */

import { listedWithoutCount } from "../../base/name-list.ts";
import { SeededSet } from "../../base/seeded-keys.ts";
import type { ObserverGuard } from "../../raft/progress/observer-guard.ts";
import type { Replica } from "../../raft/replica.ts";
import type { FaultName } from "../call-data/faults.ts";
import type { Faults } from "../engine/reporting/faults.ts";

type Brokers = readonly { readonly brokerId: number }[];

type Findings = Readonly<
  Record<"heldBrokers" | "stuckBrokers" | "emptiedBrokers" | "conflictingBrokers", Brokers>
>;

interface BrokerFaultsParts {
  readonly guard: ObserverGuard;
  readonly replica: Pick<Replica, "isLeader">;
  readonly faults: Faults;
  readonly holdMs: number;
  /** What `BrokerMonitor` found in its last check. Undefined unless this controller is active. */
  readonly monitor: () => Findings | undefined;
}

const MAX_NAMED_BROKERS = 20;
/**
 * A broker with a conflicting ID exits at once, so keep the fault long enough for an operator to
 * see it.
 */
const CONFLICT_REPORT_MS = 5 * 60_000;

export class BrokerFaults {
  readonly #parts: BrokerFaultsParts;
  readonly #holdNote: string;
  /** When a broker last tried to join with the node ID of a voter, by that ID. */
  readonly #conflictsMs = new Map<number, number>();

  constructor(parts: BrokerFaultsParts) {
    this.#parts = parts;
    const { holdMs } = parts;
    const limit = holdMs % 60_000 === 0 ? `${holdMs / 60_000} min` : `${holdMs / 1000} s`;
    this.#holdNote = `; the hold lasts at most ${limit}`;
  }

  /** Reports a broker that cannot even register, because it has the node ID of this voter. */
  onIdConflict(voterId: number, nowMs: number): void {
    this.#conflictsMs.set(voterId, nowMs);
  }

  /**
   * Updates the faults. This needs no timer, because periodic tasks and fetches cause regular
   * events.
   */
  endBatch(nowMs: number): void {
    const { guard, replica, monitor } = this.#parts;
    const { heldBrokers = [], stuckBrokers = [], emptiedBrokers = [] } = monitor() ?? {};
    const ahead = replica.isLeader ? guard.brokersAhead(nowMs) : [];
    this.#report("broker-ahead", ahead, nowMs);
    // A broker that is ahead also looks stuck. Leave it out, because the remedy for a stuck broker
    // is a restart, which could lose this broker's messages.
    this.#report("broker-stuck", without(stuckBrokers, ahead), nowMs);
    this.#report("brokers-silent", heldBrokers, nowMs, this.#holdNote);
    this.#report("replica-emptied", emptiedBrokers, nowMs);
    this.#report("broker-id-conflict", this.#conflictingBrokers(nowMs), nowMs);
  }

  #conflictingBrokers(nowMs: number): Brokers {
    const registered = this.#parts.monitor()?.conflictingBrokers ?? [];
    if (this.#conflictsMs.size === 0) return registered;
    for (const [id, seenMs] of this.#conflictsMs)
      if (nowMs - seenMs > CONFLICT_REPORT_MS) this.#conflictsMs.delete(id);
    const turnedAway = Array.from(this.#conflictsMs.keys(), (brokerId) => ({ brokerId }));
    return [...registered, ...without(turnedAway, registered)];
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
