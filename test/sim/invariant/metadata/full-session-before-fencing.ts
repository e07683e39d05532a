/**
 * A controller fences a broker for missing heartbeats only after it has been active for a whole
 * session, because it does not know when the previous active controller got the last heartbeat
 * (KIP-631).
 */

import {
  type CommittedEntry,
  type Invariant,
  InvariantBroken,
  type ReplicaView,
} from "../../world/observation.ts";

const SESSION_MS = 9000;
const FENCE = 1;

export class FullSessionBeforeFencing implements Invariant {
  readonly name = "full-session-before-fencing";
  /**
   * The current leader, when it was elected, and the highest time that its clock has shown: the
   * clock may have been set back since.
   */
  #leader = { id: -1, instance: -1, epoch: -1, sinceMs: 0, latestMs: 0 };
  /** Brokers in a controlled shutdown. In which instance they started it is not tracked. */
  readonly #leaving = new Set<number>();
  /** The incarnations that may be fenced early. */
  readonly #ended = new Set<string>();

  onReplica({ id, instance, role, epoch, clockMs }: ReplicaView): void {
    if (role !== "leader" || epoch < this.#leader.epoch) return;
    if (
      epoch > this.#leader.epoch ||
      instance !== this.#leader.instance ||
      id !== this.#leader.id
    ) {
      this.#leader = { id, instance, epoch, sinceMs: clockMs, latestMs: clockMs };
    }
    this.#leader.latestMs = Math.max(this.#leader.latestMs, clockMs);
  }

  onBrokerEnded(brokerId: number, epoch: bigint): void {
    this.#ended.add(`${brokerId}/${epoch}`);
  }

  onControlledShutdown(brokerId: number): void {
    this.#leaving.add(brokerId);
  }

  onCommitted({ epoch, records, baseOffset }: CommittedEntry): void {
    for (const { type, data } of records) {
      if (type !== "brokerRegistrationChange" || data.fenced !== FENCE) continue;
      if (this.#ended.has(`${data.brokerId}/${data.brokerEpoch}`)) continue;
      const { id, epoch: leaderEpoch, sinceMs, latestMs } = this.#leader;
      if (this.#leaving.has(data.brokerId) || epoch !== leaderEpoch) continue;
      const activeMs = latestMs - sinceMs;
      if (activeMs >= SESSION_MS) continue;
      const fact = `${id} fences broker ${data.brokerId} at offset ${baseOffset} after ${activeMs} ms of leading`;
      throw new InvariantBroken(this.name, fact);
    }
  }
}
