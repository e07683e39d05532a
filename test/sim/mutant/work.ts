/** Planted bugs in tasks that take several events. */

import type { Mutant } from "./mutant.ts";

export const WORK_MUTANTS: readonly Mutant[] = [
  {
    name: "applies-everything-at-once",
    detectedBy: "bounded-work",
    // A controller misses all records until the faults end.
    favour: (plan) => ({
      ...plan,
      controllers: 3,
      skewMs: [0, 0, 0],
      olderBuilds: [],
      work: { accessMs: 0.01, budget: 50 },
      faults: [{ atMs: 1500, kind: "crash", target: 1, downMs: 150_000 }],
    }),
    description: "one event applies all records of the log, however many there are",
    patches: [
      {
        file: "src/controller/engine/metadata/applying-log.ts",
        find: "while (this.hasWork && !this.#budget.isSpent) {",
        replace: "while (this.hasWork) {",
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
      {
        file: "src/controller/requests/kafka/handlers/broker-handlers.ts",
        find: "sessions.renew(broker.brokerId, broker.epoch, scope.eventMs());",
        replace: "",
      },
    ],
  },
];
