/** The interface of the replicated log: a contiguous sequence of record batches whose epochs never decrease. */

import { assert } from "../../base/assert.ts";
import type { Batch } from "../../protocol/record-batch.ts";

/** A batch must fit in one row of the host's database. */
export const MAX_BATCH_BYTES = 1_900_000;

/** An epoch and its end offset (exclusive). */
export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

/** The replicated log. The controller wraps it, so that an append also applies the records to the state. */
export interface RaftLog {
  /** 0 until snapshots exist. */
  readonly startOffset: number;
  readonly endOffset: number;
  /** End (exclusive) of the batches that were passed to the storage. */
  readonly storedEndOffset: number;
  /** Epoch of the last batch; 0 when the log is empty. */
  readonly lastEpoch: number;
  /** Appends one batch. */
  append(batch: Batch): void;
  /** Passes the appended batches to the storage. Must be called before the transaction ends. */
  flush(): void;
  /**
   * Whole batches, beginning with the one that contains `fromOffset`, all with lastOffset < `endOffset`. Returns as many as
   * fit in `maxBytes`, but at least one if there is one.
   */
  read(fromOffset: number, maxBytes: number, endOffset: number): Uint8Array;
  /** Removes every batch from `endOffset` on, which must be a batch boundary. */
  truncate(endOffset: number): void;
  /** The largest epoch of the log that is not above `epoch`, else `{ epoch: 0, endOffset: startOffset }`. */
  endOffsetForEpoch(epoch: number): EpochEnd;
  /** Control batches with baseOffset < `beforeOffset`, newest first. */
  controlBatches(beforeOffset: number): Iterable<Batch>;
}

/** The preconditions of `append`. */
export function assertAppendable(
  log: Pick<RaftLog, "endOffset" | "lastEpoch">,
  batch: Batch,
): void {
  assert(
    batch.baseOffset === log.endOffset,
    `Cannot append at ${batch.baseOffset}: the log ends at ${log.endOffset}`,
  );
  assert(
    batch.leaderEpoch >= log.lastEpoch,
    `Cannot append epoch ${batch.leaderEpoch}: the log is in epoch ${log.lastEpoch}`,
  );
  assert(
    batch.bytes.length <= MAX_BATCH_BYTES,
    `Cannot append a batch of ${batch.bytes.length} bytes: ${MAX_BATCH_BYTES} fit in a row`,
  );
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
