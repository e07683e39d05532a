/**
 * Rewrites a snapshot so that a restored cluster never reuses a number. After the backup was taken,
 * the lost quorum kept handing out numbers, and others have stored them. Leader epochs are in
 * partition logs and committed offsets, producer IDs are in messages, and metadata offsets are in
 * broker epochs, topic IDs and watch positions.
 *
 * We derive all the new numbers from one epoch, and that epoch from the clock, because nothing else
 * distinguishes two restores of the same backup. The new log starts beyond every broker's log, so
 * running brokers load the snapshot too. See docs/internals/storage.md#renumbering.
 */

import { gapRecord, OFFSETS_PER_EPOCH } from "../../../protocol/log-gap.ts";
import { decodeRecord, encodeRecord } from "../../../protocol/metadata-record.ts";
import {
  type Batch,
  type BatchRecord,
  encodeBatch,
  readRecords,
} from "../../../protocol/record-batch.ts";
import type { EpochEnd } from "../../../raft/storage/raft-log.ts";
import { epochByClock } from "./takeover.ts";

/** The snapshot that is restored. */
export interface SourceSnapshot {
  readonly id: EpochEnd;
  /** A time at which it was current, in ms since 1970. */
  readonly timestampMs: number;
  batches(): Iterable<Batch>;
}

/**
 * Small enough that even at the highest epoch, producer IDs stay below 2^53 and are exact in JSON.
 */
const PRODUCER_IDS_PER_EPOCH = 1_000_000n;
/**
 * How far to jump past the known epochs. We keep this small, because a later restore of an older
 * backup can rely on the clock only after the clock has passed the epoch that we choose now.
 */
const MARGIN = 100;

/**
 * Chooses the epoch at which the quorum and all partitions continue. `highestSeenEpoch` is the
 * highest epoch of any kind that was found outside the snapshot. The result also exceeds the epochs
 * that nobody has seen, provided that they grew by at most one a second since the previous restore.
 * The caller must refuse a result above `MAX_SOURCE_EPOCH`.
 */
export function renumberedEpoch(
  source: { readonly timestampMs: number; readonly highestEpoch: number },
  highestSeenEpoch: number,
  nowMs: number,
): number {
  const byClock = epochByClock(nowMs);
  // If the snapshot's epochs are ahead of the clock, add its age, so that a later restore still
  // gets a higher epoch.
  const age = Math.max(byClock - epochByClock(source.timestampMs), 0);
  return Math.max(byClock, source.highestEpoch + age + MARGIN, highestSeenEpoch + MARGIN);
}

/**
 * The highest epoch that the snapshot's epochs, offsets and producer IDs correspond to. Decodes
 * every record.
 */
export function highestEpochIn({ id, batches }: Pick<SourceSnapshot, "id" | "batches">): number {
  let highest = Math.max(id.epoch, Math.ceil(id.endOffset / OFFSETS_PER_EPOCH));
  for (const batch of batches()) {
    for (const { value } of batch.control ? [] : readRecords(batch)) {
      const { type, data } = decodeRecord(value);
      if (type === "partition") highest = Math.max(highest, data.leaderEpoch, data.partitionEpoch);
      if (type === "producerIds")
        highest = Math.max(highest, Number(data.nextProducerId / PRODUCER_IDS_PER_EPOCH));
    }
  }
  return highest;
}

/** The id of the renumbered snapshot. */
export function renumberedId(epoch: number): EpochEnd {
  return { endOffset: epoch * OFFSETS_PER_EPOCH, epoch };
}

/** The encoded batches of the renumbered snapshot. `epoch` is a result of `renumberedEpoch`. */
export function* renumberedBatches(source: SourceSnapshot, epoch: number): Generator<Uint8Array> {
  let baseOffset = 0;
  const batchOf = (records: readonly BatchRecord[], control: boolean): Uint8Array => {
    const { timestampMs } = source;
    const bytes = encodeBatch({ baseOffset, leaderEpoch: epoch, timestampMs, control, records });
    baseOffset += records.length;
    return bytes;
  };
  for (const batch of source.batches()) {
    const isFooter = batch.control && batch.baseOffset > 0;
    if (isFooter) yield batchOf(addedRecords(source.id, epoch), false);
    const records = batch.control
      ? readRecords(batch)
      : readRecords(batch).flatMap((record) => renumberedRecord(record, epoch) ?? []);
    if (records.length > 0) yield batchOf(records, batch.control);
  }
}

/** Null for the record that `addedRecords` replaces. */
function renumberedRecord(encoded: BatchRecord, epoch: number): BatchRecord | null {
  const record = decodeRecord(encoded.value);
  if (record.type === "producerIds") return null;
  if (record.type !== "partition") return encoded;
  const data = { ...record.data, leaderEpoch: epoch, partitionEpoch: epoch };
  return { key: null, value: encodeRecord({ ...record, data }) };
}

function addedRecords(sourceEnd: EpochEnd, epoch: number): BatchRecord[] {
  const nextProducerId = BigInt(epoch) * PRODUCER_IDS_PER_EPOCH;
  const producerIds = { brokerId: -1, brokerEpoch: -1n, nextProducerId };
  const gap = {
    sourceEndOffset: sourceEnd.endOffset,
    sourceEpoch: sourceEnd.epoch,
    endOffset: renumberedId(epoch).endOffset,
  };
  return [
    encodeRecord({ type: "producerIds", version: 0, data: producerIds }),
    encodeRecord(gapRecord(gap)),
  ].map((value) => ({ key: null, value }));
}
