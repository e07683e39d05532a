/**
 * Tracks how much of the committed log each voter has stored, to detect a disk that was restored
 * from an older copy. Raft never truncates committed records, so a voter whose log is shorter than
 * this has lost data. The offsets are kept in memory, and travel in the voters' reports.
 */

import { isReplicaOf, type ReplicaKey } from "../../../raft/membership/voter-set.ts";
import type { LeaderStatus, RoleStatus, VoterStatus } from "../../../raft/replica-views.ts";

export interface Acknowledged extends ReplicaKey {
  readonly endOffset: number;
}

export class AcknowledgedOffsets {
  readonly #replica: RoleStatus & VoterStatus & LeaderStatus;
  readonly #ownId: number;
  /** By node id. */
  readonly #known = new Map<number, Acknowledged>();
  /** Increases with each change of the offsets. */
  version = 0;

  constructor(replica: RoleStatus & VoterStatus & LeaderStatus, ownId: number) {
    this.#replica = replica;
    this.#ownId = ownId;
  }

  get all(): Acknowledged[] {
    return [...this.#known.values()];
  }

  /** On the leader, updates the offsets from the voters' fetches. */
  observeProgress(): void {
    const replica = this.#replica;
    for (const voter of replica.voters()) {
      const progress = replica.progressOf(voter.id).find((one) => isReplicaOf(voter, one));
      const stored = voter.id === this.#ownId ? replica.highWatermark : (progress?.endOffset ?? 0);
      this.#raise(voter, Math.min(stored, replica.highWatermark));
    }
  }

  /** Takes in the offsets that another voter has reported, capped at `maxOffset`. */
  merge(reported: readonly Acknowledged[], maxOffset: number): void {
    for (const voter of this.#replica.voters()) {
      this.#raise(voter, Math.min(endOffsetOf(voter, reported), maxOffset));
    }
  }

  #raise({ id, directoryId }: ReplicaKey, endOffset: number): void {
    const known = this.#known.get(id);
    if (endOffset <= (known?.directoryId === directoryId ? known.endOffset : 0)) return;
    this.#known.set(id, { id, directoryId, endOffset });
    this.version += 1;
  }
}

/** Looks up a replica in `offsets`. Returns 0 if it is not listed. */
export function endOffsetOf(replica: ReplicaKey, offsets: readonly Acknowledged[] = []): number {
  return offsets.find((one) => isReplicaOf(one, replica))?.endOffset ?? 0;
}
