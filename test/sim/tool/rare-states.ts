/** Plans for states that hundreds of seeds can miss. About every second one reaches its state. */

import type { ScheduledFault } from "../fault.ts";
import { drawPlan } from "../features.ts";
import type { Plan } from "../plan.ts";
import { withoutWorkLimits } from "../smaller-plans.ts";
import { NO_RATES } from "../world/network.ts";

/** A user has to get a mutation quota, and then exhaust it. */
function withLongAdministration(plan: Plan): Plan {
  return {
    ...plan,
    controllers: 1,
    olderBuilds: [],
    administrators: 3,
    clients: 1,
    faultyEvents: 30_000,
    properties: {},
    faults: [],
    rates: NO_RATES,
  };
}

/** The storage has to fail in an event that has already flushed rows. */
function withFailingFlushes(plan: Plan): Plan {
  const faults = Array.from({ length: 100 }, (_, i): ScheduledFault => {
    const accesses = 1 + ((7 * i) % 60);
    return { atMs: 1500 + 200 * i, kind: "disk-failure", target: "leader", accesses };
  });
  const writeBehind = { rows: 1, records: 1, bytes: 1000, tailBytes: 0 };
  return { ...withoutWorkLimits(plan), administrators: 0, writeBehind, faults };
}

/**
 * Only plans with both snapshots and damage have such rows, and a fault picks one of many tables.
 */
function withDamagedSnapshots(kind: "flip-bit" | "lose-rows", table: string) {
  const favour = (plan: Plan): Plan => {
    const damaged = drawPlan(plan.seed, ["snapshots", "damage"]);
    const faults = damaged.faults.map((fault) =>
      fault.kind === kind ? { ...fault, table } : fault,
    );
    return { ...damaged, faults };
  };
  return { [`damage: ${kind} in ${table}`]: favour };
}

/** By state, a change of a base plan that favours it. */
export const RARE_STATES: Readonly<Record<string, (plan: Plan) => Plan>> = {
  "createPartitions: THROTTLING_QUOTA_EXCEEDED": withLongAdministration,
  "createTopics: THROTTLING_QUOTA_EXCEEDED": withLongAdministration,
  "deleteTopics: THROTTLING_QUOTA_EXCEEDED": withLongAdministration,
  "write-behind: rollback of a flush": withFailingFlushes,
  ...withDamagedSnapshots("flip-bit", "raft_snapshot"),
  ...withDamagedSnapshots("lose-rows", "raft_snapshot"),
  ...withDamagedSnapshots("flip-bit", "raft_snapshot_batch"),
  ...withDamagedSnapshots("lose-rows", "raft_snapshot_batch"),
};
