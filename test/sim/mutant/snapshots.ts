/** Planted bugs in snapshots, cleaning, installation and rebuilds. */

import type { Plan } from "../plan.ts";
import type { Mutant } from "./mutant.ts";

const CLEANER = "src/controller/storage/cleaner.ts";
const IMAGE = "src/state/snapshots/image-records.ts";
const LOG = "src/controller/engine/metadata/applying-log.ts";

/**
 * The log is cleaned at once, and one controller is down for longer and then crashes again while it
 * catches up.
 */
function withLaggingVoter(plan: Plan): Plan {
  const snapshots = {
    "metadata.log.max.record.bytes.between.snapshots": "1000",
    "metadata.max.retention.bytes": "0",
    "quorate.cleaning.interval.ms": "10",
    "quorate.history.records": "0",
  };
  const crash = (atMs: number, downMs: number) =>
    ({ atMs, kind: "crash", target: 1, downMs }) as const;
  const faults = [crash(1500, 1000), ...[2540, 2600, 2700, 2850].map((atMs) => crash(atMs, 5))];
  const speeds = { delayMs: 2, spreadMs: 2, tailPerMille: 0, tailMs: 0, syncMs: 0, busyMs: 3 };
  return { ...plan, snapshots, faults, speeds, work: { accessMs: 0.05, budget: 8 } };
}

function mutant(
  name: string,
  description: string,
  [file, find, replace]: readonly [string, string, string],
  more: Partial<Mutant> = {},
): Mutant {
  return { name, description, patches: [{ file, find, replace }], ...more };
}

const LAGGING = { favour: withLaggingVoter };

export const SNAPSHOT_MUTANTS: readonly Mutant[] = [
  mutant(
    "snapshot-without-producer-ids",
    "a part of the image is missing (KAFKA-13357)",
    [IMAGE, "nextProducerId > 0n", "nextProducerId < 0n"],
    { detectedBy: "snapshots" },
  ),
  mutant(
    "cleaning-past-snapshot",
    "the cleaner deletes the snapshot at the start of the log",
    [CLEANER, "deleteBefore(next.endOffset,", "deleteBefore(next.endOffset + 1,"],
    LAGGING,
  ),
  mutant(
    "pruning-under-snapshot",
    "versions are pruned while a snapshot reads them",
    [CLEANER, "this.#generator.pinnedOffset,", ""],
    LAGGING,
  ),
  mutant(
    "interrupted-load-counts",
    "a state whose snapshot was not loaded completely is used after a restart",
    [
      LOG,
      "log.startOffset) this.#beginLoad();",
      "log.startOffset) this.#appliedEndOffset = log.startOffset;",
    ],
    LAGGING,
  ),
  mutant(
    "fetch-below-log-start",
    "a fetch before the start of the log is not referred to a snapshot",
    ["src/raft/on-fetch.ts", "fetchOffset > startOffset &&", "fetchOffset > 0 &&"],
    LAGGING,
  ),
];
