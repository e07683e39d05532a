/**
 * Apache's controllers write two idle batches a second, each with one NoOpRecord (KIP-835). This
 * index has their offsets, so that they neither slow down reads of the log nor displace the
 * history. It is in memory, and is built again after a start, which takes a few seconds for the log
 * of a week.
 */

import { type WorkBudget, WorkCost } from "../../../base/work-budget.ts";
import { encodeRecord, recordTypeOf } from "../../../protocol/metadata-record.ts";
import { type Batch, readBatches, readRecords } from "../../../protocol/record-batch.ts";
import type { StoredLog } from "../../../raft/storage/raft-log.ts";

/**
 * A read decodes each batch, so the one after skipped batches is small: the next run is likely to
 * begin in it.
 */
const MIN_READ_BYTES = 1024;
const MAX_READ_BYTES = 65_536;
const MAX_SKIPPED_BATCHES = 8192;
/** The newest batches are in memory, where a read is cheaper than a query. */
const MIN_SKIPPED_BATCHES = 256;
/** In units of the work budget. */
const SKIPPED_BATCH_COST = 0.03;
const READ_BATCH_COST = 0.25;
/** The part of the work budget for one scan. */
const SLICE = 1 / 4;
/** A longer NoOpRecord has a cause or an extension record. */
const IDLE_RECORD_BYTES = encodeRecord({ type: "noOp", version: 0, data: {} }).length;

interface Run {
  readonly startOffset: number;
  endOffset: number;
}

interface CountedRun extends Run {
  /** The records of all earlier runs, including those that the log no longer has. */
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

  /** Whether a part of the committed log is not indexed. Until then it counts as not idle. */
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
   * Whether the log may change the state from `offset` on. The part that waits for its scan is
   * ignored.
   */
  hasChangesFrom(offset: number): boolean {
    return !this.isNeeded || this.rangeFrom(offset).startOffset < this.#scannedEndOffset;
  }

  /**
   * The offset from which `count` records up to `endOffset` are not idle; negative if there are
   * fewer.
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
