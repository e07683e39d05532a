/**
 * Writes that are waiting for their response. A write completes when the high watermark has passed
 * its records, and any read barrier that it needs is complete. It fails if its deadline passes or
 * leadership is lost first.
 */

import { ErrorCode } from "../../base/error-code.ts";

interface PendingWrite {
  /** The exclusive offset that the high watermark must reach. */
  readonly endOffset: number;
  /**
   * The read barrier that must be complete; 0 for a write with records, whose commit itself
   * confirms the leader.
   */
  readonly barrier: number;
  /**
   * After this time the client gets REQUEST_TIMED_OUT, although the records may still be committed.
   */
  readonly deadlineMs: number;
  onCommitted(): void;
  onFailed(error: number, message: string): void;
}

export class PendingWrites {
  /** In the order of `endOffset`, because the log only grows while this controller is active. */
  #writes: PendingWrite[] = [];
  #nextDeadlineMs = Number.POSITIVE_INFINITY;

  get size(): number {
    return this.#writes.length;
  }

  nextDeadlineMs(): number {
    return this.#nextDeadlineMs;
  }

  add(write: PendingWrite): void {
    this.#writes.push(write);
    this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, write.deadlineMs);
  }

  /** Completes the writes that the high watermark has passed and whose read barrier is complete. */
  advance(highWatermark: number, completedBarrier: number): void {
    let committedCount = 0;
    for (const { endOffset } of this.#writes) {
      if (endOffset > highWatermark) break;
      committedCount += 1;
    }
    if (committedCount === 0) return;
    const committed = this.#writes.slice(0, committedCount);
    const isConfirmed = ({ barrier }: PendingWrite): boolean => barrier <= completedBarrier;
    const ready = committed.every(isConfirmed) ? committed : committed.filter(isConfirmed);
    if (ready.length === 0) return;
    // A committed write does not wait for an earlier one whose read barrier is incomplete.
    const isPending = (write: PendingWrite, index: number): boolean =>
      index >= committedCount || !isConfirmed(write);
    this.#writes = this.#writes.filter(isPending);
    this.#updateDeadline();
    for (const write of ready) write.onCommitted();
  }

  /** Fails the writes whose deadline has passed, and returns their number. */
  expire(nowMs: number): number {
    if (nowMs < this.#nextDeadlineMs) return 0;
    const expired = this.#writes.filter(({ deadlineMs }) => deadlineMs <= nowMs);
    this.#writes = this.#writes.filter(({ deadlineMs }) => deadlineMs > nowMs);
    this.#updateDeadline();
    for (const write of expired) {
      write.onFailed(ErrorCode.REQUEST_TIMED_OUT, "The request was not committed in time.");
    }
    return expired.length;
  }

  /** Fails every pending write, because this controller is no longer active. */
  failAll(error: number, message: string): void {
    const failed = this.#writes;
    this.#writes = [];
    this.#updateDeadline();
    for (const write of failed) write.onFailed(error, message);
  }

  #updateDeadline(): void {
    this.#nextDeadlineMs = this.#writes.reduce(
      (earliest, { deadlineMs }) => Math.min(earliest, deadlineMs),
      Number.POSITIVE_INFINITY,
    );
  }
}
