/** Converts plans and operations to JSON. */

import {
  type Blocker,
  isStalled,
  type PlannedMove,
  type PlanSummary,
  type VisibleOperation,
  type VisiblePartition,
} from "../../../src/controller/call-data/operations.ts";
import type { Links } from "./presentation.ts";

export function operationJson(links: Links, operation: VisibleOperation) {
  return {
    ...links.singleton("KafkaOperation", "operations"),
    operation_id: operation.operationId,
    goal: operation.kind,
    broker_ids: operation.brokerIds,
    is_limited_to_topics: operation.isLimitedToTopics,
    to_broker_ids: operation.toBrokerIds,
    accepted_risks: operation.acceptedRisks,
    topic_name: operation.topic,
    replication_factor: operation.replicationFactor,
    state: operation.state,
    pause_reason: operation.pauseReason,
    is_stalled: isStalled(operation),
    principal: operation.principal,
    started_timestamp_ms: operation.startedMs,
    ended_timestamp_ms: operation.endedMs,
    rate_bytes_per_second: operation.rateBytesPerSecond,
    max_moves_per_broker: operation.maxMovesPerBroker,
    finished_moves: operation.finishedMoves,
    remaining_moves: operation.remainingMoves,
    moves: operation.moves.map((move) => ({
      ...moveJson(move),
      age_ms: Math.round(move.ageMs),
      stall_reason: move.stallReason,
      slow_reason: move.slowReason,
    })),
    blocked_count: operation.blockedCount,
    blockers: operation.blockers.map(blockerJson),
    leaving_broker_ids: operation.leavingBrokerIds,
  };
}

export function planSummaryJson(plan: PlanSummary) {
  return {
    move_count: plan.moveCount,
    copies: plan.copies,
    copies_lower_bound: plan.copiesLowerBound,
    rack_violations_before: plan.rackViolationsBefore,
    rack_violations_after: plan.rackViolationsAfter,
    brokers: plan.brokers.map((broker) => ({
      broker_id: broker.brokerId,
      rack: broker.rack,
      can_receive_replicas: broker.canReceive,
      replicas_before: broker.replicasBefore,
      replicas_after: broker.replicasAfter,
      preferred_leaders_before: broker.leadersBefore,
      preferred_leaders_after: broker.leadersAfter,
    })),
    blocked_count: plan.blockedCount,
    blockers: plan.blockers.map(blockerJson),
    skipped_count: plan.skippedCount,
    skipped_partitions: plan.skipped.map(partitionJson),
    risks: plan.risks.map(({ risk, message, partitionCount, partitions }) => ({
      risk,
      message,
      partition_count: partitionCount,
      partitions: partitions.map(partitionJson),
    })),
    warnings: plan.warnings,
  };
}

export function moveJson<Move extends VisiblePartition & Pick<PlannedMove, "from" | "to">>({
  topic,
  partitionIndex,
  from,
  to,
}: Move) {
  return {
    topic_name: topic as Move["topic"],
    partition_id: partitionIndex as Move["partitionIndex"],
    from_replicas: from,
    to_replicas: to,
  };
}

function partitionJson({ topic, partitionIndex }: VisiblePartition) {
  return { topic_name: topic, partition_id: partitionIndex };
}

function blockerJson(blocker: Blocker) {
  return { ...partitionJson(blocker), reason: blocker.reason };
}
