/** Planted bugs in the return of the leadership to a preferred voter. */

import type { Mutant } from "./mutant.ts";

const PREFERENCE = "src/controller/active/leadership-preference.ts";

export const PREFERENCE_MUTANTS: readonly Mutant[] = [
  {
    name: "leader-asks-once",
    description: "a leader never asks again if no better voter was ready at first",
    detectedBy: "preferred-voter-leads",
    patches: [
      { file: PREFERENCE, find: "Math.max(waitMs, CHECK_INTERVAL_MS)", replace: "Infinity" },
    ],
  },
  {
    name: "handovers-are-forgotten",
    description: "a voter that keeps failing gets the leadership as soon as a healthy one",
    detectedBy: "handovers-are-rare",
    patches: [{ file: PREFERENCE, find: "nowMs - atMs < MEMORY_MS", replace: "false" }],
  },
];
