/** Partitions and their replicas. */

import type { Listing } from "../calls/listing.ts";
import type {
  KafkaPartition,
  KafkaPartitionList,
  KafkaReplica,
  KafkaReplicaList,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { ListOptions, ReadOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

export type ListedPartitionState =
  | "offline"
  | "under_min_isr"
  | "at_min_isr"
  | "under_replicated"
  | "non_preferred_leader"
  | "reassigning"
  | "elr";

export class PartitionsArea extends Area {
  /** The partitions of a topic, in index order. */
  list(topic: string, options: ListOptions = {}): Listing<KafkaPartitionList> {
    return this.calls.list("listPartitions", { params: { topic_name: topic } }, options);
  }

  /** The partitions of all topics that are in a state, in the order of topic ids. */
  listByState(state: ListedPartitionState, options: ListOptions = {}): Listing<KafkaPartitionList> {
    return this.calls.list("listPartitionsByState", { query: { state } }, options);
  }

  get(
    topic: string,
    partition: number,
    options: ReadOptions = {},
  ): Promise<ApiResponse<KafkaPartition>> {
    return this.calls.call("getPartition", { params: partitionParams(topic, partition) }, options);
  }

  /** The replicas of a partition; the first one is the preferred leader. */
  listReplicas(
    topic: string,
    partition: number,
    options: ReadOptions = {},
  ): Listing<KafkaReplicaList> {
    return this.calls.list("listReplicas", { params: partitionParams(topic, partition) }, options);
  }

  getReplica(
    { topic, partition, broker }: { topic: string; partition: number; broker: number },
    options: ReadOptions = {},
  ): Promise<ApiResponse<KafkaReplica>> {
    const params = { ...partitionParams(topic, partition), broker_id: broker };
    return this.calls.call("getReplica", { params }, options);
  }
}

/** The path parameters of a partition. */
export function partitionParams(topic: string, partition: number) {
  return { topic_name: topic, partition_id: partition };
}
