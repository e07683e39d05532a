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
/** The records that belong to an idempotency key. */
const IDEMPOTENCY_RECORDS: ReadonlySet<NewRecord["type"]> = new Set([
  "rememberedAnswer",
  "forgetAnswers",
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
  let batch: BatchRecord[] = [];
  let bytes = 0;
  const maxBytes = atomic ? MAX_ATOMIC_BYTES : MAX_BATCH_BYTES;
  for (const unit of yield* unitsOf(records)) {
    const size = unit.reduce((sum, { value }) => sum + value.length + RECORD_OVERHEAD_BYTES, 0);
    if (size > MAX_ATOMIC_BYTES) return null;
    if (batch.length === MAX_RECORDS_PER_BATCH || (batch.length > 0 && bytes + size > maxBytes)) {
      if (atomic) return null;
      batches.push(batch);
      batch = [];
      bytes = 0;
    }
    batch.push(...unit);
    bytes += size;
  }
  if (batch.length > 0) batches.push(batch);
  return batches;
}

/** The encoded records, grouped by what must be in the same batch. */
function* unitsOf(records: readonly NewRecord[]): Steps<BatchRecord[][]> {
  const units: BatchRecord[][] = [];
  for (const record of records) {
    if (units.length > 0) yield;
    const encoded: BatchRecord = { key: null, value: encodeRecord(record) };
    const unit =
      IDEMPOTENCY_RECORDS.has(record.type) || record.type === "noOp" ? units.at(-1) : undefined;
    if (unit === undefined) units.push([encoded]);
    else unit.push(encoded);
  }
  return units;
}
