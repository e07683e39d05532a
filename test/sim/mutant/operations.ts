/** Planted bugs in the executor of operations that move replicas. */

import type { Mutant } from "./mutant.ts";

export const OPERATION_MUTANTS: readonly Mutant[] = [
  {
    name: "own-rate-restored",
    detectedBy: "operations",
    description: "the executor takes its own rate for the previous one, so a throttle remains",
    patches: [
      {
        file: "src/state/operations/throttles.ts",
        find: "owned?.value === current ? owned.previous : current",
        replace: "current",
      },
    ],
  },
  {
    name: "finished-move-unnoticed",
    detectedBy: "operations-end",
    description: "only the request of an operator makes the executor look at its moves",
    patches: [
      {
        file: "src/controller/active/operation-executor.ts",
        find: "phase.isInProgress && mayAdvance",
        replace: "false",
      },
    ],
  },
];
