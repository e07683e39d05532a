/**
 * Adapts how long the voters tolerate a silent leader. A short timeout gives a fast failover, but
 * deposes healthy leaders on a slow network or disk. Two mechanisms, both borrowed from TCP, choose
 * the value:
 *
 * Measurement shortens it. A follower estimates the usual response time as in RFC 6298, and
 * suspects its leader when a check takes much longer, at the latest after the configured fetch
 * timeout. The round trip of the network is estimated separately, because it varies much less than
 * the delays of a busy machine.
 *
 * Backoff lengthens it. Suppose that the disks need 3 s for a write, so that every leader misses
 * the fetch timeout of 2 s. Each expiry adds a step. The first step turns the early suspicion off,
 * which leaves Kafka's behaviour. Each further step doubles the timeouts, until a leader can
 * commit. A series of timely fetches removes all steps.
 */

import { nextRoundTripMs } from "../progress/round-trips.ts";
import type { RaftTiming } from "./timing.ts";

/** The upper limit of the doubled timeouts. */
const MAX_TIMEOUT_MS = 60_000;
/** Number of deviations above the mean that still count as usual. */
const USUAL_DEVIATIONS = 4;
/**
 * Delays have a long tail on a busy machine: pauses are up to several times longer than the usual
 * delay.
 */
const TAIL_FACTOR = 4;
/** This many fetches in a row, each within the configured fetch timeout, end the backoff. */
const TIMELY_FETCHES = 8;

export class AdaptiveTimeouts {
  readonly #timing: RaftTiming;
  /** Time between responses to fetches. */
  readonly #interval: Average;
  /** How much later than expected messages arrive, beyond the round trip. */
  readonly #delay = new Average(0);
  #roundTripMs = 0;
  /** The steps of the backoff. */
  #steps = 0;
  #timelyFetches = 0;
  /** The argument of the last call of `onExpiry`. */
  #silentSinceMs: number | null = null;
  /** The last call of `onWorkingLeader`. */
  #workingEpoch = -1;
  #workingAtMs = 0;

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

  /**
   * The timeout of a follower's requests. It gives up the leader when one fails, so they last until
   * the fetch timeout.
   */
  get followerRequestTimeoutMs(): number {
    return Math.max(this.requestTimeoutMs, this.fetchTimeoutMs);
  }

  /** How long a leader continues without fetches from a majority. */
  get checkQuorumMs(): number {
    return this.fetchTimeoutMs * 1.5;
  }

  /**
   * The shortest recent time in which another voter has responded, in whole milliseconds. 0 until
   * it is measured.
   */
  get roundTripMs(): number {
    return Math.floor(this.#roundTripMs);
  }

  /** After this much silence a follower checks whether the leader is alive. */
  get unusualIntervalMs(): number {
    const { minLeaderCheckMs, fetchMaxWaitMs } = this.#timing;
    return Math.min(Math.max(this.#interval.usualMaximum, minLeaderCheckMs), 2 * fetchMaxWaitMs);
  }

  /** How long the leader may take to answer that it is alive. */
  get leaderCheckTimeoutMs(): number {
    if (this.#steps > 0) return this.fetchTimeoutMs;
    const usualMs = this.roundTripMs + TAIL_FACTOR * this.#delay.usualMaximum;
    return Math.min(this.#timing.leaderCheckTimeoutMs + usualMs, this.fetchTimeoutMs);
  }

  /** The leader has responded to a fetch, `intervalMs` after its previous response. */
  onFetchResponse(intervalMs: number): void {
    this.#interval.add(intervalMs);
    // A response before fetchMaxWaitMs was triggered by records at an unknown time, so its delay is
    // unknown.
    const delayMs = intervalMs - this.#timing.fetchMaxWaitMs;
    if (delayMs >= 0) this.onLeaderResponse(delayMs);
  }

  /** A request to the leader has taken this time, without the time for which it has waited. */
  onLeaderResponse(responseMs: number): void {
    this.onRoundTrip(responseMs);
    this.#delay.add(responseMs - this.roundTripMs);
  }

  /** Another voter has reacted to a message after this time. */
  onRoundTrip(elapsedMs: number): void {
    this.#roundTripMs = nextRoundTripMs(this.#roundTripMs, elapsedMs);
  }

  /**
   * A timer of this replica, or a message of a leader that it had given up, was late by this time.
   */
  onDelay(delayMs: number): void {
    this.#delay.add(delayMs);
  }

  /**
   * Adds a step of backoff, because a follower has given up its leader, or a leader its followers.
   * A follower that is cut off returns to the same leader after each lost pre-vote, so calls with
   * the same `silentSinceMs` count only once.
   */
  onExpiry(silentSinceMs: number): void {
    if (silentSinceMs === this.#silentSinceMs) return;
    this.#silentSinceMs = silentSinceMs;
    this.#timelyFetches = 0;
    if (this.fetchTimeoutMs < MAX_TIMEOUT_MS) this.#steps += 1;
  }

  /** A fetch has succeeded, and the leader has committed in its epoch. */
  onWorkingLeader(epoch: number, nowMs: number): void {
    const silentMs = epoch === this.#workingEpoch ? nowMs - this.#workingAtMs : 0;
    this.#workingEpoch = epoch;
    this.#workingAtMs = nowMs;
    this.#timelyFetches = silentMs < this.#timing.fetchTimeoutMs ? this.#timelyFetches + 1 : 0;
    if (this.#timelyFetches >= TIMELY_FETCHES) this.#steps = 0;
  }

  #lengthen(timeoutMs: number): number {
    if (this.#steps <= 1) return timeoutMs;
    return Math.max(timeoutMs, Math.min(timeoutMs * 2 ** (this.#steps - 1), MAX_TIMEOUT_MS));
  }
}

/**
 * The exponentially weighted mean and mean deviation of a duration, with the weights of RFC 6298.
 */
class Average {
  #mean: number;
  #deviation = 0;

  constructor(mean: number) {
    this.#mean = mean;
  }

  /**
   * Rounded to whole milliseconds, like the clock. A deadline between two ticks of the clock would
   * never become due.
   */
  get usualMaximum(): number {
    return Math.ceil(this.#mean + USUAL_DEVIATIONS * this.#deviation);
  }

  add(value: number): void {
    const difference = value - this.#mean;
    this.#mean += difference / 8;
    this.#deviation += (Math.abs(difference) - this.#deviation) / 4;
  }
}
