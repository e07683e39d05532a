/**
 * Apache's controllers write two idle batches a second, each with one NoOpRecord (KIP-835). This index has
 * their offsets, so that they neither slow down reads of the log nor displace the history. It is in memory, and is built again after
 * a start, which takes some seconds for the log of a week.
 */

import { type WorkBudget, WorkCost } from "../../base/work-budget.ts";
import { encodeRecord, recordTypeOf } from "../../protocol/metadata-record.ts";
import { type Batch, readBatches, readRecords } from "../../protocol/record-batch.ts";
import type { RaftLog } from "../../raft/storage/raft-log.ts";

/** About 450 idle batches, each of which can be a row of its own. */
const SCANNED_BYTES = 32_768;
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

type Log = Pick<RaftLog, "startOffset" | "committedEndOffset" | "read">;

export class IdleRuns {
  readonly #log: Log;
  readonly #budget: WorkBudget;
  /** While this is false, the log is not read, and no batch counts as idle. */
  readonly isNeeded: () => boolean;
  /** Ascending, with other batches in between. */
  readonly #runs: CountedRun[] = [];
  #scannedEndOffset = 0;
  #idleCount = 0;

  constructor(log: Log, budget: WorkBudget, isNeeded = () => true) {
    this.isNeeded = isNeeded;
    this.#log = log;
    this.#budget = budget;
  }

  /** Whether a part of the committed log is not indexed. Until then it counts as not idle. */
  get hasWork(): boolean {
    const { startOffset, committedEndOffset } = this.#log;
    return this.isNeeded() && Math.max(this.#scannedEndOffset, startOffset) < committedEndOffset;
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
      else
        this.#runs.push({ startOffset: batch.baseOffset, endOffset, idleBefore: this.#idleCount });
      this.#idleCount += 1;
    }
  }

  /** Whether the log may change the state from `offset` on. The part that waits for its scan is ignored. */
  hasChangesFrom(offset: number): boolean {
    return !this.isNeeded() || this.rangeFrom(offset).startOffset < this.#scannedEndOffset;
  }

  /** The offset from which `count` records up to `endOffset` are not idle; negative if there are fewer. */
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
    let [low, high] = [0, this.#runs.length];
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
