/** Planted bugs in operations that take several events. */

import { FIRST_BROKER_ID, type Plan } from "../plan.ts";
import type { Mutant } from "./mutant.ts";

/** Every operation is interrupted after each step. */
function withSmallestBudget(plan: Plan): Plan {
  return { ...plan, work: { accessMs: 0.05, budget: 1 } };
}

export const WORK_MUTANTS: readonly Mutant[] = [
  {
    name: "applies-everything-at-once",
    detectedBy: "bounded-work",
    // A controller misses all records until the faults end.
    favour: (plan) => ({
      ...plan,
      work: { accessMs: 0.01, budget: 50 },
      faults: [{ atMs: 1500, kind: "crash", target: 1, downMs: 150_000 }],
    }),
    description: "one event applies all records of the log, however many there are",
    patches: [
      {
        file: "src/controller/quorum/applying-log.ts",
        find: "while (!this.isApplied && !this.#budget.isSpent) this.#step();",
        replace: "while (!this.isApplied) this.#step();",
      },
    ],
  },
  {
    name: "removal-without-cursor",
    description:
      "the removal of a broker begins at its first partition in each step, and never ends",
    patches: [
      {
        file: "src/state/brokers/decide-broker-departure.ts",
        find: "departure.next = next;",
        replace: "departure.next = next === null ? null : REMOVAL_START;",
      },
    ],
  },
  {
    name: "cursor-lost-at-leader-change",
    description:
      "a new active controller takes the unfinished removal of a stopping broker for a complete one",
    favour: (plan) => ({
      ...withSmallestBudget(plan),
      rates: { ...plan.rates, crashAfterTransaction: 10 },
      faults: Array.from({ length: 60 }, (_, i) => {
        return {
          atMs: 2000 + 500 * i,
          kind: "broker-shutdown",
          broker: FIRST_BROKER_ID + (i % plan.brokers),
          downMs: 50,
        };
      }),
    }),
    patches: [
      {
        file: "src/state/brokers/decide-broker-heartbeat.ts",
        find: '  const { records } = beginDeparture(view, broker, context, { purpose: "shut-down", removal });',
        replace:
          '  const { records } = broker.inControlledShutdown ? { records: [] } : beginDeparture(view, broker, context, { purpose: "shut-down", removal });',
      },
    ],
  },
  {
    name: "budget-starves-heartbeats",
    detectedBy: "heartbeats-keep-sessions",
    description:
      "after an event has spent its budget with a heartbeat waiting, heartbeats get no turn any more",
    favour: withSmallestBudget,
    patches: [
      {
        file: "src/controller/quorum/operation-queue.ts",
        find: "    this.#waiting[operation.lane].add(operation.owner",
        replace:
          "    if (operation.lane === 'broker' && (this.isStarved ||= this.#budget.isSpent)) return;\n    this.#waiting[operation.lane].add(operation.owner",
      },
    ],
  },
  {
    name: "heartbeat-does-not-renew-session",
    detectedBy: "heartbeats-keep-sessions",
    description: "sessions expire although the heartbeats of the brokers arrive",
    patches: [
      {
        file: "src/state/brokers/broker-sessions.ts",
        find: "    // A heartbeat that arrived before this controller became active does not shorten the session.\n    session.lastContactMs = Math.max(session.lastContactMs, nowMs);\n",
        replace: "",
      },
    ],
  },
];
