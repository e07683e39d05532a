/**
 * Finds the brokers that send heartbeats, but no longer apply metadata. Such a broker can be
 * elected without learning of it. Only heartbeats advance the measurement, so it needs no timer.
 */

import { SeededMap } from "../../base/seeded-keys.ts";
import type { BrokerState } from "../model/metadata-view.ts";

/** Twice the time after which a watch passes the changes that do not concern its broker. */
const STUCK_MS = 30_000;
/**
 * A longer time between two heartbeats may be a pause, an outage or a step of the clock, in which
 * the broker could not fetch.
 */
const MAX_COUNTED_INTERVAL_MS = 5000;

/** Consecutive heartbeats with one offset, each of which was behind the committed log. */
interface Stall {
  readonly epoch: number;
  readonly metadataOffset: number;
  lastHeartbeatMs: number;
  durationMs: number;
}

export class MetadataStalls {
  readonly #stalls = new SeededMap<number, Stall>();

  /** To be called for each accepted heartbeat, with the broker as it was before. */
  onHeartbeat(
    { brokerId, epoch, fenced }: BrokerState,
    metadataOffset: number,
    committedEndOffset: number,
    nowMs: number,
  ): void {
    // A fenced broker leads nothing, and may need long for its first image.
    if (fenced || metadataOffset >= committedEndOffset - 1) {
      this.#stalls.delete(brokerId);
      return;
    }
    const stall = this.#stalls.get(brokerId);
    if (stall?.epoch !== epoch || stall.metadataOffset !== metadataOffset) {
      this.#stalls.set(brokerId, { epoch, metadataOffset, lastHeartbeatMs: nowMs, durationMs: 0 });
      return;
    }
    const intervalMs = Math.max(nowMs - stall.lastHeartbeatMs, 0);
    stall.durationMs += Math.min(intervalMs, MAX_COUNTED_INTERVAL_MS);
    stall.lastHeartbeatMs = nowMs;
  }

  /** Whether an unfenced broker has been behind at one offset for 30 s. */
  isStuck({ brokerId, epoch, fenced }: BrokerState): boolean {
    const stall = this.#stalls.get(brokerId);
    return !fenced && stall?.epoch === epoch && stall.durationMs >= STUCK_MS;
  }
}
