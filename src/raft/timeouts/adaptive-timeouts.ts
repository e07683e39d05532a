/**
 * The timeouts that adapt to the leader: how long its silence is tolerated before the voters elect another one.
 *
 * Two observations change them:
 * - Response times. The usual intervals and delays of the leader's messages determine how soon a follower notices that a
 *   message is missing, like the retransmission timeout of TCP (RFC 6298). A busy machine delays messages, which makes the
 *   followers slower to suspect the leader. The round trip of the network is estimated separately, because it has no long tail.
 * - Fruitless leaders. A leader that was replaced because it was silent, and had achieved nothing by then, was probably busy
 *   or had a slow disk. The next one would be, too, so each such replacement doubles the timeouts. They return by one step
 *   after a time in which no leader has needed that step. This time is fixed: if it grew with the timeouts, occasional
 *   faults of the network would add steps faster than they expire. The highest steps also end with the first leader that is
 *   lost after it has worked.
 */

import type { RaftTiming } from "./timing.ts";

/** The upper limit of the doubled timeouts. */
const MAX_TIMEOUT_MS = 60_000;
/** Each fruitless leader multiplies the silence that is tolerated by this, until it equals the fetch timeout. */
const SILENCE_FACTOR = 8;
/** Number of deviations above the mean that still count as usual. */
const USUAL_DEVIATIONS = 4;
/** Delays have a long tail on a busy machine: pauses are up to several times longer than the usual delay. */
const TAIL_FACTOR = 4;
/** Longer than a round trip between continents. The rest of a response time counts as a delay. */
const MAX_ROUND_TRIP_MS = 300;
/** A step is taken back when it was not needed for this many configured fetch timeouts. */
const TIMEOUTS_PER_STEP = 30;
/** A leader without committed records counts as fruitless only in its first fetch timeouts. Later it was just idle. */
const TIMEOUTS_WITHOUT_COMMIT = 10;
/** The steps that remain after the loss of a leader that has worked. */
const LASTING_STEPS = 2;

/** A leader that is silent for up to this many fetch timeouts may just be slow. */
const MAX_SILENCE = 4;

/** How a leader that was lost has performed. */
interface LostLeader {
  /** Time from its election until its loss. */
  readonly tenureMs: number;
  /** Whether it has committed more than the control records at the start of its epoch. */
  readonly hasCommitted: boolean;
}

export class AdaptiveTimeouts {
  readonly #timing: RaftTiming;
  /** Time between responses to fetches. */
  readonly #interval: Average;
  /** How much later than expected messages arrive, beyond the round trip. */
  readonly #delay = new Average(0);
  #roundTripMs = 0;
  /** Number of doublings. */
  #steps = 0;
  /** When the timeouts were last changed, or their last step was needed. */
  #changedMs = Number.NEGATIVE_INFINITY;
  /** The last call of `onWorkingLeader`. */
  #workingEpoch = -1;
  #workingMs = 0;

  constructor(timing: RaftTiming) {
    this.#timing = timing;
    this.#interval = new Average(timing.fetchMaxWaitMs);
  }

  /** How long a follower waits for a response of the leader before it starts an election. */
  get fetchTimeoutMs(): number {
    return this.#lengthen(this.#timing.fetchTimeoutMs);
  }

  get requestTimeoutMs(): number {
    return this.#lengthen(this.#timing.requestTimeoutMs);
  }

  /** The timeout of a follower's requests. It gives up the leader when one fails, so they last until the fetch timeout. */
  get followerRequestTimeoutMs(): number {
    return Math.max(this.requestTimeoutMs, this.fetchTimeoutMs);
  }

  /** How long a leader continues without fetches from a majority. */
  get checkQuorumMs(): number {
    return this.fetchTimeoutMs * 1.5;
  }

