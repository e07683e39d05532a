/**
 * Which brokers can get new replicas, and the rule for the spread of a partition over their racks.
 */

import { SeededSet } from "../../base/seeded-keys.ts";
import {
  type BrokerState,
  isInMaintenance,
  type MetadataView,
  type PartitionState,
} from "../model/metadata-view.ts";
import { hasUncordonedDirs } from "../partitions/placement.ts";

/**
 * Whether an operator has decided that a broker gets no replicas, by a decommission or by cordoning
 * its log directories.
 */
export function isClosedToReplicas(view: MetadataView, broker: BrokerState): boolean {
  return view.leavingBrokerIds().includes(broker.brokerId) || !hasUncordonedDirs(broker);
}

export function canReceiveReplicas(view: MetadataView, broker: BrokerState): boolean {
  if (isClosedToReplicas(view, broker) || broker.failedLogDirs.length > 0) return false;
  return !broker.fenced && !broker.inControlledShutdown && !isInMaintenance(broker);
}

/** The replicas of a partition once its reassignment, if any, has finished. */
export function finalReplicas({ replicas, removingReplicas }: PartitionState): readonly number[] {
  if (removingReplicas.length === 0) return replicas;
  return replicas.filter((brokerId) => !removingReplicas.includes(brokerId));
}

/**
 * Judges how well a partition is spread over the racks. It considers all brokers that can get
 * replicas sooner or later, so a restart or maintenance does not change the verdict. Brokers
 * without a rack count as one rack, as when placing new partitions. Unregistered brokers are in no
 * rack.
 */
export class RackRule {
  readonly #racksById = new Map<number, string | null>();
  readonly #lastingByRack = new Map<string | null, number[]>();

  /** `leavingIds` are the brokers of a decommission that has not started yet. */
  constructor(view: MetadataView, leavingIds: Iterable<number> = []) {
    const leaving = new SeededSet(leavingIds);
    for (const broker of view.brokers()) {
      const { brokerId, rack } = broker;
      this.#racksById.set(brokerId, rack);
      if (leaving.has(brokerId) || isClosedToReplicas(view, broker)) continue;
      const members = this.#lastingByRack.get(rack) ?? [];
      members.push(brokerId);
      this.#lastingByRack.set(rack, members);
    }
  }

  /**
   * Whether some rack has at least two more replicas than another rack that could still take one.
   */
  isViolation(replicas: readonly number[]): boolean {
    const racks = this.#racksOf(replicas);
    const most = mostInOne(racks);
    if (most < 2) return false;
    for (const [rack, members] of this.#lastingByRack) {
      if (countOf(rack, racks) > most - 2) continue;
      if (members.some((brokerId) => !replicas.includes(brokerId))) return true;
    }
    return false;
  }

  /**
   * Whether a change uses fewer racks than it could have kept, or makes the fullest rack fuller. If
   * it raises the replication factor, a fuller rack counts only if the result is a violation.
   */
  isWorse(from: readonly number[], to: readonly number[]): boolean {
    const before = this.#racksOf(from);
    const after = this.#racksOf(to);
    if (new Set(after).size < Math.min(new Set(before).size, after.length)) return true;
    if (mostInOne(after) <= mostInOne(before)) return false;
    return after.length <= before.length || this.isViolation(to);
  }

  /**
   * Adds candidates in the racks with the fewest replicas, as a plan does. The result is shorter
   * than `size` without enough candidates.
   */
  spread(kept: readonly number[], candidates: readonly number[], size: number): number[] {
    const chosen = [...kept];
    while (chosen.length < size) {
      const racks = this.#racksOf(chosen);
      let best: number | undefined;
      let least = Infinity;
      for (const id of candidates) {
        const count = countOf(this.#racksById.get(id), racks);
        if (count < least && !chosen.includes(id)) {
          best = id;
          least = count;
        }
        if (least === 0) break;
      }
      if (best === undefined) break;
      chosen.push(best);
    }
    return chosen;
  }

  #racksOf(replicas: readonly number[]): (string | null)[] {
    return replicas.map((id) => this.#racksById.get(id)).filter((rack) => rack !== undefined);
  }
}

function mostInOne(racks: readonly (string | null)[]): number {
  let most = 0;
  for (const rack of racks) most = Math.max(most, countOf(rack, racks));
  return most;
}

function countOf<T>(wanted: T, items: readonly T[]): number {
  let count = 0;
  for (const item of items) if (item === wanted) count += 1;
  return count;
}
