/**
 * The replicas of new partitions: validation of requested assignments, initial ISR, directories and
 * record.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { partitionRecordVersion } from "../features/metadata-version.ts";
import { isInMaintenance, type MetadataView } from "../model/metadata-view.ts";
import { isActive, MIGRATING_DIR, UNASSIGNED_DIR } from "./leader-election.ts";
import { hasUncordonedDirs, MAX_REPLICATION_FACTOR, TOO_MANY_REPLICAS } from "./placement.ts";

/**
 * Validates the replicas that a request assigns to a partition. Error code:
 * INVALID_REPLICA_ASSIGNMENT. `expectedSize` is the replication factor of the previous partitions,
 * null for the first. The replicas in `kept` may stay on a leaving broker.
 */
export function assignmentRefusal(
  view: MetadataView,
  replicas: readonly number[],
  expectedSize: number | null,
  kept: readonly number[] = [],
): Refusal | null {
  if (replicas.length === 0) {
    return invalid("The manual partition assignment includes an empty replica list.");
  }
  if (replicas.length > MAX_REPLICATION_FACTOR) return invalid(TOO_MANY_REPLICAS);
  const ordered = [...replicas].sort((a, b) => a - b);
  for (const [position, brokerId] of ordered.entries()) {
    const broker = view.broker(brokerId);
    if (broker === null) {
      return invalid(
        `The manual partition assignment includes broker ${brokerId}, but no such broker is registered.`,
      );
    }
    if (!hasUncordonedDirs(broker)) {
      return invalid(
        `The manual partition assignment includes broker ${brokerId}, but all its log directories are cordoned.`,
      );
    }
    if (view.leavingBrokerIds().includes(brokerId) && !kept.includes(brokerId)) {
      return invalid(
        `The manual partition assignment includes broker ${brokerId}, but it is decommissioned.`,
      );
    }
    if (ordered[position - 1] === brokerId) {
      return invalid(
        `The manual partition assignment includes the broker ${brokerId} more than once.`,
      );
    }
  }
  if (expectedSize === null || expectedSize === replicas.length) return null;
  return invalid(
    `The manual partition assignment includes a partition with ${replicas.length} replica(s), but this is not consistent with previous partitions, which have ${expectedSize} replica(s).`,
  );
}

function invalid(message: string): Refusal {
  return new Refusal(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
}

/** The initial ISR: the replicas on active brokers, in replica order. */
export function initialIsr(view: MetadataView, replicas: readonly number[]): number[] {
  return replicas.filter((brokerId) => isActive(view, brokerId));
}

/**
 * The directory for a new replica. If the broker has several, it is left unassigned, and the broker
 * chooses (KIP-858).
 */
export function defaultDirectory(view: MetadataView, brokerId: number): Uuid {
  const broker = view.broker(brokerId);
  if (broker === null) return UNASSIGNED_DIR;
  const [first, second] = broker.logDirs;
  if (first === undefined) return MIGRATING_DIR;
  return second === undefined ? first : UNASSIGNED_DIR;
}

interface NewPartition {
  readonly topicId: Uuid;
  readonly partitionIndex: number;
  readonly replicas: readonly number[];
  /** Must not be empty. Its first member becomes the leader, unless that is in maintenance. */
  readonly isr: readonly number[];
}

export function newPartitionRecord(
  view: MetadataView,
  { topicId, partitionIndex, replicas, isr }: NewPartition,
): NewRecord {
  return {
    type: "partition",
    version: partitionRecordVersion(view.metadataVersion()),
    data: {
      partitionId: partitionIndex,
      topicId,
      replicas,
      isr,
      leader: isr.find((brokerId) => !isInMaintenance(view.broker(brokerId))) ?? isr[0],
      leaderEpoch: 0,
      partitionEpoch: 0,
      directories: replicas.map((brokerId) => defaultDirectory(view, brokerId)),
    },
  };
}
