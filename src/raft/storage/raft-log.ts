/**
 * The interface of the replicated log: a contiguous sequence of record batches whose epochs never
 * decrease.
 */

import { AssertionError, assert } from "../../base/assert.ts";
import type { Batch } from "../../protocol/record-batch.ts";

/**
 * The largest batch that Apache's controllers write. Quorate's own batches are smaller, and fit in
 * one row.
 */
export const MAX_BATCH_BYTES = 8 * 1024 * 1024;

/** One call of `scrub` verifies about this many bytes, which takes a few milliseconds. */
export const SCRUB_BYTES = 131_072;

/** An epoch and its end offset (exclusive). */
export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

/** The end of a log. */
export function endOf({
  lastEpoch,
  endOffset,
}: Pick<RaftLog, "lastEpoch" | "endOffset">): EpochEnd {
  return { epoch: lastEpoch, endOffset };
}

/** Orders the ends of logs by epoch, then by offset: the later one is more up to date. */
export function compareEnds(a: EpochEnd, b: EpochEnd): number {
  return a.epoch - b.epoch || a.endOffset - b.endOffset;
}

/**
 * A batch whose records are unknown or do not fit the state. For the snapshot before the log,
 * `baseOffset` is its last offset.
 */
export interface ApplyFailure {
  readonly baseOffset: number;
  readonly epoch: number;
  readonly error: Error;
}

/**
 * The replicated log. The controller wraps it, so that an append also applies the records to the
 * state.
 */
export interface RaftLog {
  /** 0, or the end offset of the oldest snapshot. */
  readonly startOffset: number;
  /** Epoch of the record before `startOffset`; 0 when there is none. */
  readonly startEpoch: number;
  readonly endOffset: number;
  /** End (exclusive) of the batches that were passed to the storage. */
  readonly storedEndOffset: number;
  /**
   * The bytes that were read from the storage so far. A read can load a large batch that it does
   * not return.
   */
  readonly loadedBytes?: number;
  /** Epoch of the last batch; `startEpoch` when the log is empty. */
  readonly lastEpoch: number;
  /**
   * A lower bound of the high watermark, at most `endOffset`; -1 if unknown. After a start it is
   * the value that was stored with the last batch.
   */
  readonly committedEndOffset: number;
  /**
   * The first batch that could not be applied to the state, until it is truncated. Only the
   * controller's wrapper sets this.
   */
  readonly applyFailure?: ApplyFailure | null;
  /** Appends one batch. */
  append(batch: Batch): void;
  /** Passes the appended batches to the storage. Until then, a crash loses them. */
  flush(): void;
  /**
   * Whole batches, beginning with the one that contains `fromOffset`, all with lastOffset <
   * `endOffset`. Returns as many as fit in `maxBytes`, but at least one if there is one.
   * `fromOffset` must not be below `startOffset`.
   */
  read(fromOffset: number, maxBytes: number, endOffset: number): Uint8Array;
  /** Removes every batch from `endOffset` on, which must be a batch boundary. */
  truncate(endOffset: number): void;
  /** Removes all batches. The log continues at the end of a snapshot. */
  reset(start: EpochEnd): void;
  /**
   * The largest epoch of the log that is not above `epoch`, with its end offset;
   * `{ epoch: 0, endOffset: startOffset }` if there is none. Epochs of cleaned batches may still be
   * known.
   */
  endOffsetForEpoch(epoch: number): EpochEnd;
  /** Control batches with baseOffset < `beforeOffset`, newest first. */
  controlBatches(beforeOffset: number): Iterable<Batch>;
}

/**
 * The log in storage, with the methods that cleaning needs. Every method that reads may throw
 * DamageError.
 */
export interface StoredLog extends RaftLog {
  /** Raises `committedEndOffset`. Writes nothing: the value is stored with the next batch. */
  onCommit(endOffset: number): void;
  /**
   * Verifies about `SCRUB_BYTES` of the stored log from an offset on, also what is cached in
   * memory. Returns the offset at which to continue, or null at the end. A pass begins with 0; any
   * offset is allowed.
   */
  scrub(fromOffset: number): number | null;
  /**
   * Skips the batches after `batch` that repeat its only record, such as the no-ops of an idle
   * cluster. This is much faster than `read`, but may stop early. Returns the offset at which to
   * continue, at most `endOffset`, which must not exceed `storedEndOffset`.
   */
  skipRepetitions?(batch: Batch, endOffset: number): number;
  /**
   * Epoch of the record at `offset`. For a cleaned record whose epoch is no longer known, the
   * oldest known epoch.
   */
  epochAt(offset: number): number;
  /**
   * The position in bytes of a batch boundary from `startOffset` to `endOffset`. The difference of
   * two positions is the size of the batches in between.
   */
  positionOf(offset: number): number;
  /**
   * Raises `startOffset` to a batch boundary. The batches before it take up storage until
   * `deleteGarbage` removes them.
   */
  advanceStart(startOffset: number): void;
  /**
   * Deletes some batches before `startOffset`, about `maxBytes`. Returns their size in bytes; 0
   * when none is left.
   */
  deleteGarbage(maxBytes: number): number;
}

/** The preconditions of `append`. */
export function assertAppendable(
  log: Pick<RaftLog, "endOffset" | "lastEpoch">,
  batch: Batch,
): void {
  // `assert` would format these messages for every batch, so throw directly.
  if (batch.baseOffset !== log.endOffset) {
    throw new AssertionError(
      `Cannot append at ${batch.baseOffset}: the log ends at ${log.endOffset}`,
    );
  }
  if (batch.leaderEpoch < log.lastEpoch) {
    throw new AssertionError(
      `Cannot append epoch ${batch.leaderEpoch}: the log is in epoch ${log.lastEpoch}`,
    );
  }
  if (batch.bytes.length > MAX_BATCH_BYTES) {
    throw new AssertionError(
      `Cannot append a batch of ${batch.bytes.length} bytes: ${MAX_BATCH_BYTES} are allowed`,
    );
  }
}

/** The preconditions of `truncate`. */
export function assertTruncatable(
  log: Pick<RaftLog, "startOffset" | "endOffset">,
  endOffset: number,
): void {
  assert(
    endOffset >= log.startOffset && endOffset <= log.endOffset,
    `Cannot truncate to ${endOffset}: the log holds ${log.startOffset} to ${log.endOffset}`,
  );
}
