/**
 * The leader's view of the replicas that fetch from it, voters and observers, by id and directory
 * id.
 */

import { assert } from "../../base/assert.ts";
import { SeededMap } from "../../base/seeded-keys.ts";
import type { Uuid } from "../../base/uuid.ts";
import { isReplicaOf, type ReplicaKey, type Voter } from "../membership/voter-set.ts";
import { reachedByMajority } from "./high-watermark.ts";

/** The state of the ConfirmLeader requests to one voter (see `read-barrier.ts`). */
export interface Confirmations extends ReplicaKey {
  /** The newest read barrier that the voter has confirmed. */
  confirmedBarrier: number;
  /** The read barrier of the request in flight; null when there is none. */
  requestedBarrier: number | null;
  /** Time of the last confirmation; -1 for never. */
  confirmedAtMs: number;
  /** The earliest time of the next request after a failed one. */
  retryAtMs: number;
}

export interface ReplicaProgress extends ReplicaKey {
  /** End of the replica's log; -1 while unknown. */
  endOffset: number;
  /** End of the replica's log once it has appended the last response. */
  sentEndOffset: number;
  /** Time of the last fetch; -1 if it has not fetched from this leader. */
  lastFetchMs: number;
  /** Time of the response to the last fetch of a voter; null while that fetch waits. */
  respondedAtMs: number | null;
  /**
   * The time from a response to a voter until its next fetch (`round-trips.ts`). Infinity until it
   * is measured, and after the voter has failed to confirm a read barrier.
   */
  roundTripMs: number;
  lastCaughtUpMs: number;
  /**
   * Time of the last fetch that had reached the high watermark of the previous response. This shows
   * that a replica keeps up even under load, when an observer never reaches the end of the log,
   * because it gets only committed records.
   */
  hadCommittedAtMs: number;
  /** End of the leader's log at the last fetch. */
  leaderEndOffset: number;
  /**
   * The last high watermark sent to the replica. Needed for versions whose requests do not contain
   * it.
   */
  highWatermarkSent: number;
  readonly confirmations: Confirmations;
  /** An observer has got one response that contains the leader's endpoints. */
  hasLeaderEndpoints: boolean;
  /**
   * An observer waits for a snapshot with at least this end offset; null while it does not wait.
   */
  wantedSnapshotOffset: number | null;
}

/** Further observers are served, but their progress is not tracked. */
const MAX_OBSERVERS = 5000;
/** Each fetch searches all entries of its id, so a client must not be able to create many. */
const MAX_DIRECTORIES_PER_ID = 64;

export class LeaderProgress {
  /** By id. Several directory ids under one id are rare. */
  readonly #replicas = new SeededMap<number, ReplicaProgress[]>();
  #count = 0;

  get size(): number {
    return this.#count;
  }

  get({ id, directoryId }: ReplicaKey): ReplicaProgress | undefined {
    return this.#replicas.get(id)?.find((progress) => progress.directoryId === directoryId);
  }

  withId(id: number): readonly ReplicaProgress[] {
    return this.#replicas.get(id) ?? [];
  }

  /**
   * The progress of a replica. New entries are stored for every voter, and for observers up to
   * `MAX_OBSERVERS`.
   */
  getOrCreate(key: ReplicaKey, isVoter: boolean): ReplicaProgress {
    const known = this.get(key);
    if (known !== undefined) return known;
    const fresh: ReplicaProgress = {
      id: key.id,
      directoryId: key.directoryId,
      endOffset: -1,
      sentEndOffset: -1,
      lastFetchMs: -1,
      respondedAtMs: null,
      roundTripMs: Number.POSITIVE_INFINITY,
      lastCaughtUpMs: -1,
      hadCommittedAtMs: -1,
      leaderEndOffset: -1,
      highWatermarkSent: -1,
      confirmations: {
        id: key.id,
        directoryId: key.directoryId,
        confirmedBarrier: 0,
        requestedBarrier: null,
        confirmedAtMs: -1,
        retryAtMs: 0,
      },
      hasLeaderEndpoints: false,
      wantedSnapshotOffset: null,
    };
    const hasRoom =
      this.#count < MAX_OBSERVERS && this.withId(key.id).length < MAX_DIRECTORIES_PER_ID;
    if (isVoter || hasRoom) this.#add(fresh);
    else fresh.hasLeaderEndpoints = true;
    return fresh;
  }

