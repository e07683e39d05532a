/**
 * The leader of a partition has each message that was acknowledged up to its epoch, and waits for
 * each member of the committed ISR and ELR.
 */

import type { Partition } from "../../../../examples/broker/partition.ts";
import type { HttpWorld } from "../world.ts";

interface Acknowledged {
  readonly offset: number;
  readonly value: string;
  readonly leaderEpoch: number;
}

export class Leaders {
  readonly #world: HttpWorld;
  readonly #running: () => readonly Partition[];
  /** By partition. */
  readonly #acknowledged = new Map<number, Acknowledged[]>();

  /** `running` returns the replicas of one topic on all running brokers. */
  constructor(world: HttpWorld, running: () => readonly Partition[]) {
    this.#world = world;
    this.#running = running;
    world.committed.listeners.push(() => this.check());
  }

  acknowledgedCount(partitionId: number): number {
    return this.#acknowledged.get(partitionId)?.length ?? 0;
  }

  onAcknowledged(partitionId: number, message: Acknowledged): void {
    this.#acknowledged.set(partitionId, [...(this.#acknowledged.get(partitionId) ?? []), message]);
    this.#world.coverage.count("message acknowledged");
    this.check();
  }

  /** To be called when a broker has got a new role or ISR. */
  check(): void {
    const world = this.#world;
    for (const { replica, log } of this.#running()) {
      if (!replica.isLeader) continue;
      const { topicId, partitionId, leaderId, leaderEpoch, requiredIds } = replica;
      const leader = `broker ${leaderId} leads partition ${partitionId} in epoch ${leaderEpoch}`;
      const lost = this.#acknowledged
        .get(partitionId)
        ?.find(
          (one) => one.leaderEpoch <= leaderEpoch && log.messages[one.offset]?.value !== one.value,
        );
      if (lost !== undefined)
        world.fail("acknowledged-messages-stay", `${leader} without offset ${lost.offset}`);
      const committed = world.committed.view.partition(topicId, partitionId)!;
      const { isr, elr } = committed;
      const isIgnored = [...isr, ...elr].some((id) => !requiredIds.includes(id));
      if (committed.leaderEpoch === leaderEpoch && isIgnored)
        world.fail(
          "leader-awaits-isr",
          `${leader} with the ISR ${isr} and the ELR ${elr}, and waits for ${requiredIds}`,
        );
    }
  }
}
