/**
 * Counts topics, partitions, unhealthy partitions and elections. The definitions follow Apache's
 * ControllerMetricsChanges and TopicDelta.
 */

import {
  LeaderRecoveryState,
  type MarkedCounts,
  NO_LEADER,
  NO_MARKED_PARTITIONS,
  type PartitionState,
} from "../model/metadata-view.ts";
import { isUnderReplicated } from "../model/partition-mark.ts";

export interface ClusterCounts extends MarkedCounts {
  readonly topics: number;
  readonly partitions: number;
}

export const ZERO_COUNTS: ClusterCounts = {
  topics: 0,
  partitions: 0,
  ...NO_MARKED_PARTITIONS,
};

/** `a` plus or minus `b`. */
export function sumCounts(a: ClusterCounts, b: ClusterCounts, sign: 1 | -1): ClusterCounts {
  const sum = { ...ZERO_COUNTS };
  for (const field of Object.keys(sum) as (keyof ClusterCounts)[])
    sum[field] = a[field] + sign * b[field];
  return sum;
}

/** The leader fields of a record: -1 is no leader, -2 no change. */
interface ElectionFacts {
  readonly leader: number;
  readonly leaderRecoveryState: number;
}

/** The changes of the counts by one or more batches. */
export class CountChanges implements ClusterCounts {
  topics = 0;
  partitions = 0;
  offlinePartitions = 0;
  imbalancedPartitions = 0;
  underReplicatedPartitions = 0;
  reassigningPartitions = 0;
  /** Unclean leader elections. */
  uncleanElections = 0;
  /** Elections of a leader from the ELR (KIP-966). */
  electionsFromElr = 0;

  get isEmpty(): boolean {
    return this.equals(NO_CHANGES);
  }

  equals(other: CountChanges): boolean {
    return (
      this.topics === other.topics &&
      this.partitions === other.partitions &&
      this.offlinePartitions === other.offlinePartitions &&
      this.imbalancedPartitions === other.imbalancedPartitions &&
      this.underReplicatedPartitions === other.underReplicatedPartitions &&
      this.reassigningPartitions === other.reassigningPartitions &&
      this.uncleanElections === other.uncleanElections &&
      this.electionsFromElr === other.electionsFromElr
    );
  }

  get keepsMarkedCounts(): boolean {
    return (
      this.offlinePartitions === 0 &&
      this.imbalancedPartitions === 0 &&
      this.underReplicatedPartitions === 0 &&
      this.reassigningPartitions === 0
    );
  }

  addTopic(): void {
    this.topics += 1;
  }

  /** Counts only the topic itself. Call `removePartitions` for each of its pages. */
  removeTopic(): void {
    this.topics -= 1;
  }

  removePartitions(partitions: readonly (PartitionState | null)[]): void {
    for (const partition of partitions) {
      if (partition !== null) this.#count(partition, -1);
    }
  }

  /**
   * Counts a record that changes a partition from `before` to `after`; `before` is null for a new
   * partition.
   */
  changePartition(
    before: PartitionState | null,
    after: PartitionState,
    { leader, leaderRecoveryState }: ElectionFacts,
  ): void {
    this.#count(after, 1);
    if (before === null) return;
    this.#count(before, -1);
    if (leaderRecoveryState === LeaderRecoveryState.RECOVERING) this.uncleanElections += 1;
    if (before.elr.includes(leader)) this.electionsFromElr += 1;
  }

  add(other: CountChanges): void {
    this.topics += other.topics;
    this.partitions += other.partitions;
    this.offlinePartitions += other.offlinePartitions;
    this.imbalancedPartitions += other.imbalancedPartitions;
    this.underReplicatedPartitions += other.underReplicatedPartitions;
    this.reassigningPartitions += other.reassigningPartitions;
    this.uncleanElections += other.uncleanElections;
    this.electionsFromElr += other.electionsFromElr;
  }

  #count(partition: PartitionState, step: 1 | -1): void {
    this.partitions += step;
    if (partition.leader === NO_LEADER) this.offlinePartitions += step;
    if (partition.leader !== partition.replicas[0]) this.imbalancedPartitions += step;
    if (isUnderReplicated(partition)) this.underReplicatedPartitions += step;
    const { addingReplicas, removingReplicas } = partition;
    if (addingReplicas.length + removingReplicas.length > 0) this.reassigningPartitions += step;
  }
}

const NO_CHANGES = new CountChanges();
