/** Planted bugs in the maintenance of brokers. */

import type { Mutant } from "./mutant.ts";

const file = "src/state/brokers/maintenance-progress.ts";

export const MAINTENANCE_MUTANTS: readonly Mutant[] = [
  {
    name: "drained-broker-leads",
    knownSeed: 11,
    detectedBy: "maintenance-ends",
    description: "a broker counts as drained although it keeps its leaderships",
    patches: [
      {
        file,
        find: "if (!leaderIds.includes(partition.leader)) return null;",
        replace: "return null;",
      },
    ],
  },
  {
    name: "maintenance-never-ends",
    detectedBy: "maintenance-ends",
    description: "a broker that has its leaderships back stays in maintenance",
    patches: [
      {
        file,
        find: "return this.#relieveOthers(view, pass);",
        replace: 'return "waiting";',
      },
    ],
  },
];
