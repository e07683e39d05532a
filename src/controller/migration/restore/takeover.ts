/**
 * Builds the first batches with which new voters take over another quorum's log. The batches have a
 * higher epoch and name the new voters, so that running brokers follow them.
 */

import { present } from "../../../base/assert.ts";
import { encodeControlRecord } from "../../../protocol/control-record.ts";
import { encodeRecord, type NewRecord } from "../../../protocol/metadata-record.ts";
import { type Batch, encodeBatch, readBatch } from "../../../protocol/record-batch.ts";
import { voterSetRecords } from "../../../raft/leading.ts";
import { KRAFT_VERSION } from "../../../state/features/features.ts";
import type { FormatDocument } from "../../call-data/format-document.ts";
import type { RestoreOrigin } from "../../call-data/restore.ts";
import { votersOf } from "../../config/membership.ts";

/** The highest epoch that can be taken over. It leaves room for a hundred million elections. */
export const MAX_SOURCE_EPOCH = 2_000_000_000;
/** An import or an export skips at least this many epochs. */
export const EPOCH_MARGIN = 1000;
const CLOCK_START_MS = 1_767_225_600_000;
export const MS_PER_EPOCH = 1000;

/**
 * A broker that truncates its log ignores voter records at the offsets that it has truncated. We
 * therefore put this many records before the new voters, which is more than a broker's uncommitted
 * tail.
 */
const PADDING_RECORDS = 1000;
/** The padding, KRaftVersion and KRaftVoters. */
export const TAKEOVER_RECORDS = PADDING_RECORDS + 2;

/** One epoch for each second since the start of 2026. It reaches `MAX_SOURCE_EPOCH` in 2089. */
export function epochByClock(timeMs: number): number {
  return Math.max(Math.floor((timeMs - CLOCK_START_MS) / MS_PER_EPOCH), 0);
}

/**
 * See `FormatDocument.firstEpoch`. It follows the clock until 2083, because even a clock that is a
 * century ahead must leave epochs for later recoveries.
 */
export function newClusterEpoch(nowMs: number): number {
  return Math.min(epochByClock(nowMs), 0.9 * MAX_SOURCE_EPOCH);
}

/**
 * Chooses the first epoch for voters that continue a log without renumbering it. We also use the
 * clock, because the source shows no trace of an earlier attempt. A fixed margin would reuse that
 * attempt's epochs for different records.
 */
export function takeoverEpoch(highestEpoch: number, nowMs: number): number {
  return Math.max(highestEpoch + EPOCH_MARGIN, Math.min(epochByClock(nowMs), MAX_SOURCE_EPOCH));
}

/**
 * The batches that follow the snapshot: `records`, padded with NoOpRecords, and then the new
 * voters.
 */
export function takeoverBatches(
  { snapshotId, epoch, timestampMs }: Omit<RestoreOrigin, "restoreId">,
  controllers: FormatDocument["controllers"],
  records: readonly NewRecord[] = [],
): Batch[] {
  const length = Math.max(PADDING_RECORDS, records.length);
  const padding = Array.from({ length }, (_, index) => ({
    key: null,
    value: encodeRecord(records[index] ?? { type: "noOp", version: 0, data: {} }),
  }));
  const voters = votersOf(controllers);
  const voterSet = voterSetRecords(voters, { min: 0, max: KRAFT_VERSION }).map(encodeControlRecord);
  const { endOffset } = snapshotId;
  return [
    { baseOffset: endOffset, control: false, records: padding },
    { baseOffset: endOffset + length, control: true, records: voterSet },
  ].map((batch) => {
    const bytes = encodeBatch({ ...batch, leaderEpoch: epoch, timestampMs });
    return present(readBatch(bytes), "an encoded batch is complete");
  });
}
