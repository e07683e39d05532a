/**
 * A batch is on the disks of a majority of the voters when it is committed. A lost disk counts for
 * the batches that it held, because its voter had acknowledged them. So does a log that was damaged
 * or discarded.
 */

import type { ReplicaKey } from "../../../../src/raft/membership/voter-set.ts";
import { nameOf } from "../../voters/voter-sets.ts";
import { isSameEntry } from "../../world/committed-history.ts";
import {
  type CommittedEntry,
  type Entry,
  type Invariant,
  InvariantBroken,
  type LostWrites,
  type ReplicaView,
} from "../../world/observation.ts";

export class CommittedOnMajority implements Invariant {
  readonly name = "committed-on-majority";
  /** The last view of each controller with each of its disks. */
  readonly #views = new Map<string, ReplicaView>();
  /** The logs that voters have lost, by base offset. */
  readonly #lost: { readonly id: number; readonly entries: ReadonlyMap<number, Entry> }[] = [];

  onWritesLost({ id, entries }: LostWrites): void {
    this.#lost.push({ id, entries: new Map(entries.map((entry) => [entry.baseOffset, entry])) });
  }

  onReplica(view: ReplicaView): void {
    this.#views.set(nameOf(view), view);
  }

  /**
   * The leader has used the set that applied at the batch, or a later one. It may have appended
   * another one since.
   */
  onCommitted(entry: CommittedEntry, by: ReplicaView): void {
    const first = by.voterSets.findLastIndex(({ offset }) => offset <= entry.baseOffset);
    let fact = "";
    for (const { voters } of by.voterSets.slice(first)) {
      const holders = voters.filter((voter) => this.#holds(voter, entry));
      if (holders.length * 2 > voters.length) return;
      const where = holders.map(({ id }) => id).join(", ") || "none";
      fact = `${by.id} commits offset ${entry.baseOffset}, which only ${where} of ${voters.length} has on disk`;
    }
    throw new InvariantBroken(this.name, fact);
  }

  #holds(voter: ReplicaKey, entry: Entry): boolean {
    const view = this.#views.get(nameOf(voter));
    if (view === undefined) return false;
    const isDurable = entry.lastOffset < view.durableEndOffset;
    return (
      (isDurable && isSameEntry(view.log.entryAt(entry.baseOffset), entry)) ||
      this.#hasLost(voter.id, entry)
    );
  }

  #hasLost(voterId: number, entry: Entry): boolean {
    return this.#lost.some(
      ({ id, entries }) =>
        id === voterId && isSameEntry(entries.get(entry.baseOffset) ?? null, entry),
    );
  }
}
