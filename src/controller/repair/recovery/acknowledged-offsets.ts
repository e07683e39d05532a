/**
 * How much of the committed log each voter is known to have stored. Raft never truncates committed
 * records, so a voter with a shorter log was set back to an older copy of its storage. The offsets
 * are in memory, and the voters pass them on in their reports.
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

  /** Notes what the fetches of the voters have shown to this leader. */
  observeProgress(): void {
    const replica = this.#replica;
    for (const voter of replica.voters()) {
      const progress = replica.progressOf(voter.id).find((one) => isReplicaOf(voter, one));
      const stored = voter.id === this.#ownId ? replica.highWatermark : (progress?.endOffset ?? 0);
      this.#raise(voter, Math.min(stored, replica.highWatermark));
    }
  }

  /** Adds the offsets of another voter, up to `maxOffset`. */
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

/** The offset of a replica; 0 if it has none. */
export function endOffsetOf(replica: ReplicaKey, offsets: readonly Acknowledged[] = []): number {
  return offsets.find((one) => isReplicaOf(one, replica))?.endOffset ?? 0;
}