  /** The shortest recent time in which another voter has responded, in whole milliseconds. 0 until it is measured. */
  get roundTripMs(): number {
    return Math.floor(this.#roundTripMs);
  }

  /** The silence after which a follower asks the leader whether it is alive. */
  get unusualIntervalMs(): number {
    const { minLeaderCheckMs, fetchMaxWaitMs } = this.#timing;
    return Math.min(Math.max(this.#interval.usualMaximum, minLeaderCheckMs), 2 * fetchMaxWaitMs);
  }

  /** How long the leader may take to answer that it is alive. */
  get leaderCheckTimeoutMs(): number {
    const usualMs = this.roundTripMs + TAIL_FACTOR * this.#delay.usualMaximum;
    const learnedMs = this.#timing.leaderCheckTimeoutMs + usualMs;
    return Math.min(learnedMs * SILENCE_FACTOR ** this.#steps, this.fetchTimeoutMs);
  }

  /** The leader has responded to a fetch, `intervalMs` after its previous response. */
  onFetchResponse(intervalMs: number): void {
    this.#interval.add(intervalMs);
    // A response before fetchMaxWaitMs was triggered by records at an unknown time, so its delay is unknown.
    const delayMs = intervalMs - this.#timing.fetchMaxWaitMs;
    if (delayMs >= 0) this.onLeaderResponse(delayMs);
  }

  /** A request to the leader has taken this time, without the time for which it was parked. */
  onLeaderResponse(responseMs: number): void {
    this.onRoundTrip(responseMs);
    this.#delay.add(responseMs - this.roundTripMs);
  }

  /** Another voter has reacted to a message after this time. The estimate falls at once, and rises slowly. */
  onRoundTrip(elapsedMs: number): void {
    const sampleMs = Math.min(elapsedMs, MAX_ROUND_TRIP_MS);
    this.#roundTripMs = Math.min(sampleMs, this.#roundTripMs + (sampleMs - this.#roundTripMs) / 8);
  }

  /** A timer of this replica was late by this time. */
  onDelay(delayMs: number): void {
    this.#delay.add(delayMs);
  }

  /** A leader that this replica had given up has sent a message after `silentMs`: the timeouts were too short for it. */
  onLeaderAlive(silentMs: number, nowMs: number): void {
    this.#delay.add(silentMs);
    // After a much longer time this replica was probably suspended itself.
    const isTimeoutTooShort =
      silentMs >= this.fetchTimeoutMs && silentMs < MAX_SILENCE * this.fetchTimeoutMs;
    if (isTimeoutTooShort) this.#double(nowMs);
  }

  /** The leader has committed in its epoch and has contact with its followers. */
  onWorkingLeader(epoch: number, nowMs: number): void {
    const silentMs = epoch === this.#workingEpoch ? nowMs - this.#workingMs : 0;
    this.#workingEpoch = epoch;
    this.#workingMs = nowMs;
    if (this.#steps === 0) return;
    const { fetchTimeoutMs } = this.#timing;
    if (silentMs >= fetchTimeoutMs * 2 ** (this.#steps - 1)) this.#changedMs = nowMs;
    if (nowMs - this.#changedMs < TIMEOUTS_PER_STEP * fetchTimeoutMs) return;
    this.#steps -= 1;
    this.#changedMs = nowMs;
  }

  /** Another leader was elected because the previous one was silent. */
  onSilentLeaderReplaced({ tenureMs, hasCommitted }: LostLeader, nowMs: number): void {
    const { fetchTimeoutMs } = this;
    const wasFruitless = !hasCommitted && tenureMs < TIMEOUTS_WITHOUT_COMMIT * fetchTimeoutMs;
    // Measured by the doubled timeout, ever longer tenures would count as short.
    if (wasFruitless || tenureMs < this.#timing.fetchTimeoutMs) this.#double(nowMs);
    else this.#steps = Math.min(this.#steps, LASTING_STEPS);
  }

  /** This replica has resigned as the leader because a majority did not fetch in time. */
  onResignedWithoutMajority(nowMs: number): void {
    this.#double(nowMs);
  }

  #double(nowMs: number): void {
    if (this.fetchTimeoutMs < MAX_TIMEOUT_MS) this.#steps += 1;
    this.#changedMs = nowMs;
  }

  #lengthen(timeoutMs: number): number {
    return this.#steps === 0
      ? timeoutMs
      : Math.max(timeoutMs, Math.min(timeoutMs * 2 ** this.#steps, MAX_TIMEOUT_MS));
  }
}

/** The exponentially weighted mean and mean deviation of a duration, with the weights of RFC 6298. */
class Average {
  #mean: number;
  #deviation = 0;

  constructor(mean: number) {
    this.#mean = mean;
  }

  /** In whole milliseconds, like the clock: a deadline between two of its times would never be due. */
  get usualMaximum(): number {
    return Math.ceil(this.#mean + USUAL_DEVIATIONS * this.#deviation);
  }

  add(value: number): void {
    const difference = value - this.#mean;
    this.#mean += difference / 8;
    this.#deviation += (Math.abs(difference) - this.#deviation) / 4;
  }
}
