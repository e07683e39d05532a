/**
 * Encodes the state as a snapshot (KIP-630): the content of a `.checkpoint` file. Only one batch is
 * in memory at a time.
 */

import { isPause, PAUSE, type Pause } from "../../base/steps.ts";
import { encodeControlRecord } from "../../protocol/control-record.ts";
import { type BatchRecord, encodeBatch } from "../../protocol/record-batch.ts";
import type { VersionedStore } from "../table/versioned-store.ts";
import { type EpochAt, imageRecords } from "./image-records.ts";

export interface SnapshotOptions {
  /** The first offset that the snapshot does not contain; a batch boundary. */
  readonly endOffset: number;
  /** The epoch and the time of the batch before `endOffset`. */
  readonly epoch: number;
  readonly lastTimestampMs: number;
  /** The KRaftVersion and KRaftVoters records that are in force at `endOffset`. */
  readonly quorumRecords: readonly BatchRecord[];
  readonly epochAt: EpochAt;
  readonly nowMs: number;
}

/** The size limit for the records of a batch. A larger record gets a batch to itself. */
const BATCH_BYTES = 60_000;

/**
 * The encoded batches, from the header to the footer. Yields a pause after each step that
 * completes no batch.
 */
export function* snapshotBatches(
  store: VersionedStore,
  options: SnapshotOptions,
): Generator<Uint8Array | Pause, void> {
  const { endOffset, epoch, lastTimestampMs, quorumRecords, epochAt, nowMs } = options;
  let baseOffset = 0;
  const batchOf = (records: readonly BatchRecord[], control: boolean): Uint8Array => {
    const bytes = encodeBatch({
      baseOffset,
      leaderEpoch: epoch,
      timestampMs: nowMs,
      control,
      records,
    });
    baseOffset += records.length;
    return bytes;
  };
  const data = { lastContainedLogTimestamp: BigInt(lastTimestampMs) };
  yield batchOf([encodeControlRecord({ type: "snapshotHeader", data }), ...quorumRecords], true);
  const records: BatchRecord[] = [];
  let size = 0;
  for (const value of imageRecords(store, endOffset - 1, epochAt)) {
    yield PAUSE;
    if (isPause(value)) continue;
    if (size > 0 && size + value.length > BATCH_BYTES) {
      yield batchOf(records.splice(0), false);
      size = 0;
    }
    records.push({ key: null, value });
    size += value.length;
  }
  yield batchOf(records, false);
  yield batchOf([encodeControlRecord({ type: "snapshotFooter", data: {} })], true);
}
