/**
 * An idle Apache controller writes two batches a second, each with one NoOpRecord (KIP-835). This index has their offsets, so that
 * reads of the log take time only for the other batches. It is in memory, and is built again after a start.
 */

import { type WorkBudget, WorkCost } from "../../base/work-budget.ts";
import { encodeRecord, recordTypeOf } from "../../protocol/metadata-record.ts";
import { type Batch, readBatches, readRecords } from "../../protocol/record-batch.ts";
import type { RaftLog } from "../../raft/storage/raft-log.ts";

/** About 1,800 idle batches. */
const SCANNED_BYTES = 131_072;
/** A longer NoOpRecord has a cause or an extension record. */
const IDLE_RECORD_BYTES = encodeRecord({ type: "noOp", version: 0, data: {} }).length;

interface Run {
  readonly startOffset: number;
  endOffset: number;
}

type Log = Pick<RaftLog, "startOffset" | "committedEndOffset" | "read">;

export class IdleRuns {
  readonly #log: Log;
  readonly #budget: WorkBudget;
  /** Ascending, with other batches in between. */
  #runs: Run[] = [];
  #scannedEndOffset = 0;

  constructor(log: Log, budget: WorkBudget) {
    this.#log = log;
    this.#budget = budget;
  }

  /** Whether a part of the committed log is not indexed. Until then it counts as not idle. */
  get hasWork(): boolean {
    return Math.max(this.#scannedEndOffset, this.#log.startOffset) < this.#log.committedEndOffset;
  }

  /** Indexes the next part of the committed log. */
  scan(): void {
    if (!this.hasWork) return;
    const { startOffset, committedEndOffset } = this.#log;
    this.#runs.splice(0, this.#firstAfter(startOffset));
    const from = Math.max(this.#scannedEndOffset, startOffset);
    const bytes = this.#log.read(from, SCANNED_BYTES, committedEndOffset);
    this.#budget.spend((WorkCost.LOG_KILOBYTE * bytes.length) / 1024);
    for (const batch of readBatches(bytes)) {
      const endOffset = batch.lastOffset + 1;
      this.#scannedEndOffset = endOffset;
      if (!isIdle(batch)) continue;
      const last = this.#runs.at(-1);
      if (last?.endOffset === batch.baseOffset) last.endOffset = endOffset;
      else this.#runs.push({ startOffset: batch.baseOffset, endOffset });
    }
  }

  /** The first offsets from `offset` on that are not idle. The last range ends at Infinity. */
  rangeFrom(offset: number): Readonly<Run> {
    const index = this.#firstAfter(offset);
    const run = this.#runs[index];
    const isInRun = run !== undefined && run.startOffset <= offset;
    const next = isInRun ? this.#runs[index + 1] : run;
    return {
      startOffset: isInRun ? run.endOffset : offset,
      endOffset: next?.startOffset ?? Number.POSITIVE_INFINITY,
    };
  }

  /** The last offsets below `offset` that are not idle. The first range starts at 0. */
  rangeBelow(offset: number): Readonly<Run> {
    const index = this.#firstAfter(offset - 1);
    const endOffset = Math.min(this.#runs[index]?.startOffset ?? offset, offset);
    return { startOffset: this.#runs[index - 1]?.endOffset ?? 0, endOffset };
  }

  /** The index of the first run that contains or follows `offset`. */
  #firstAfter(offset: number): number {
    let [low, high] = [0, this.#runs.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#runs[middle] as Run).endOffset <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function isIdle(batch: Batch): boolean {
  if (batch.control || batch.recordCount > 1) return false;
  return readRecords(batch).every(
    ({ value }) => value.length === IDLE_RECORD_BYTES && recordTypeOf(value) === "noOp",
  );
}
