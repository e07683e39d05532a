/** Planted bugs in the elections after the loss of a disk. */

import { withSwappedDisks } from "../disks/disk-plan.ts";
import type { Mutant } from "./mutant.ts";

const ELECTION = "src/state/partitions/leader-election.ts";
const HISTORY = "src/state/partitions/replica-history.ts";
const SURVIVORS = "src/state/model/survivors.ts";

export const DISK_MUTANTS: readonly Mutant[] = [
  {
    name: "emptied-replica-leads",
    detectedBy: "partition-changes",
    description: "a replica on a new disk is elected although another one has data",
    patches: [{ file: ELECTION, find: "if (best.length === 0) return", replace: "return" }],
  },
  {
    name: "stale-survivor-leads",
    detectedBy: "partition-changes",
    description: "any active survivor replaces an emptied replica",
    patches: [
      { file: ELECTION, find: "best.find(isAcceptable)", replace: "replicas.find(isAcceptable)" },
    ],
  },
  {
    name: "eligible-survivor-not-awaited",
    detectedBy: "partition-changes",
    description: "an emptied replica is elected while a survivor in the ISR or the ELR is away",
    patches: [
      {
        file: ELECTION,
        find: " || eligibleReplicas(election).some(isSurvivor)) return other;",
        replace: ") return other; if (eligibleReplicas(election).some(isSurvivor)) return elected;",
      },
    ],
  },
  {
    name: "returned-disk-stays-emptied",
    favour: withSwappedDisks,
    description: "a replica is no survivor although its broker has its former disk again",
    patches: [{ file: HISTORY, find: "to === dataDirectory || ", replace: "" }],
  },
  {
    name: "emptied-replica-stays-in-sync",
    detectedBy: "partition-changes",
    favour: withSwappedDisks,
    description: "a broker that registers a new disk without a restart stays in its ISRs",
    patches: [
      {
        file: "src/state/partitions/decide-assign-replicas-to-dirs.ts",
        find: "const removal = leavesIsr && {",
        replace: "const removal = false && {",
      },
    ],
  },
  {
    name: "survivor-never-leads",
    detectedBy: "partitions-have-leaders",
    description: "the partition stays offline although the best survivor is active",
    patches: [{ file: ELECTION, find: "best.find(isAcceptable)", replace: "undefined" }],
  },
  {
    name: "empty-partition-stays-offline",
    detectedBy: "partitions-have-leaders",
    description: "an emptied replica does not lead although there is no survivor",
    patches: [{ file: ELECTION, find: "if (best.length === 0) return elected;", replace: "" }],
  },
  {
    name: "unclean-election-by-order",
    detectedBy: "partition-changes",
    description: "an unclean election takes the first active replica",
    patches: [{ file: ELECTION, find: "ranked(ranking, replicas);", replace: "replicas;" }],
  },
  {
    name: "adding-replica-ranks-first",
    detectedBy: "partition-changes",
    description: "a replica that a reassignment is adding counts as the most complete one",
    patches: [{ file: SURVIVORS, find: "isNew ? -1 : 0", replace: "isNew ? 2 ** 31 : 0" }],
  },
  {
    name: "move-empties-replica",
    detectedBy: "partition-changes",
    description: "a move between two registered directories counts as the loss of a disk",
    patches: [{ file: HISTORY, find: "return isMove ? intact", replace: "return false ? intact" }],
  },
  {
    name: "unassigned-replica-emptied",
    detectedBy: "partition-changes",
    description: "the first report of a directory counts as the loss of a disk",
    patches: [
      { file: HISTORY, find: " || isReserved(dataDirectory)", replace: "" },
      { file: HISTORY, find: "!wasAway && (", replace: "!wasAway && !isReserved(from) && (" },
    ],
  },
  {
    name: "late-report-empties-replica",
    detectedBy: "partition-changes",
    description:
      "a replica that has caught up on its new disk is emptied by the report of that disk",
    patches: [{ file: HISTORY, find: "return isOnNewDisk ?", replace: "return false ?" }],
  },
  {
    name: "replica-stays-emptied",
    detectedBy: "partition-changes",
    description: "an emptied replica is no survivor although it has rejoined the ISR",
    patches: [
      {
        file: HISTORY,
        find: "if (!wasInSync) entry =",
        replace: "if (!wasInSync && !entry.isEmptied) entry =",
      },
    ],
  },
  {
    name: "reassignment-deletes-survivors",
    detectedBy: "partition-changes",
    description: "a reassignment to an emptied replica in the ISR completes at once",
    patches: [
      {
        file: "src/state/partitions/partition-change.ts",
        find: "!awaitsSurvivor(ranking)",
        replace: "true",
      },
    ],
  },
  {
    name: "data-loss-without-consent",
    detectedBy: "partition-changes",
    description: "an operator can choose an emptied replica without accepting the loss",
    patches: [
      {
        file: "src/state/partitions/decide-chosen-leader.ts",
        find: "return acceptsDataLoss ||",
        replace: "return true ||",
      },
    ],
  },
  {
    name: "snapshot-without-history",
    needsSnapshots: true,
    description: "a controller that loads a snapshot forgets which replicas are emptied",
    patches: [
      {
        file: "src/state/snapshots/image-records.ts",
        find: "if (history !== undefined) yield",
        replace: "if (false) yield",
      },
    ],
  },
];
