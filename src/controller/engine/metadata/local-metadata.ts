/**
 * The metadata that this controller has, active or not: its newest state, and the state that it
 * knows to be committed.
 */

import type { Replica } from "../../../raft/replica.ts";
import type { MetadataView } from "../../../state/model/metadata-view.ts";
import type { ApplyingLog, LogView } from "./applying-log.ts";

type Progress = Pick<Replica, "epoch" | "highWatermark" | "isCaughtUp">;

export class LocalMetadata {
  readonly log: ApplyingLog;
  readonly #replica: Progress;
  /** Cached views: a new one reuses what the previous one has decoded. */
  #newest: LogView | null = null;
  #committed: LogView | null = null;

  constructor(log: ApplyingLog, replica: Progress) {
    this.log = log;
    this.#replica = replica;
  }

  /** The current Raft epoch of this controller. */
  get epoch(): number {
    return this.#replica.epoch;
  }

  /** The newest state, committed or not. Decisions of the active controller are based on it. */
  view(): MetadataView {
    this.#newest = this.log.view(this.log.appliedEndOffset - 1, this.#newest);
    return this.#newest.reader;
  }

  /**
   * End (exclusive) of the committed records that this controller knows and has applied; -1 while
   * unknown.
   */
  get committedEndOffset(): number {
    const { isRebuilding, readableEndOffset } = this.log;
    return isRebuilding ? -1 : Math.min(this.#replica.highWatermark, readableEndOffset);
  }

  /** The state at `committedEndOffset`. */
  committedView(): MetadataView {
    this.#committed = this.log.view(this.committedEndOffset - 1, this.#committed);
    return this.#committed.reader;
  }

  /** Whether the applied state had every committed record lately (see `Replica.isCaughtUp`). */
  isCaughtUp(nowMs: number, contactMs?: number): boolean {
    const isApplied = this.committedEndOffset >= this.#replica.highWatermark;
    return isApplied && this.#replica.isCaughtUp(nowMs, contactMs);
  }
}
