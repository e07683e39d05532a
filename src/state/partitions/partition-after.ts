/**
 * Applies a PartitionChangeRecord to a partition: during replay, and in decisions that need the
 * state after their own record.
 */

import { type Uuid, ZERO_UUID } from "../../base/uuid.ts";
import { SAME_LEADER, SAME_STATE } from "../../protocol/partition-records.ts";
import type { PartitionState } from "../model/metadata-view.ts";
import type { PartitionChange } from "./partition-change.ts";
import { type BrokerOf, historyAfter } from "./replica-history.ts";

/**
 * Omitted fields stay unchanged. The partition epoch always increases, the leader epoch when the
 * record has a leader. Without `brokerOf`, no replica becomes emptied.
 */
export function partitionAfter(
  partition: PartitionState,
  record: PartitionChange["data"],
  brokerOf: BrokerOf = () => null,
): PartitionState {
  const { leader = SAME_LEADER, leaderRecoveryState = SAME_STATE } = record;
  const named = leader !== SAME_LEADER;
  const replicas = record.replicas ?? partition.replicas;
  const after = {
    replicas,
    directories: directoriesOf(replicas, record.directories ?? partition.directories),
    isr: record.isr ?? partition.isr,
    elr: record.eligibleLeaderReplicas ?? partition.elr,
    lastKnownElr: record.lastKnownElr ?? partition.lastKnownElr,
    removingReplicas: record.removingReplicas ?? partition.removingReplicas,
    addingReplicas: record.addingReplicas ?? partition.addingReplicas,
    leader: named ? leader : partition.leader,
    leaderRecoveryState:
      leaderRecoveryState === SAME_STATE ? partition.leaderRecoveryState : leaderRecoveryState,
    leaderEpoch: partition.leaderEpoch + (named ? 1 : 0),
    partitionEpoch: partition.partitionEpoch + 1,
    history: partition.history,
  };
  after.history = historyAfter(partition, after, brokerOf);
  return after;
}

/**
 * Returns a directory for each replica. Records before metadata.version 17 have none, so their
 * replicas get Kafka's MIGRATING ID until the brokers report the real directories.
 */
export function directoriesOf(
  replicas: readonly number[],
  directories: readonly Uuid[],
): readonly Uuid[] {
  if (directories.length === replicas.length) return directories;
  return replicas.map(() => ZERO_UUID);
}
