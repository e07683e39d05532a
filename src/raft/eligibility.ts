/**
 * The limits on votes and candidacy that Raft does not need, because it assumes that storage never loses a write and that
 * every record can be applied. Each limit only withholds a vote or a candidacy, which cannot violate Raft's guarantees.
 */

import type { QuorumState } from "./quorum-state.ts";
import { compareEnds, type EpochEnd, endOf, type RaftLog } from "./storage/raft-log.ts";

/** A batch of a leader that this replica could not apply, and has dropped. */
export interface Rejection {
  readonly leaderId: number;
  /** The epoch in which the leader sent the batch. */
  readonly leaderEpoch: number;
  readonly batchEpoch: number;
  readonly baseOffset: number;
  readonly reason: string;
  /** The replica fetches nothing from this leader until then. */
  readonly retryMs: number;
}

/**
 * After a start, the end of the log may be lost without a trace: a damaged last transaction looks like an interrupted one.
 * The voter therefore compares its log with those of all others before it takes part in an election.
 */
interface StartWait {
  readonly untilMs: number;
  readonly unheard: Set<number>;
  longest: EpochEnd;
}

export class Eligibility {
  readonly #log: RaftLog;
  readonly #quorumState: QuorumState;
  #startWait: StartWait | null = null;
  rejection: Rejection | null = null;

  constructor(log: RaftLog, quorumState: QuorumState) {
    this.#log = log;
    this.#quorumState = quorumState;
  }

  /** The end of the log, or of the log that this voter has lost and not fetched again. */
  get logEnd(): EpochEnd {
    return later(endOf(this.#log), this.#quorumState.floor);
  }

  /** The voters whose logs this replica still waits to hear of. */
  get unheardVoters(): readonly number[] {
    return [...(this.#startWait?.unheard ?? [])];
  }

  get mayStand(): boolean {
    return this.#log.applyFailure == null && this.mayVoteFor(endOf(this.#log));
  }

  /** Whether a candidate whose log ends at `end` has every record that this voter may have acknowledged, and none that it rejects. */
  mayVoteFor(end: EpochEnd): boolean {
    const { rejection } = this;
    const wait = this.#startWait;
    if (wait !== null && wait.unheard.size > 0) return false;
    if (rejection?.batchEpoch === end.epoch && end.endOffset > rejection.baseOffset) return false;
    return compareEnds(end, later(this.logEnd, wait?.longest ?? null)) >= 0;
  }

  /** Whether this replica rejects a batch of its current leader. */
  get rejectsLeader(): boolean {
    return this.rejection?.leaderEpoch === this.#quorumState.epoch;
  }

  waitForVoters(ids: readonly number[], untilMs: number): void {
    this.#startWait = { untilMs, unheard: new Set(ids), longest: endOf(this.#log) };
  }

  onVoterLogEnd(id: number, end: EpochEnd): void {
    const wait = this.#startWait;
    if (wait?.unheard.delete(id) === true) wait.longest = later(wait.longest, end);
  }

  /** The replica has every record that the leader has committed, and therefore every one that it may have lost. */
  onCaughtUp(): void {
    this.#startWait = null;
  }

  /** Ends the limits that no longer apply. */
  update(nowMs: number): void {
    if (this.#startWait !== null && nowMs >= this.#startWait.untilMs) this.#startWait = null;
    // The end of the log may still be dropped.
    if (this.#log.applyFailure != null) return;
    const { floor } = this.#quorumState;
    if (floor !== null && compareEnds(endOf(this.#log), floor) >= 0) this.#quorumState.clearFloor();
    if (this.rejection !== null && this.#log.endOffset > this.rejection.baseOffset) {
      this.rejection = null;
    }
  }

  nextDeadlineMs(): number {
    return this.#startWait?.untilMs ?? Number.POSITIVE_INFINITY;
  }
}

function later(a: EpochEnd, b: EpochEnd | null): EpochEnd {
  return b !== null && compareEnds(b, a) > 0 ? b : a;
}
