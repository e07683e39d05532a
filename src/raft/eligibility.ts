/**
 * Raft assumes that a voter never loses a write and can apply every record. This file tracks the
 * three situations in which a voter cannot be sure of that:
 * - It has just started, and may have lost its last writes. It waits for the other voters to report
 *   where their logs end (`StartWait`).
 * - It has just started as the only voter, but its disk may be an old copy from before other voters
 *   were added. It listens for them for a moment (`waitAsSoleVoter`).
 * - It could not apply a batch from the leader, and has dropped it (`Rejection`).
 *
 * Normally the wait ends soon after the start, and nothing here has any effect afterwards.
 * `Replica` calls `update` as it handles events, and `vote-rules.ts` reads the getters to decide
 * whether to withhold a vote.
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
  readonly error: Error;
  /** The replica fetches nothing from this leader until then. */
  readonly retryAtMs: number;
}

/**
 * The start wait. A voter may have lost its last writes without any sign, because a damaged last
 * transaction looks like one that a crash has interrupted. For example:
 * 1. Voters 1 and 2 commit the record at offset 119. Voter 3 does not have it.
 * 2. All three restart, and voter 2 has lost the record.
 * 3. Voter 3 asks for votes first. Its log is as long as that of voter 2, so Raft would let voter 2
 *    elect it, and the committed record would be lost.
 *
 * A voter therefore first collects the log ends of all other voters, and grants no vote meanwhile.
 * It then votes only for a log that is as long as the longest of them. Each phase has a timeout, so
 * that a voter that is down cannot block elections.
 */
interface StartWait {
  readonly durationMs: number;
  readonly voterCount: number;
  untilMs: number;
  /** The voters that have not reported the end of their log. */
  readonly unheard: Set<number>;
  /**
   * The unheard voters that have not reported their epoch either. An Apache follower reports only
   * its epoch.
   */
  readonly withoutEpoch: Set<number>;
  longest: EpochEnd;
}

/** What another voter has reported. */
export interface VoterPosition {
  readonly id: number;
  readonly epoch: number;
  /** The end of the voter's log, or its floor if that is later. */
  readonly logEnd: EpochEnd;
  readonly isLeader: boolean;
  /** True for an Apache follower, which reveals only its epoch. `logEnd` then means nothing. */
  readonly isLogUnknown?: boolean | undefined;
  /**
   * The high watermark of an Apache leader, whose fetch responses may not carry it until the next
   * records.
   */
  readonly highWatermark?: number | undefined;
}

export class Eligibility {
  readonly #log: RaftLog;
  readonly #quorumState: QuorumState;
  readonly #timing: RaftTiming;
  #startWait: StartWait | null = null;
  /**
   * The highest epoch that another voter has reported during the start wait. This voter may have
   * voted in it.
   */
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

  /** The end of the log, or the floor (see `ElectionState.floor`) if that is later. */
  get logEnd(): EpochEnd {
    return later(endOf(this.#log), this.#quorumState.floor);
  }

  /** The voters that have not reported their logs yet during the start wait. */
  get unheardVoters(): readonly number[] {
    return [...(this.#startWait?.unheard ?? [])];
  }

  get waitsAsSoleVoter(): boolean {
    return this.#soleUntilMs !== null;
  }

  /**
   * True if the wait of a sole voter has revealed another leader or a longer log. A real sole voter
   * would find neither, so the storage of this replica is an outdated copy.
   */
  get isOvertaken(): boolean {
    const isFollower = this.#quorumState.role.kind === "follower";
    return this.waitsAsSoleVoter && (this.#isOvertaken || isFollower);
  }

  /**
   * Whether this voter may fetch and confirm reads. Suppose that voter 2 has helped to elect voter
   * 3 in epoch 8, and has lost that vote in a crash. It starts as a follower of leader 1 in
   * epoch 7. With its acknowledgements, the replaced leader could commit records that leader 3
   * lacks. So voter 2 waits until it knows the epochs of enough voters to rule that out.
   */
  get mayAcknowledge(): boolean {
    return this.#mayAcknowledge;
  }

  /**
   * False if this voter may have voted in the current epoch before its start, and lost the vote.
   */
  get isVoteUnused(): boolean {
    return this.#quorumState.epoch > this.#reportedEpoch;
  }

  /**
   * The end of the longest log that this voter has heard of since its start; null once that no
   * longer limits its vote.
   */
  get longestReportedLog(): EpochEnd | null {
    return this.#startWait?.longest ?? null;
  }

  /** Whether this replica rejects a batch of its current leader. */
  get rejectsLeader(): boolean {
    return this.rejection?.leaderEpoch === this.#quorumState.epoch;
  }

  /** Begins the start wait. `ids` are the other voters, and `durationMs` applies to each phase. */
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
   * Keeps a sole voter from leading until `untilMs`. Its disk may have been restored from a time
   * before other voters were added, and they would follow it if it led. The wait gives them time to
   * announce their leader or to ask for its vote.
   */
  waitAsSoleVoter(untilMs: number): void {
    this.#soleUntilMs = untilMs;
  }

  /** Called when a request shows where another controller's log ends. See `isOvertaken`. */
  onOtherLog(logEnd: EpochEnd): void {
    if (this.waitsAsSoleVoter && compareEnds(logEnd, this.logEnd) > 0) this.#isOvertaken = true;
  }

  /** Records a voter's report for the start wait. Returns false if we were not waiting for it. */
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

  /** Ends the start wait. The replica has all committed records, including any that it had lost. */
  onCaughtUp(): void {
    this.#startWait = null;
  }

  /**
   * Ends the waits that have expired, and clears the floor and the rejection once the log has
   * caught up with them.
   */
  update(nowMs: number): void {
    if (nowMs >= (this.#soleUntilMs ?? nowMs) && !this.isOvertaken) this.#soleUntilMs = null;
    const started = this.#startWait;
    if (started !== null && started.unheard.size > 0 && nowMs >= started.untilMs)
      this.#limitVote(started, nowMs);
    if (started !== null && nowMs >= started.untilMs) this.#startWait = null;
    const { role } = this.#quorumState;
    // A follower that may not acknowledge does not fetch, so keep its fetch timeout from running.
    if (!this.#mayAcknowledge && role.kind === "follower") role.fetchedAtMs = nowMs;
    const wait = this.#startWait;
    // If this voter and those with an unknown epoch are a majority, they may have elected a newer
    // leader.
    this.#mayAcknowledge =
      wait === null || wait.withoutEpoch.size + 1 < majorityOf(wait.voterCount);
    // The checks below ask how far the log reaches. If it contains a batch that cannot be applied,
    // it may be about to be truncated, so they have to wait.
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
   * Begins the second phase of the start wait, in which the longest reported log limits the vote.
   * The phase must last until the voter with that log has started an election, so it grows with the
   * election timeout. A new epoch does not extend it: if that voter cannot read its log, it would
   * be elected again and again.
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
