/**
 * Caches the newest committed batches in decoded form. Clients that follow the log read the same
 * batches, either in the event of the commit or shortly after it.
 */

import { WorkBudget, WorkCost } from "../../../../base/work-budget.ts";
import type { BatchCause } from "../../../../protocol/batch-cause.ts";
import {
  type Batch,
  type BatchRecord,
  readBatches,
  readRecords,
} from "../../../../protocol/record-batch.ts";
import type { LogRecordJson } from "../../../call-data/log-record.ts";
import type { ApplyingLog } from "../../../engine/metadata/applying-log.ts";
import { causeOf, recordJson } from "./record-json.ts";

/** A batch that decodes each record on first use and keeps it. */
export interface DecodedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  /** The size of the encoded batch in bytes. */
  readonly size: number;
  /** The record at an offset of this batch. */
  recordAt(offset: number): LogRecordJson;
}

/** The bytes that are read from the log at once. */
const READ_BYTES = 1024 * 1024;
/**
 * The encoded size of the cached batches. In decoded form they take several times as much memory.
 */
const MAX_CACHED_BYTES = 256 * 1024;

export class DecodedBatchCache {
  readonly #log: ApplyingLog;
  /** Consecutive batches, oldest first. */
  #cached: readonly DecodedBatch[] = [];
  /** `truncations` of the log when the cached batches were read. */
  #truncations = 0;

  readonly #budget: WorkBudget;

  constructor(log: ApplyingLog, budget = new WorkBudget()) {
    this.#budget = budget;
    this.#log = log;
  }

  /**
   * Whole batches from the one that contains `fromOffset`, all below `endOffset`: at least one if
   * it exists, and at most as many as one read of the log returns.
   */
  read(fromOffset: number, endOffset: number): readonly DecodedBatch[] {
    if (fromOffset >= endOffset) return [];
    if (this.#truncations !== this.#log.truncations) this.#cached = [];
    const [first] = this.#cached;
    const cachedEndOffset = endOf(this.#cached);
    const isFollowing = first !== undefined && first.baseOffset <= fromOffset;
    if (!isFollowing || cachedEndOffset < fromOffset) {
      const read = this.#decode(fromOffset, endOffset);
      // A read of older batches does not evict the end of the log.
      if (endOf(read) === endOffset) this.#cache(read);
      return read;
    }
    const newer = cachedEndOffset < endOffset ? this.#decode(cachedEndOffset, endOffset) : [];
    const batches = [...this.#cached, ...newer];
    if (newer.length > 0) this.#cache(batches);
    return batches.filter(({ lastOffset }) => lastOffset >= fromOffset && lastOffset < endOffset);
  }

  /**
   * Reads the batches from `firstOffset` to `lastOffset`. If one read cannot hold them all, leaves
   * out the oldest.
   */
  readUntil(firstOffset: number, lastOffset: number): readonly DecodedBatch[] {
    const endOffset = (this.#log.batchAt(lastOffset)?.lastOffset ?? lastOffset) + 1;
    for (let from = firstOffset; ;) {
      const batches = this.#decode(from, endOffset);
      if (endOf(batches) === endOffset || from >= lastOffset) return batches;
      from = Math.max(endOf(batches), Math.ceil((from + lastOffset) / 2));
    }
  }

  #cache(batches: readonly DecodedBatch[]): void {
    let first = batches.length;
    for (let bytes = 0; first > 0; first--) {
      bytes += batches[first - 1]?.size ?? 0;
      if (bytes > MAX_CACHED_BYTES) break;
    }
    this.#cached = batches.slice(first);
    this.#truncations = this.#log.truncations;
  }

  #decode(fromOffset: number, endOffset: number): DecodedBatch[] {
    const bytes = this.#log.read(fromOffset, READ_BYTES, endOffset);
    this.#budget.spend((WorkCost.LOG_KILOBYTE * bytes.length) / 1024);
    return [...readBatches(bytes)].map(decodeLazily);
  }
}

/** The end offset, exclusive. */
function endOf(batches: readonly DecodedBatch[]): number {
  return (batches.at(-1)?.lastOffset ?? -1) + 1;
}

function decodeLazily(batch: Batch): DecodedBatch {
  const { baseOffset, lastOffset, bytes } = batch;
  const decoded: LogRecordJson[] = [];
  let records: readonly BatchRecord[] | null = null;
  let cause: BatchCause | undefined;
  return {
    baseOffset,
    lastOffset,
    size: bytes.length,
    recordAt(offset) {
      if (records === null) {
        records = readRecords(batch);
        cause = causeOf(batch, records);
      }
      const index = offset - baseOffset;
      decoded[index] ??= recordJson(batch, index, records[index] as BatchRecord, cause);
      return decoded[index];
    },
  };
}
