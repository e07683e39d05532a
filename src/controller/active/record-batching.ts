/** Splits the records of a decision into record batches. */

import type { Steps } from "../../base/steps.ts";
import { SIZE } from "../../limits/limits.ts";
import { encodeRecord, type NewRecord } from "../../protocol/metadata-record.ts";
import type { BatchRecord } from "../../protocol/record-batch.ts";
import type { Decision, RecordGroup } from "../../state/model/decision.ts";

/** Kafka's own limit. */
export const MAX_RECORDS_PER_BATCH = 10_000;
/** A batch is stored in one row, and a row of the storage has at most 2 MB. */
const MAX_ATOMIC_BYTES = 1_800_000;
const MAX_BATCH_BYTES = 1_000_000;
/**
 * The rows that a batch changes are collected in memory and buffered in one step. This is the
 * weight of 1,000 small topics.
 */
const MAX_BATCH_WEIGHT = 64_000;
/** The maximum size of a record without its value. */
const RECORD_OVERHEAD_BYTES = 24;
/** Records that stay with the previous one: those of an idempotency key, and the cause. */
const ATTACHED_RECORDS: ReadonlySet<NewRecord["type"]> = new Set([
  "rememberedAnswer",
  "forgetAnswers",
  "noOp",
]);

/**
 * The batches of a decision in order. Null when a record is too large for a batch, or an atomic
 * decision does not fit into one. The records of an idempotency key are in the same batch as the
 * last record of their change, so that both are committed or neither, and do not count towards the
 * limit on records. The same holds for the NoOpRecord with the cause.
 */
export function* batchRecords(
  records: readonly NewRecord[],
  atomic: boolean,
): Steps<BatchRecord[][] | null> {
  const batches: BatchRecord[][] = [];
  const maxBytes = atomic ? MAX_ATOMIC_BYTES : MAX_BATCH_BYTES;
  const encoded: BatchRecord[] = [];
  /**
   * The first record of the current batch, and of the current unit: the records that must be in the
   * same batch.
   */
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

/**
 * The batches of a client's change, followed by the records of its stored response. Null when the
 * change is too large.
 */
export function batchChange(
  { records, atomic, groups = [] }: Omit<Decision<unknown>, "response">,
  responseRecords: readonly NewRecord[],
): Steps<BatchRecord[][] | null> {
  // A retry with an idempotency key must find the whole change or nothing of it.
  const isDivisible = groups.length > 1 && records.length > 0 && responseRecords.length === 0;
  return isDivisible
    ? batchGroups(records, groups)
    : batchRecords(records.concat(responseRecords), atomic);
}

/**
 * The batches of a decision with groups: a single one if possible, and no group in two of them. The
 * record that may follow the last group is the cause, which ends every batch. Null when a group is
 * too large for a batch, or all exceed `SIZE.changeBytes`.
 */
function* batchGroups(
  records: readonly NewRecord[],
  groups: readonly RecordGroup[],
): Steps<BatchRecord[][] | null> {
  const batches: { records: BatchRecord[]; bytes: number; weight: number }[] = [];
  let position = 0;
  let totalBytes = 0;
  for (const { recordCount, weight = 0 } of groups) {
    if (recordCount === 0) continue;
    if (position > 0) yield;
    const [group] =
      (yield* batchRecords(records.slice(position, position + recordCount), true)) ?? [];
    if (group === undefined) return null;
    position += recordCount;
    const valueBytes = group.reduce((sum, { value }) => sum + value.length, 0);
    const bytes = valueBytes + RECORD_OVERHEAD_BYTES * recordCount;
    totalBytes += valueBytes;
    if (totalBytes > SIZE.changeBytes) return null;
    const last = batches.at(-1);
    const hasRoom =
      last !== undefined &&
      last.bytes + bytes <= MAX_ATOMIC_BYTES &&
      last.weight + weight <= MAX_BATCH_WEIGHT;
    if (hasRoom) {
      last.records.push(...group);
      last.bytes += bytes;
      last.weight += weight;
    } else {
      batches.push({ records: group, bytes, weight });
    }
  }
  const cause = records
    .slice(position)
    .map((record) => ({ key: null, value: encodeRecord(record) }));
  return batches.map((batch) => batch.records.concat(cause));
}
