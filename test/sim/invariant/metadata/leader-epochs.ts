/**
 * The leader epochs in the log of a replica never fall, also after a restore. Followers truncate by
 * these epochs (KIP-101), and consumers ignore a leader whose epoch is below that of their
 * committed offset (KIP-320).
 */

import { type Invariant, InvariantBroken, type MessageStorage } from "../../world/observation.ts";

export class LeaderEpochs implements Invariant {
  readonly name = "leader-epochs";
  #disks: MessageStorage["disks"] = new Map();

  onMessageStorage({ disks }: MessageStorage): void {
    this.#disks = disks;
  }

  onMessagesAcknowledged(key: string): void {
    for (const [brokerId, { logs }] of this.#disks) {
      let previous = 0;
      for (const { leaderEpoch } of logs.get(key)?.messages ?? []) {
        if (leaderEpoch < previous) {
          const fact = `partition ${key} goes from leader epoch ${previous} to ${leaderEpoch} on broker ${brokerId}`;
          throw new InvariantBroken(this.name, fact);
        }
        previous = leaderEpoch;
      }
    }
  }

  /** The disks of the brokers outlast the controllers. */
  onRestored(): void {}
}
