/** The snapshots from which a simulated operator restores. */

import { concatBytes } from "../../../src/base/concat-bytes.ts";
import { withoutPauses } from "../../../src/base/steps.ts";
import { ApplyingLog } from "../../../src/controller/engine/metadata/applying-log.ts";
import type { SourceSnapshot } from "../../../src/controller/migration/restore/renumbering.ts";
import { type Batch, readBatches } from "../../../src/protocol/record-batch.ts";
import { snapshotBatches } from "../../../src/state/snapshots/snapshot-batches.ts";
import type { VersionedStore } from "../../../src/state/table/versioned-store.ts";
import { MemoryLog } from "../../support/memory-log.ts";
import { MemoryVersionedStore } from "../../support/memory-versioned-store.ts";

/** The state at the end of a log. */
export function snapshotOf(log: ApplyingLog, store: VersionedStore, nowMs: number): SourceSnapshot {
  const id = { endOffset: log.endOffset, epoch: log.lastEpoch };
  const epochAt = (offset: number) => log.epochAt(offset);
  const options = { ...id, lastTimestampMs: nowMs, nowMs, quorumRecords: [], epochAt };
  const parts = [...withoutPauses(snapshotBatches(store, options))];
  return { id, timestampMs: nowMs, batches: () => readBatches(concatBytes(parts)) };
}

/** The backup of a cluster that had committed these batches. */
export function backupOf(batches: readonly Batch[], nowMs: number): SourceSnapshot {
  const store = new MemoryVersionedStore();
  const log = new ApplyingLog(new MemoryLog(), store);
  for (const batch of batches) log.append(batch);
  return snapshotOf(log, store, nowMs);
}
