/** Planted bugs in the restore of a backup. */

import type { Mutant } from "./mutant.ts";

const RENUMBERING = "src/controller/migration/restore/renumbering.ts";

export const RESTORE_MUTANTS: readonly Mutant[] = [
  {
    name: "restore-keeps-leader-epochs",
    detectedBy: "leader-epochs",
    description: "partitions continue with the leader epochs of the backup",
    patches: [
      { file: RENUMBERING, find: "leaderEpoch: epoch, partitionEpoch", replace: "partitionEpoch" },
    ],
  },
  {
    name: "restore-repeats-producer-ids",
    detectedBy: "producer-ids",
    description: "each restore continues with the same producer id",
    patches: [{ file: RENUMBERING, find: "BigInt(epoch) * ", replace: "" }],
  },
  {
    name: "restore-completes-isrs",
    detectedBy: "messages-kept",
    description: "a restore puts all replicas into the ISR, and elects the last one",
    patches: [
      {
        file: RENUMBERING,
        find: "...record.data,",
        replace: "...record.data, isr: record.data.replicas, leader: record.data.replicas.at(-1),",
      },
    ],
  },
  {
    name: "log-gap-ignored",
    detectedBy: "newer-metadata-kept",
    description: "a broker with lost records is sent the restored snapshot",
    patches: [{ file: "src/protocol/log-gap.ts", find: "gap === undefined ?", replace: "true ?" }],
  },
];
