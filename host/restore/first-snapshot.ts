// Writes the snapshot from which the new controllers start. Equal sources give equal bytes, so an
// interrupted upload can continue.

import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { once } from "../../src/base/once.ts";
import { withoutPauses } from "../../src/base/steps.ts";
import { keptRecord } from "../../src/controller/config/kept-properties.ts";
import { highestEpochIn } from "../../src/controller/migration/restore/renumbering.ts";
import type { MetadataRecord } from "../../src/protocol/metadata-record.ts";
import type { EpochEnd } from "../../src/raft/storage/raft-log.ts";
import { applyBatch } from "../../src/state/metadata-writer.ts";
import type { MetadataView } from "../../src/state/model/metadata-view.ts";
import { snapshotBatches } from "../../src/state/snapshots/snapshot-batches.ts";
import { showProgress } from "../output/progress.ts";
import type { ReplayedCopy } from "./replay.ts";
import { checkpointBatches, fileChunks, writeChunks } from "./sources/batch-file.ts";

/** A checkpoint file. */
export interface FirstSnapshot {
  readonly id: EpochEnd;
  readonly path: string;
  readonly sizeBytes: number;
  /** The time of the last batch of the source. */
  readonly timestampMs: number;
  /** The file's hash before any renumbering, in hexadecimal. It serves as the restore's ID. */
  readonly sha256: string;
  /**
   * `highestEpochIn` of the original file. It is cached, since the plan and the target both need
   * it.
   */
  highestEpoch(): number;
}

/**
 * How many producer IDs to skip. Brokers may have handed out IDs that the source does not know, and
 * two producers with the same ID would lose messages.
 */
const PRODUCER_ID_MARGIN = 1_000_000_000n;

/**
 * Writes the replayed state to `path`, with the `added` records and without the old controllers'
 * registrations. Running brokers do not load this snapshot unless it is renumbered, so `added` must
 * not change anything that brokers use.
 */
export function writeFirstSnapshot(
  replayed: ReplayedCopy,
  path: string,
  added: readonly MetadataRecord[],
): FirstSnapshot {
  const { store, view, id, timestampMs } = replayed;
  const records = [...unregistrations(view), ...added];
  // The target gets the kept properties from the plan, because its own take precedence.
  if (Object.keys(view.keptProperties().values).length > 0)
    records.push(keptRecord({ values: {}, removalMs: 0 }));
  applyBatch(store, { lastOffset: view.offset, records });
  writeChunks(path, encode(replayed));
  const hash = createHash("sha256");
  for (const { bytes } of fileChunks(path)) hash.update(bytes);
  const highestEpoch = once(() => highestEpochIn({ id, batches: () => checkpointBatches(path) }));
  return {
    id,
    timestampMs,
    highestEpoch,
    path,
    sizeBytes: statSync(path).size,
    sha256: hash.digest("hex"),
  };
}

function* encode({ store, id, timestampMs, quorumRecords, epochAt }: ReplayedCopy) {
  const options = {
    ...id,
    lastTimestampMs: timestampMs,
    nowMs: timestampMs,
    quorumRecords,
    epochAt,
  };
  let sizeBytes = 0;
  for (const bytes of withoutPauses(snapshotBatches(store, options))) {
    sizeBytes += bytes.length;
    showProgress("Bytes of the new snapshot", sizeBytes);
    yield { bytes };
  }
}

/**
 * Unregisters the old controllers, which would block upgrades to levels that they do not support.
 */
function unregistrations(view: MetadataView): MetadataRecord[] {
  return view.controllers().map(({ controllerId }) => ({
    type: "unregisterController",
    version: 0,
    data: { controllerId },
  }));
}

/** A record that skips `PRODUCER_ID_MARGIN` producer IDs, for a snapshot that is not renumbered. */
export function skippedProducerIds(view: MetadataView): MetadataRecord {
  const nextProducerId = view.nextProducerId() + PRODUCER_ID_MARGIN;
  return {
    type: "producerIds",
    version: 0,
    data: { brokerId: -1, brokerEpoch: -1n, nextProducerId },
  };
}
