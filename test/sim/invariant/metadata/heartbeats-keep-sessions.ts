/**
 * The active controller fences no broker for missing heartbeats while they arrive in time, however
 * long they wait until the controller handles them.
 */

import {
  type ArrivedHeartbeat,
  type CommittedEntry,
  type Invariant,
  InvariantBroken,
  type ReplicaView,
} from "../../world/observation.ts";

const SESSION_MS = 9000;
const FENCE = 1;

interface Leader {
  /** The controller and its instance. */
  readonly name: string;
  /**
   * The offset of its clock at each growth of its log. Batches have the time of the quorum,
   * heartbeats that of the leader.
   */
  readonly appends: { endOffset: number; quorumOffsetMs: number }[];
}

export class HeartbeatsKeepSessions implements Invariant {
  readonly name = "heartbeats-keep-sessions";
  /** By epoch. */
  readonly #leaders = new Map<number, Leader>();
  /**
   * By incarnation of a broker and instance of a controller: the heartbeats that arrived within a
   * valid session.
   */
  readonly #renewals = new Map<string, number[]>();
  /** The last heartbeat, by the same key. */
  readonly #lastMs = new Map<string, number>();
  readonly #leaving = new Set<number>();
  /** The incarnations that may be fenced early. */
  readonly #ended = new Set<string>();

  onReplica({ id, instance, role, epoch, log, quorumOffsetMs }: ReplicaView): void {
    if (role !== "leader") return;
    const leader = this.#leaders.get(epoch) ?? { name: `${id}/${instance}`, appends: [] };
    this.#leaders.set(epoch, leader);
    const { endOffset } = log;
    if (endOffset !== leader.appends.at(-1)?.endOffset)
      leader.appends.push({ endOffset, quorumOffsetMs });
  }

  onBrokerEnded(brokerId: number, epoch: bigint): void {
    this.#ended.add(`${brokerId}/${epoch}`);
  }

  onControlledShutdown(brokerId: number): void {
    this.#leaving.add(brokerId);
  }

  onHeartbeat(heartbeat: ArrivedHeartbeat): void {
    const { brokerId, brokerEpoch, controllerId, instance, clockMs } = heartbeat;
    const key = `${brokerId}/${brokerEpoch} ${controllerId}/${instance}`;
    const lastMs = this.#lastMs.get(key);
    this.#lastMs.set(key, clockMs);
    // The first heartbeat after an expired session comes too late.
    if (lastMs === undefined || clockMs - lastMs >= SESSION_MS) return;
    const renewals = this.#renewals.get(key) ?? [];
    renewals.push(clockMs);
    this.#renewals.set(key, renewals);
  }

  onCommitted({ epoch, records, baseOffset, timestampMs }: CommittedEntry): void {
    for (const { type, data } of records) {
      if (type !== "brokerRegistrationChange" || data.fenced !== FENCE) continue;
      if (this.#ended.has(`${data.brokerId}/${data.brokerEpoch}`)) continue;
      const { brokerId, brokerEpoch } = data;
      if (this.#leaving.has(brokerId)) continue;
      const leader = this.#leaders.get(epoch);
      if (leader === undefined) continue;
      const { name, appends } = leader;
      const append = appends.find(({ endOffset }) => endOffset > baseOffset) ?? appends.at(-1);
      const fencedMs = timestampMs - (append?.quorumOffsetMs ?? 0);
      const renewals = this.#renewals.get(`${brokerId}/${brokerEpoch} ${name}`) ?? [];
      const lastMs = renewals.findLast((atMs) => atMs < fencedMs);
      if (lastMs === undefined || fencedMs - lastMs >= SESSION_MS) continue;
      const fact = `${name} fences broker ${brokerId} at offset ${baseOffset}, ${fencedMs - lastMs} ms after a heartbeat`;
      throw new InvariantBroken(this.name, fact);
    }
  }
}
