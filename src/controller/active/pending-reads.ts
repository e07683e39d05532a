/** Reads that wait until a majority has confirmed that this controller still leads. */

import { ErrorCode } from "../../base/error-code.ts";
import type { Steps } from "../../base/steps.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import type { OffsetAndEpoch } from "../call-data/offset-and-epoch.ts";

export interface PendingRead {
  /** As in `Task`. */
  readonly owner: string;
  readonly onOverload?: (() => void) | undefined;
  /** The number of the read barrier. */
  readonly barrier: number;
  readonly deadlineMs: number;
  /** `at` is where the state of `view` ends. Returns the remaining steps of a long read. */
  run(view: MetadataView, at: OffsetAndEpoch): Steps<void> | undefined;
  onFailed(error: number, message: string): void;
}

export class PendingReads {
  /** In the order of barriers and deadlines. */
  #reads: PendingRead[] = [];

  get size(): number {
    return this.#reads.length;
  }

  nextDeadlineMs(): number {
    return this.#reads[0]?.deadlineMs ?? Number.POSITIVE_INFINITY;
  }

  add(read: PendingRead): void {
    this.#reads.push(read);
  }

  /** Removes and returns the reads whose barrier is complete. */
  takeConfirmed(completedBarrier: number): readonly PendingRead[] {
    const first = this.#reads.findIndex(({ barrier }) => barrier > completedBarrier);
    return this.#reads.splice(0, first < 0 ? this.#reads.length : first);
  }

  /** Fails the reads whose deadline has passed. */
  expire(nowMs: number): void {
    if (nowMs < this.nextDeadlineMs()) return;
    const expired = this.#reads.filter(({ deadlineMs }) => deadlineMs <= nowMs);
    this.#reads = this.#reads.filter(({ deadlineMs }) => deadlineMs > nowMs);
    for (const read of expired) {
      read.onFailed(ErrorCode.REQUEST_TIMED_OUT, "No majority confirmed the leader in time.");
    }
  }

  /** Fails every pending read, because this controller is no longer active. */
  failAll(error: number, message: string): void {
    for (const read of this.#reads.splice(0)) read.onFailed(error, message);
  }
}
