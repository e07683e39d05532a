/**
 * Collects log events such as `broker-fenced`, which the active controller takes and logs. A
 * fencing can take several steps, so we add up how many partitions it has moved or taken offline.
 */

import type { NewRecord } from "../../protocol/metadata-record.ts";
import { type BrokerState, NO_LEADER } from "../model/metadata-view.ts";
import type { FencingCause } from "./broker-departures.ts";

interface BrokerEvent {
  readonly event: "broker-fenced" | "broker-unfenced" | "broker-disconnected";
  readonly fields: Readonly<Record<string, string | number>>;
}

const NO_CHANGES = { movedPartitions: 0, offlinePartitions: 0 };

export class BrokerEvents {
  readonly #events: BrokerEvent[] = [];
  /**
   * For each broker being removed, how many partitions have changed or lost their leader so far.
   */
  readonly #changes = new Map<number, typeof NO_CHANGES>();

  /** Counts the leader changes in one step of the removal of a broker. */
  onRemovalStep(brokerId: number, records: readonly NewRecord[]): void {
    const changes = this.#changes.get(brokerId) ?? { ...NO_CHANGES };
    this.#changes.set(brokerId, changes);
    for (const record of records) {
      const leader = record.type === "partitionChange" ? record.data.leader : undefined;
      if (leader === NO_LEADER) changes.offlinePartitions += 1;
      else if (leader !== undefined && leader >= 0 && leader !== brokerId)
        changes.movedPartitions += 1;
    }
  }

  /**
   * `sinceContactMs` is the time since the last heartbeat; -1 if this controller has received none.
   */
  onFenced({ brokerId, epoch }: BrokerState, cause: FencingCause, sinceContactMs: number): void {
    const changes = this.#changes.get(brokerId) ?? NO_CHANGES;
    this.#events.push({
      event: "broker-fenced",
      fields: { brokerId, epoch, cause, sinceContactMs, ...changes },
    });
    this.resetCounts(brokerId);
  }

  /** Reports that a broker has lost its connections, and why it is not fenced yet. */
  onDisconnected({ brokerId, epoch }: BrokerState, reason: string): void {
    this.#events.push({ event: "broker-disconnected", fields: { brokerId, epoch, reason } });
  }

  onUnfenced({ brokerId, epoch }: BrokerState): void {
    this.#events.push({ event: "broker-unfenced", fields: { brokerId, epoch } });
    this.resetCounts(brokerId);
  }

  /** Discards the counts of one broker. */
  resetCounts(brokerId: number): void {
    this.#changes.delete(brokerId);
  }

  /** Removes and returns the events since the last call. */
  take(): readonly BrokerEvent[] {
    return this.#events.splice(0);
  }
}
