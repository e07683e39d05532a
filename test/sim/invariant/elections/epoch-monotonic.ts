/**
 * A controller's epoch never decreases, and equals the stored epoch. A repair may lose epochs in
 * which the controller knew no leader. An older copy of the disk may lose any epoch, but the
 * controller then replicates nothing for a replaced leader.
 */

import {
  type Invariant,
  InvariantBroken,
  type LostWrites,
  type ReplicaView,
} from "../../world/observation.ts";

export class EpochMonotonic implements Invariant {
  readonly name = "epoch-monotonic";
  readonly #instances = new Map<number, { readonly instance: number; readonly epoch: number }>();
  readonly #durable = new Map<number, number>();
  /** By controller: the last epoch whose leader it has known. */
  readonly #withLeader = new Map<number, number>();

  onReplica({ id, instance, epoch, storedEpoch, changes }: ReplicaView): void {
    if (epoch !== storedEpoch) {
      this.#fail(`${id} acts in epoch ${epoch} and has stored ${storedEpoch}`);
    }
    const before = this.#instances.get(id);
    if (before?.instance === instance && epoch < before.epoch) {
      this.#fail(`${id} goes from epoch ${before.epoch} to ${epoch}`);
    }
    const durable = this.#durable.get(id) ?? 0;
    if (epoch < durable) this.#fail(`${id} lost epoch ${durable} and is in ${epoch}`);
    const withLeader = this.#withLeader.get(id) ?? 0;
    if (epoch < withLeader && changes.some(({ kind }) => kind === "appended")) {
      this.#fail(
        `${id} appends in epoch ${epoch}, and has known the leader of epoch ${withLeader}`,
      );
    }
    if (before?.instance !== instance || before.epoch !== epoch)
      this.#instances.set(id, { instance, epoch });
  }

  onDurable({ id, epoch }: { id: number; epoch: number }): void {
    this.#durable.set(id, Math.max(epoch, this.#durable.get(id) ?? 0));
  }

  onReleased({ id, epoch, leaderId }: ReplicaView): void {
    if (leaderId >= 0 && epoch > (this.#withLeader.get(id) ?? 0)) this.#withLeader.set(id, epoch);
  }

  onDiskLost(id: number): void {
    this.#withLeader.delete(id);
    this.#durable.delete(id);
  }

  onWritesLost({ id, isNoticed }: LostWrites): void {
    const kept = Math.min(this.#durable.get(id) ?? 0, this.#withLeader.get(id) ?? 0);
    this.#durable.set(id, isNoticed ? kept : 0);
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}
