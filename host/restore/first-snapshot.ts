// Writes the snapshot from which the new controllers start. Equal sources give equal bytes, so an
// interrupted upload can continue.

import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { once } from "../../src/base/once.ts";
import { withoutPauses } from "../../src/base/steps.ts";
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
  /** Of the file before it is renumbered, in hexadecimal. It identifies the restore. */
  readonly sha256: string;
  /**
   * `highestEpochIn` of the same file. The plan and the target both need it, and only the first
   * call reads.
   */
  highestEpoch(): number;
}

/**
 * Brokers may have handed out producer ids that the source does not know. Two producers with one id
 * would lose messages.
 */
const PRODUCER_ID_MARGIN = 1_000_000_000n;

/**
 * Running brokers load this snapshot only if it is renumbered, so it and the `added` records may
 * change only what brokers do not use.
 */
export function writeFirstSnapshot(
  replayed: ReplayedCopy,
  path: string,
  added: readonly MetadataRecord[],
): FirstSnapshot {
  const { store, view, id, timestampMs } = replayed;
  applyBatch(store, { lastOffset: view.offset, records: [...unregistrations(view), ...added] });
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
 * The registration of a former controller would block upgrades to levels that it does not support.
 */
function unregistrations(view: MetadataView): MetadataRecord[] {
  return view.controllers().map(({ controllerId }) => ({
    type: "unregisterController",
    version: 0,
    data: { controllerId },
  }));
}

/** The record to add to a snapshot that is not renumbered. */
export function skippedProducerIds(view: MetadataView): MetadataRecord {
  const nextProducerId = view.nextProducerId() + PRODUCER_ID_MARGIN;
  return {
    type: "producerIds",
    version: 0,
    data: { brokerId: -1, brokerEpoch: -1n, nextProducerId },
  };
}
