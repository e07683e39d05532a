/** Planted bugs in operations that take several events. */

import type { Mutant } from "./mutant.ts";

export const WORK_MUTANTS: readonly Mutant[] = [
  {
    name: "applies-everything-at-once",
    detectedBy: "bounded-work",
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
    name: "elections-lost-at-leader-change",
    description: "a new active controller does not continue the elections of the previous one",
    patches: [
      {
        file: "src/controller/quorum/broker-monitor.ts",
        find: "    this.#sessions.leaderless.restart(FIRST_PARTITION);\n",
        replace: "",
      },
    ],
  },
  {
    name: "budget-starves-heartbeats",
    description: "a heartbeat never gets its turn if other operations use the budget of its event",
    patches: [
      {
        file: "src/controller/quorum/operation-queue.ts",
        find: "    this.#waiting[operation.lane].push({ operation, steps: null });",
        replace:
          "    if (operation.lane === 'broker' && (this.#budget.isSpent || !this.isEmpty)) return;\n    this.#waiting[operation.lane].push({ operation, steps: null });",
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
