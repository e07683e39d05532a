/**
 * An in-memory index of the log's idle batches. Apache's controllers write two of them a second,
 * each with a single NoOpRecord (KIP-835). With the index, log reads can skip them, and they do not
 * push real changes out of the history. A "run" is a range of consecutive idle batches.
 *
 * The index is rebuilt after each start, which takes a few seconds for a week's log.
 */

import { type WorkBudget, WorkCost } from "../../../base/work-budget.ts";
import { encodeRecord, recordTypeOf } from "../../../protocol/metadata-record.ts";
import { type Batch, readBatches, readRecords } from "../../../protocol/record-batch.ts";
import type { StoredLog } from "../../../raft/storage/raft-log.ts";

/**
 * Reading decodes every batch, whereas skipping does not. After a skip we read only a little,
 * because the next run probably begins soon.
 */
const MIN_READ_BYTES = 1024;
const MAX_READ_BYTES = 65_536;
const MAX_SKIPPED_BATCHES = 8192;
/** Skipping takes a query, which does not pay for the few newest batches: they are in memory. */
const MIN_SKIPPED_BATCHES = 256;
/** In units of the work budget. */
const SKIPPED_BATCH_COST = 0.03;
const READ_BATCH_COST = 0.25;
/** The fraction of the work budget that one `scan` may use. */
const SLICE = 1 / 4;
/** The size of an empty NoOpRecord. A longer one carries a cause or an extension record. */
const IDLE_RECORD_BYTES = encodeRecord({ type: "noOp", version: 0, data: {} }).length;

interface Run {
  readonly startOffset: number;
  endOffset: number;
}

interface CountedRun extends Run {
  /**
   * The number of records in all earlier runs, including runs that have been deleted from the log.
   */
  readonly idleBefore: number;
}

type Log = Pick<
  StoredLog,
  "startOffset" | "committedEndOffset" | "storedEndOffset" | "read" | "skipRepetitions"
>;

export class IdleRuns {
  readonly #log: Log;
  readonly #budget: WorkBudget;
  /** While this is false, the log is not read, and no batch counts as idle. */
  readonly isNeeded: boolean;
  /** Ascending, with other batches in between. */
  readonly #runs: CountedRun[] = [];
  #scannedEndOffset = 0;
  #idleCount = 0;
  #readBytes = MIN_READ_BYTES;

  constructor(log: Log, budget: WorkBudget, isNeeded = true) {
    this.isNeeded = isNeeded;
    this.#log = log;
    this.#budget = budget;
  }

  /**
   * Whether some committed batches are not indexed yet. They do not count as idle until they are.
   */
  get hasWork(): boolean {
    const { startOffset, committedEndOffset } = this.#log;
    return this.isNeeded && Math.max(this.#scannedEndOffset, startOffset) < committedEndOffset;
  }

  get scannedEndOffset(): number {
    return this.#scannedEndOffset;
  }

  /** Indexes the next part of the committed log. */
  scan(): void {
    if (!this.hasWork) return;
    const { startOffset } = this.#log;
    this.#runs.splice(0, this.#firstAfter(startOffset));
    this.#scannedEndOffset = Math.max(this.#scannedEndOffset, startOffset);
    const budget = this.#budget;
    const limit = budget.spent + budget.units * SLICE;
    do {
      const last = this.#readNext();
      const hasSkipped = last !== null && this.#skipAfter(last);
      this.#readBytes = hasSkipped ? MIN_READ_BYTES : Math.min(2 * this.#readBytes, MAX_READ_BYTES);
    } while (this.hasWork && budget.spent < limit && !budget.isSpent);
  }

  /** Returns the last batch of the read if it is idle. */
  #readNext(): Batch | null {
    const log = this.#log;
    const bytes = log.read(this.#scannedEndOffset, this.#readBytes, log.committedEndOffset);
    this.#budget.spend((WorkCost.LOG_KILOBYTE * bytes.length) / 1024);
    let last: Batch | null = null;
    for (const batch of readBatches(bytes)) {
      this.#budget.spend(READ_BATCH_COST);
      last = isIdle(batch) ? batch : null;
      if (last === null) this.#scannedEndOffset = batch.lastOffset + 1;
      else this.#addIdleUntil(batch.lastOffset + 1);
    }
    if (this.hasWork) this.#budget.spend(WorkCost.LOG_SEEK);
    return last;
  }

  #skipAfter(idle: Batch): boolean {
    const log = this.#log;
    const from = this.#scannedEndOffset;
    const limit = Math.min(from + MAX_SKIPPED_BATCHES, log.committedEndOffset, log.storedEndOffset);
    if (limit - from < MIN_SKIPPED_BATCHES) return false;
    const endOffset = log.skipRepetitions?.(idle, limit) ?? from;
    this.#budget.spend(WorkCost.LOG_SEEK + SKIPPED_BATCH_COST * (endOffset - from));
    this.#addIdleUntil(endOffset);
    return endOffset > from;
  }

  #addIdleUntil(endOffset: number): void {
    const startOffset = this.#scannedEndOffset;
    const last = this.#runs.at(-1);
    if (last?.endOffset === startOffset) last.endOffset = endOffset;
    else this.#runs.push({ startOffset, endOffset, idleBefore: this.#idleCount });
    this.#idleCount += endOffset - startOffset;
    this.#scannedEndOffset = endOffset;
  }

  /**
   * Whether any batch from `offset` on may change the state, not counting batches yet to be
   * scanned.
   */
  hasChangesFrom(offset: number): boolean {
    return !this.isNeeded || this.rangeFrom(offset).startOffset < this.#scannedEndOffset;
  }

  /**
   * Counts back `count` records from `endOffset`, skipping idle ones, and returns the offset
   * reached. Negative if the log has fewer.
   */
  startOfLast(count: number, endOffset: number): number {
    const next = this.#runs[this.#firstAfter(endOffset)];
    const idleCount = next
      ? next.idleBefore + Math.max(endOffset - next.startOffset, 0)
      : this.#idleCount;
    const skipped = endOffset - idleCount - count;
    const later = this.#runs[this.#firstThat((run) => run.startOffset - run.idleBefore > skipped)];
    return Math.min(skipped + (later?.idleBefore ?? this.#idleCount), endOffset);
  }

  /**
   * The first range without idle batches at or after `offset`. The log's last range ends at
   * Infinity.
   */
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

  /** The last range without idle batches below `offset`. The log's first range starts at 0. */
  rangeBelow(offset: number): Readonly<Run> {
    const index = this.#firstAfter(offset - 1);
    const endOffset = Math.min(this.#runs[index]?.startOffset ?? offset, offset);
    return { startOffset: this.#runs[index - 1]?.endOffset ?? 0, endOffset };
  }

  /** The index of the first run that contains or follows `offset`. */
  #firstAfter(offset: number): number {
    return this.#firstThat(({ endOffset }) => endOffset > offset);
  }

  #firstThat(isReached: (run: CountedRun) => boolean): number {
    let low = 0;
    let high = this.#runs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isReached(this.#runs[middle] as CountedRun)) high = middle;
      else low = middle + 1;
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
