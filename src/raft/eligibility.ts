/**
 * What a voter knows beyond Raft's state: the waits after its start, and a batch that it has rejected. `vote-rules.ts` decides
 * about votes from these facts.
 */

import { majorityOf } from "./progress/high-watermark.ts";
import type { QuorumState } from "./quorum-state.ts";
import { compareEnds, type EpochEnd, endOf, type RaftLog } from "./storage/raft-log.ts";
import { addedElectionTimeoutMs, type RaftTiming } from "./timeouts/timing.ts";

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
 * After a start, the last records and votes may be lost without a trace: a damaged last transaction looks like an interrupted
 * one. The voter therefore compares its log and its epoch with those of all others before it takes part in an election.
 */
interface StartWait {
  readonly durationMs: number;
  readonly voterCount: number;
  untilMs: number;
  readonly unheard: Set<number>;
  /** Those of them that have not reported their epoch either. */
  readonly withoutEpoch: Set<number>;
  longest: EpochEnd;
}

/** What another voter has reported. */
export interface VoterPosition {
  readonly id: number;
  readonly epoch: number;
  /** The end of the voter's log, or of the log that it has lost and not fetched again. */
  readonly logEnd: EpochEnd;
  readonly isLeader: boolean;
  /** True for an Apache follower, which reveals only its epoch. `logEnd` then means nothing. */
  readonly isLogUnknown?: boolean | undefined;
  /** That of an Apache leader, which may send it only with the next records. */
  readonly highWatermark?: number | undefined;
}

export class Eligibility {
  readonly #log: RaftLog;
  readonly #quorumState: QuorumState;
  readonly #timing: RaftTiming;
  #startWait: StartWait | null = null;
  /** The highest epoch of another voter during the wait. This voter may have voted in it. */
  #reportedEpoch = -1;
  #mayAcknowledge = true;
  /** The end of the wait of a sole voter; null if it does not wait. */
  #soleUntilMs: number | null = null;
  #isOvertaken = false;
  rejection: Rejection | null = null;

  constructor(log: RaftLog, quorumState: QuorumState, timing: RaftTiming) {
    this.#log = log;
    this.#quorumState = quorumState;
    this.#timing = timing;
  }

  /** The end of the log, or of the log that this voter has lost and not fetched again. */
  get logEnd(): EpochEnd {
    return later(endOf(this.#log), this.#quorumState.floor);
  }

  /** The voters whose logs this replica still waits to hear of. */
  get unheardVoters(): readonly number[] {
    return [...(this.#startWait?.unheard ?? [])];
  }

  get waitsAsSoleVoter(): boolean {
    return this.#soleUntilMs !== null;
  }

  /** True if that wait has revealed another leader or a longer log. Neither can exist while this replica is the sole voter. */
  get isOvertaken(): boolean {
    const isFollower = this.#quorumState.role.kind === "follower";
    return this.waitsAsSoleVoter && (this.#isOvertaken || isFollower);
  }

  /**
   * False while this voter may have forgotten that it has elected another leader. Its former leader could then commit records
   * and confirm reads with its help.
   */
  get mayAcknowledge(): boolean {
    return this.#mayAcknowledge;
  }

  /** False for an epoch in which this voter may have cast a vote that it has lost. */
  get isVoteUnused(): boolean {
    return this.#quorumState.epoch > this.#reportedEpoch;
  }

  /** The end of the longest log that this voter has heard of since its start; null once that no longer limits its vote. */
  get longestReportedLog(): EpochEnd | null {
    return this.#startWait?.longest ?? null;
  }

  /** Whether this replica rejects a batch of its current leader. */
  get rejectsLeader(): boolean {
    return this.rejection?.leaderEpoch === this.#quorumState.epoch;
  }

  waitForVoters(ids: readonly number[], durationMs: number, nowMs: number): void {
    const longest = endOf(this.#log);
    const untilMs = nowMs + durationMs;
    this.#startWait = {
      durationMs,
      voterCount: ids.length + 1,
      untilMs,
      unheard: new Set(ids),
      withoutEpoch: new Set(ids),
      longest,
    };
  }

  /**
   * The log may be an older copy from before other voters were added. They would follow this replica if it led, so it first gives
   * them the time to announce their leader or to ask for its vote.
   */
  waitAsSoleVoter(untilMs: number): void {
    this.#soleUntilMs = untilMs;
  }

  /** Notes the end of the log of another controller. */
  onOtherLog(logEnd: EpochEnd): void {
    if (this.waitsAsSoleVoter && compareEnds(logEnd, this.logEnd) > 0) this.#isOvertaken = true;
  }

  /** Returns false if this replica does not wait for the voter. */
  onVoterPosition({ id, epoch, logEnd, isLogUnknown }: VoterPosition, nowMs: number): boolean {
    const wait = this.#startWait;
    if (wait?.unheard.has(id) !== true) return false;
    if (wait.withoutEpoch.delete(id)) this.#reportedEpoch = Math.max(this.#reportedEpoch, epoch);
    if (isLogUnknown === true) return true;
    wait.unheard.delete(id);
    wait.longest = later(wait.longest, logEnd);
    if (wait.unheard.size === 0) this.#limitVote(wait, nowMs);
    return true;
  }

  /** The replica has every record that the leader has committed, and therefore every one that it may have lost. */
  onCaughtUp(): void {
    this.#startWait = null;
  }

  /** Ends the limits that no longer apply. */
  update(nowMs: number): void {
    if (nowMs >= (this.#soleUntilMs ?? nowMs) && !this.isOvertaken) this.#soleUntilMs = null;
    const started = this.#startWait;
    if (started !== null && started.unheard.size > 0 && nowMs >= started.untilMs)
      this.#limitVote(started, nowMs);
    if (started !== null && nowMs >= started.untilMs) this.#startWait = null;
    const { role } = this.#quorumState;
    // The time without a fetch says nothing about the leader.
    if (!this.#mayAcknowledge && role.kind === "follower") role.fetchedMs = nowMs;
    const wait = this.#startWait;
    // This voter and the unheard ones must be too few to have elected a leader.
    this.#mayAcknowledge =
      wait === null || wait.withoutEpoch.size + 1 < majorityOf(wait.voterCount);
    // The end of the log may still be dropped.
    if (this.#log.applyFailure != null) return;
    const { floor } = this.#quorumState;
    if (floor !== null && compareEnds(endOf(this.#log), floor) >= 0) this.#quorumState.clearFloor();
    if (this.rejection !== null && this.#log.endOffset > this.rejection.baseOffset) {
      this.rejection = null;
    }
  }

  nextDeadlineMs(): number {
    return this.#startWait?.untilMs ?? this.#soleUntilMs ?? Number.POSITIVE_INFINITY;
  }

  /**
   * The longest reported log limits the vote for another wait, because its voter can only be elected from now on. That voter
   * stands after its election timeout, which grows with the elections that have failed. A new epoch does not extend the wait:
   * a voter that cannot read its longer log would be elected again and again.
   */
  #limitVote(wait: StartWait, nowMs: number): void {
    wait.unheard.clear();
    wait.withoutEpoch.clear();
    const failedElections =
      Math.max(this.#quorumState.epoch, this.#reportedEpoch) - wait.longest.epoch - 1;
    wait.untilMs = nowMs + wait.durationMs + addedElectionTimeoutMs(this.#timing, failedElections);
  }
}

function later(a: EpochEnd, b: EpochEnd | null): EpochEnd {
  return b !== null && compareEnds(b, a) > 0 ? b : a;
}
