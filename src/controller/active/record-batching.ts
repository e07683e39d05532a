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
 * Limits the rows that one batch changes, since they are collected in memory and buffered in a
 * single step. This is the weight of 1,000 small topics.
 */
const MAX_BATCH_WEIGHT = 64_000;
/** The maximum size of a record without its value. */
const RECORD_OVERHEAD_BYTES = 24;
/**
 * Records that must share a batch with the record before them: those that store a response under an
 * idempotency key, and the NoOpRecord that gives the cause of a change.
 */
const ATTACHED_RECORDS: ReadonlySet<NewRecord["type"]> = new Set([
  "rememberedAnswer",
  "forgetAnswers",
  "noOp",
]);

/**
 * Encodes records, and splits them into batches. Returns null if one record is too large, or if
 * `atomic` records do not fit into one batch.
 *
 * `ATTACHED_RECORDS` stay with the last record of their change, so that they are committed
 * together. They do not count towards the limit on the number of records.
 */
export function* batchRecords(
  records: readonly NewRecord[],
  atomic: boolean,
): Steps<BatchRecord[][] | null> {
  const batches: BatchRecord[][] = [];
  const maxBytes = atomic ? MAX_ATOMIC_BYTES : MAX_BATCH_BYTES;
  const encoded: BatchRecord[] = [];
  /**
   * Where the current batch and the current unit begin in `encoded`. A unit is a record together
   * with the records attached to it.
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
 * Packs groups of records into batches without splitting a group. A record after the last group
 * gives the cause of the change, and is repeated at the end of every batch. Returns null if a group
 * is too large for a batch, or the total exceeds `SIZE.changeBytes`.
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
      last.records.length + recordCount <= MAX_RECORDS_PER_BATCH &&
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
