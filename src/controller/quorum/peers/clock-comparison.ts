/**
 * The rules by which `QuorumClock` decides whether our clock is right, given the times that the
 * other voters have reported.
 */

import { majorityOf } from "../../../raft/progress/high-watermark.ts";

/**
 * Two clocks agree if they differ by at most this much. The gateway stops retrying a change this
 * long before its idempotency key expires, so a new leader with a larger skew could apply the
 * change twice.
 */
export const MAX_CLOCK_SKEW_MS = 5000;

/** The clock of another voter, relative to the clock of this one: positive if it is ahead. */
export interface ClockSample {
  readonly voterId: number;
  readonly offsetMs: number;
  /** The quorum's time relative to our clock, if that voter knows it from an earlier comparison. */
  readonly quorumOffsetMs: number | null;
  /** Half of the round trip. */
  readonly errorMs: number;
}

export interface Verdict {
  /**
   * - `agreed`: a majority agrees with our clock.
   * - `attested`: there is no majority yet, but a voter that knows the quorum's time confirms ours.
   * - `skewed`: the quorum has a different time.
   * - `disputed`: the clocks differ, and no time has a majority.
   */
  readonly kind: "agreed" | "attested" | "skewed" | "disputed";
  /** What to add to the clock of this controller to get the time of the quorum. */
  readonly offsetMs: number;
}

/** Looks for a time that a majority shares, or returns null. `voters` is the size of the quorum. */
export function judgeByMajority(samples: readonly ClockSample[], voters: number): Verdict | null {
  const majority = majorityOf(voters);
  const countNear = (offsetMs: number): number =>
    samples.filter((sample) => isNear(sample.offsetMs - offsetMs, sample)).length;
  if (countNear(0) + 1 >= majority) return { kind: "agreed", offsetMs: 0 };
  const common = samples.find(({ offsetMs }) => countNear(offsetMs) >= majority);
  return common === undefined ? null : { kind: "skewed", offsetMs: common.offsetMs };
}

/** Trusts the first voter that already knows the quorum's time. Returns null if none does. */
export function judgeByWitness(samples: readonly ClockSample[]): Verdict | null {
  for (const sample of samples) {
    const { quorumOffsetMs: offsetMs } = sample;
    if (offsetMs === null) continue;
    if (isNear(offsetMs, sample)) return { kind: "attested", offsetMs: 0 };
    return { kind: "skewed", offsetMs };
  }
  return null;
}

/**
 * Settles a dispute by taking the median. Of two clocks we take the earlier, so that nothing
 * expires too soon and no new token lives too long. Returns null if all the clocks agree.
 */
export function judgeByMedian(samples: readonly ClockSample[]): Verdict | null {
  if (samples.every((sample) => isNear(sample.offsetMs, sample))) return null;
  const offsets = [0, ...samples.map(({ offsetMs }) => offsetMs)].sort((a, b) => a - b);
  return { kind: "disputed", offsetMs: offsets[Math.floor(samples.length / 2)] ?? 0 };
}

/** Whether a stored time lies so far ahead that it must be from a wrong clock. */
export function isInFuture(timestampMs: number, nowMs: number): boolean {
  return timestampMs > nowMs + MAX_CLOCK_SKEW_MS;
}

/** For example "40 s ahead of", for another clock that is 40,000 ms behind. */
export function describeOffset(offsetMs: number): string {
  return `${Math.round(Math.abs(offsetMs) / 1000)} s ${offsetMs < 0 ? "ahead of" : "behind"}`;
}

function isNear(differenceMs: number, { errorMs }: ClockSample): boolean {
  return Math.abs(differenceMs) <= MAX_CLOCK_SKEW_MS + errorMs;
}
