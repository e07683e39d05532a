/**
 * A batch is on the disks of a majority of the voters when it is committed. A lost disk counts for the batches that it held,
 * because its voter had acknowledged them. So does a log that was damaged or discarded.
 */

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
  /** The last view of each controller with the disk that belongs to its vote. */
  readonly #views = new Map<number, ReplicaView>();
  /** The logs that voters have lost, by base offset. */
  readonly #lost: { readonly id: number; readonly entries: ReadonlyMap<number, Entry> }[] = [];

  onWritesLost({ id, entries }: LostWrites): void {
    this.#lost.push({ id, entries: new Map(entries.map((entry) => [entry.baseOffset, entry])) });
  }

  onReplica(view: ReplicaView): void {
    if (!view.hasLostDisk) this.#views.set(view.id, view);
  }

  onCommitted(entry: CommittedEntry, by: ReplicaView): void {
    const holders = [...this.#views.values()].filter(
      ({ id, log, durableEndOffset }) =>
        by.voters.includes(id) &&
        ((entry.lastOffset < durableEndOffset &&
          isSameEntry(log.entryAt(entry.baseOffset), entry)) ||
          this.#hasLost(id, entry)),
    );
    if (holders.length * 2 > by.voters.length) return;
    const where = holders.map(({ id }) => id).join(", ") || "none";
    const fact = `${by.id} commits offset ${entry.baseOffset}, which only ${where} of ${by.voters.length} has on disk`;
    throw new InvariantBroken(this.name, fact);
  }

  #hasLost(voterId: number, entry: Entry): boolean {
    return this.#lost.some(
      ({ id, entries }) =>
        id === voterId && isSameEntry(entries.get(entry.baseOffset) ?? null, entry),
    );
  }
}