  /**
   * Continues the progress of a static voter under its directory id. A confirmation in flight no
   * longer counts.
   */
  rekey(key: ReplicaKey, directoryId: Uuid): void {
    const previous = this.get(key);
    if (previous === undefined) return;
    this.#remove(previous);
    const progress = this.getOrCreate({ id: key.id, directoryId }, true);
    Object.assign(progress, previous, { directoryId, confirmations: progress.confirmations });
  }

  /** The replicas that are not in `voters`. */
  observers(voters: readonly Voter[]): ReplicaProgress[] {
    const isVoter = (progress: ReplicaProgress): boolean =>
      voters.some((voter) => isReplicaOf(voter, progress));
    return [...this.#replicas.values()].flat().filter((progress) => !isVoter(progress));
  }

  /**
   * The lowest end offset of the observers that have fetched since `sinceMs`; Infinity when there
   * are none.
   */
  lowestObserverOffset(voters: readonly Voter[], sinceMs: number): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const { lastFetchMs, endOffset } of this.observers(voters)) {
      if (lastFetchMs >= sinceMs) lowest = Math.min(lowest, endOffset);
    }
    return lowest;
  }

  /** Removes observers that have not fetched since `sinceMs`. */
  expireObservers(voters: readonly Voter[], sinceMs: number): void {
    for (const progress of this.observers(voters)) {
      if (progress.lastFetchMs < sinceMs) this.#remove(progress);
    }
  }

  /**
   * The largest `value` that a majority of the voters has reached. `own` is the leader's value,
   * which counts if it is a voter.
   */
  reachedByMajority(
    voters: readonly Voter[],
    self: ReplicaKey,
    own: number,
    value: (progress: ReplicaProgress) => number,
  ): number {
    return reachedByMajority(
      voters.map((voter) => {
        if (isReplicaOf(voter, self)) return own;
        const progress = this.get(voter);
        return progress === undefined ? -1 : value(progress);
      }),
    );
  }

  #add(progress: ReplicaProgress): void {
    const others = this.#replicas.get(progress.id) ?? [];
    this.#replicas.set(progress.id, [...others, progress]);
    this.#count += 1;
  }

  #remove(progress: ReplicaProgress): void {
    const others = (this.#replicas.get(progress.id) ?? []).filter((other) => other !== progress);
    if (others.length === 0) this.#replicas.delete(progress.id);
    else this.#replicas.set(progress.id, others);
    this.#count -= 1;
  }
}

/**
 * Records a fetch at `fetchOffset` from a replica whose log is a prefix of the leader's, which ends
 * at `leaderEndOffset`.
 */
export function updateProgress(
  progress: ReplicaProgress,
  fetchOffset: number,
  leaderEndOffset: number,
  nowMs: number,
): void {
  assert(fetchOffset <= leaderEndOffset, "A prefix of the leader's log cannot be longer than it");
  // The offset decreases if the replica has lost its log (KAFKA-12181).
  progress.endOffset = fetchOffset;
  progress.sentEndOffset = fetchOffset;
  if (fetchOffset >= leaderEndOffset) {
    progress.lastCaughtUpMs = nowMs;
  } else if (progress.leaderEndOffset > 0 && fetchOffset >= progress.leaderEndOffset) {
    progress.lastCaughtUpMs = Math.max(progress.lastFetchMs, progress.lastCaughtUpMs);
  }
  const committed = progress.highWatermarkSent >= 0 ? progress.highWatermarkSent : leaderEndOffset;
  if (fetchOffset >= committed) progress.hadCommittedAtMs = nowMs;
  progress.leaderEndOffset = leaderEndOffset;
  progress.lastFetchMs = nowMs;
}
