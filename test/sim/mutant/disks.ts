/** Planted bugs in the elections after the loss of a disk. */

import { withSwappedDisks } from "../disks/disk-plan.ts";
import type { Mutant } from "./mutant.ts";

const VETO = "src/state/partitions/emptied-veto.ts";

export const DISK_MUTANTS: readonly Mutant[] = [
  {
    name: "empty-partition-stays-offline",
    detectedBy: "partitions-have-leaders",
    favour: withSwappedDisks,
    description: "an emptied replica does not lead although there is no survivor",
    patches: [{ file: VETO, find: "if (survivors.length === 0) return NO_VETO;", replace: "" }],
  },
];
