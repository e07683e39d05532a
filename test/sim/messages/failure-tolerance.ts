/**
 * Decides whether a power failure may cost a partition its messages. A partition whose ISR last had
 * its minimum of n replicas survives the failure of n - 1 of them (KIP-966). This counts failures
 * and never reads the ELR, so it notices an ELR that lacks a replica.
 */

import { LoggedMinimums } from "../world/logged-minimums.ts";
import type { LoggedPartition } from "../world/logged-partitions.ts";
import type { CommittedEntry, RegistrationEvent } from "../world/observation.ts";
import { SuspectBrokers } from "../world/suspect-brokers.ts";
import { partitionKey } from "./broker-disks.ts";

/** What has happened since the ISR last had its minimum. */
interface Exposure {
  minimum: number;
  /** The replicas that were removed, or whose brokers were suspect. */
  readonly failed: Set<number>;
  readonly powerless: Set<number>;
}

export class FailureTolerance {
  readonly #minimums = new LoggedMinimums();
  readonly #suspects = new SuspectBrokers();
  /** By `partitionKey`. */
  readonly #exposures = new Map<string, Exposure>();

  onRegistrationEvent(brokerId: number, event: RegistrationEvent): void {
    this.#suspects.apply(brokerId, event);
    for (const [key, exposure] of this.#exposures) this.#addSuspects(key, exposure);
  }

  /** Whether the broker has lost power, and has not registered again. */
  isPowerless(brokerId: number): boolean {
    return this.#suspects.powerless.has(brokerId);
  }

  /** Call it after `mayLose` for the same record, because an election can end the exposure. */
  apply(record: CommittedEntry["records"][number]): void {
    const { type, data } = record;
    const change = this.#minimums.apply(record);
    if (type === "partition") this.#renew(partitionKey(data.topicId, data.partitionId));
    else if (type === "clearElr") this.#forget(data.topicName);
    if (change === null) return;
    const { key, before, after } = change;
    for (const id of before.replicas)
      if (!after.replicas.includes(id)) this.#exposures.get(key)?.failed.add(id);
    if (after.isr.length >= this.#minimums.minimumOf(after)) this.#renew(key);
  }

  /**
   * Whether this broker may lead the partition without the messages that its power failure cost.
   */
  mayLose(key: string, { doubted }: LoggedPartition, leaderId: number): boolean {
    const exposure = this.#exposures.get(key);
    if (exposure?.powerless.has(leaderId) !== true) return false;
    return new Set([...exposure.failed, ...doubted]).size >= exposure.minimum;
  }

  /** A partition that is created with too small an ISR has a complete replica in each member. */
  #renew(key: string): void {
    const partition = this.#minimums.log.partitions.get(key)!;
    const minimum = Math.min(this.#minimums.minimumOf(partition), partition.isr.length);
    const exposure = { minimum, failed: new Set<number>(), powerless: new Set<number>() };
    this.#exposures.set(key, exposure);
    this.#addSuspects(key, exposure);
  }

  /** A user who changes min.insync.replicas gives up the replicas outside the ISR. */
  #forget(topic: string): void {
    for (const [key, { topicId, isr }] of this.#minimums.log.partitions) {
      const exposure = this.#exposures.get(key)!;
      if (topic === "" || topic === this.#minimums.nameOf(topicId))
        exposure.minimum = Math.min(exposure.minimum, isr.length);
    }
  }

  #addSuspects(key: string, { failed, powerless }: Exposure): void {
    const replicas = this.#minimums.log.partitions.get(key)?.replicas ?? [];
    for (const id of this.#suspects.ids) if (replicas.includes(id)) failed.add(id);
    for (const id of this.#suspects.powerless) powerless.add(id);
  }
}
