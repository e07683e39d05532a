/** The timeouts and limits of consensus, and the random durations derived from them. */

import type { Prng } from "../../base/prng.ts";

/** Durations in milliseconds. The first seven have Kafka's defaults. */
export interface RaftTiming {
  readonly electionTimeoutMs: number;
  readonly fetchTimeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly retryBackoffMs: number;
  /**
   * The limit of the doubled pause between elections, and the longest pause after a leader has
   * resigned.
   */
  readonly electionBackoffMaxMs: number;
  /** How long the leader lets a fetch wait. */
  readonly fetchMaxWaitMs: number;
  readonly fetchMaxBytes: number;
  /**
   * controller.quorum.fetch.snapshot.max.bytes: the part of a snapshot that a follower requests at
   * once.
   */
  readonly fetchSnapshotMaxBytes: number;
  /** The shortest silence after which a follower checks whether the leader is alive. */
  readonly minLeaderCheckMs: number;
  /** How long the leader may take to answer that it is alive, in addition to the usual delays. */
  readonly leaderCheckTimeoutMs: number;
  /**
   * How long a voter's fetch keeps waiting when only the high watermark has changed. `awaitTurn`
   * can extend it.
   */
  readonly highWatermarkLingerMs: number;
  /**
   * How long the leader waits for the first voters to confirm a read barrier before it asks all
   * others.
   */
  readonly readBarrierLingerMs: number;
  /**
   * How long the leader collects records for a voter that the commit does not need. It is short,
   * because that voter is needed after all if another one has failed.
   */
  readonly recordsLingerMs: number;
  /**
   * A voter whose fetch failed sends its first pre-vote after a random part of this time, so that
   * elections rarely collide. It can be short, because one of two prospective voters defers to the
   * other.
   */
  readonly electionJitterMs: number;
  /**
   * The pause after the first lost round is drawn from [this, 2.5 x this]. It doubles up to
   * electionBackoffMaxMs.
   */
  readonly electionBackoffMs: number;
  /** How long a response without a leader is delayed, because brokers retry without a pause. */
  readonly unknownLeaderWaitMs: number;
  /** An observer that has not fetched for this time is removed. */
  readonly observerExpiryMs: number;
}

export const DEFAULT_TIMING: RaftTiming = {
  electionTimeoutMs: 1000,
  fetchTimeoutMs: 2000,
  requestTimeoutMs: 2000,
  retryBackoffMs: 20,
  electionBackoffMaxMs: 1000,
  fetchMaxWaitMs: 500,
  fetchSnapshotMaxBytes: 1_048_576,
  fetchMaxBytes: 8 * 1024 * 1024,
  minLeaderCheckMs: 50,
  leaderCheckTimeoutMs: 150,
  highWatermarkLingerMs: 20,
  readBarrierLingerMs: 5,
  recordsLingerMs: 10,
  electionJitterMs: 4,
  electionBackoffMs: 20,
  unknownLeaderWaitMs: 50,
  observerExpiryMs: 300_000,
};

/**
 * Later elections do not get more time, so that the quorum recovers soon when its voters respond
 * again.
 */
const MAX_ELECTION_DOUBLINGS = 2;

/**
 * An election timeout, drawn from [t, 2t). `t` is electionTimeoutMs, doubled for each election
 * without a result since the last leader: if the voters need long to store their votes, a fixed
 * timeout would end every election.
 */
export function drawElectionTimeoutMs(
  timing: RaftTiming,
  prng: Prng,
  failedElections: number,
): number {
  const shortest = shortestElectionTimeoutMs(timing, failedElections);
  return shortest + prng.below(Math.max(1, shortest));
}

/** How much longer than usual an election timeout can be after elections without a result. */
export function addedElectionTimeoutMs(timing: RaftTiming, failedElections: number): number {
  return 2 * (shortestElectionTimeoutMs(timing, failedElections) - timing.electionTimeoutMs);
}

function shortestElectionTimeoutMs(timing: RaftTiming, failedElections: number): number {
  const doublings = Math.min(Math.max(failedElections, 0), MAX_ELECTION_DOUBLINGS);
  return timing.electionTimeoutMs * 2 ** doublings;
}

/** The pause before the next round of votes, after `rounds` lost rounds. */
export function drawElectionBackoffMs(timing: RaftTiming, prng: Prng, rounds: number): number {
  if (rounds === 0) return prng.below(timing.electionJitterMs + 1);
  const longest = Math.max(timing.electionBackoffMaxMs, 1);
  const shortest = Math.min(timing.electionBackoffMs * 2 ** (Math.min(rounds, 20) - 1), longest);
  return shortest + prng.below(Math.floor(shortest * 1.5) + 1);
}

/** How often the leader sends BeginQuorumEpoch to a voter that is not fetching. */
export function announceIntervalMs(timing: RaftTiming): number {
  return timing.fetchTimeoutMs / 2;
}
