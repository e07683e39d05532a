/** Splits the records of a decision into record batches. */

import type { Steps } from "../../base/steps.ts";
import { encodeRecord, type NewRecord } from "../../protocol/metadata-record.ts";
import type { BatchRecord } from "../../protocol/record-batch.ts";

/** Kafka's own limit. */
export const MAX_RECORDS_PER_BATCH = 10_000;
/** A batch is stored in one row, and a row of the storage has at most 2 MB. */
const MAX_ATOMIC_BYTES = 1_800_000;
const MAX_BATCH_BYTES = 1_000_000;
/** The maximum size of a record without its value. */
const RECORD_OVERHEAD_BYTES = 24;
/** Records that stay with the previous one: those of an idempotency key, and the cause. */
const ATTACHED_RECORDS: ReadonlySet<NewRecord["type"]> = new Set([
  "rememberedAnswer",
  "forgetAnswers",
  "noOp",
]);

/**
 * The batches of a decision in order. Null when a record is too large for a batch, or an atomic decision does not
 * fit into one. The records of an idempotency key are in the same batch as the last record of their change, so that both are
 * committed or neither, and do not count towards the limit on records. The same holds for the NoOpRecord with the cause.
 */
export function* batchRecords(
  records: readonly NewRecord[],
  atomic: boolean,
): Steps<BatchRecord[][] | null> {
  const batches: BatchRecord[][] = [];
  const maxBytes = atomic ? MAX_ATOMIC_BYTES : MAX_BATCH_BYTES;
  const encoded: BatchRecord[] = [];
  /** The first record of the current batch, and of the current unit: the records that must be in the same batch. */
  let batchStart = 0;
  let unitStart = 0;
  let batchBytes = 0;
  let unitBytes = 0;
  for (const record of records) {
    if (encoded.length > 0) yield;
    if (!ATTACHED_RECORDS.has(record.type)) {
      unitStart = encoded.length;
      unitBytes = 0;
    }
    const value = encodeRecord(record);
    encoded.push({ key: null, value });
    unitBytes += value.length + RECORD_OVERHEAD_BYTES;
    batchBytes += value.length + RECORD_OVERHEAD_BYTES;
    if (unitBytes > MAX_ATOMIC_BYTES) return null;
    const earlier = unitStart - batchStart;
    if (earlier >= MAX_RECORDS_PER_BATCH || (earlier > 0 && batchBytes > maxBytes)) {
      if (atomic) return null;
      batches.push(encoded.slice(batchStart, unitStart));
      batchStart = unitStart;
      batchBytes = unitBytes;
    }
  }
  if (encoded.length > 0) batches.push(batchStart === 0 ? encoded : encoded.slice(batchStart));
  return batches;
}
