/** Partition reassignments and leader elections. */

import type { Listing } from "../calls/listing.ts";
import type {
  AlterReassignmentsRequest,
  ElectLeadersRequest,
  KafkaElectionResultList,
  KafkaReassignment,
  KafkaReassignmentList,
  KafkaReassignmentResultList,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { ListOptions, ReadOptions, WriteOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";
import { partitionParams } from "./partitions.ts";

export class ReassignmentsArea extends Area {
  /** The reassignments in progress. */
  list(options: ListOptions = {}): Listing<KafkaReassignmentList> {
    return this.calls.list("listReassignments", {}, options);
  }

  listOfTopic(topic: string, options: ListOptions = {}): Listing<KafkaReassignmentList> {
    return this.calls.list("listTopicReassignments", { params: { topic_name: topic } }, options);
  }

  /** Fails with status 404 when the partition has no reassignment in progress. */
  get(
    topic: string,
    partition: number,
    options: ReadOptions = {},
  ): Promise<ApiResponse<KafkaReassignment>> {
    return this.calls.call(
      "getReassignment",
      { params: partitionParams(topic, partition) },
      options,
    );
  }

  start(
    {
      topic,
      partition,
      replicas,
    }: { topic: string; partition: number; replicas: readonly number[] },
    options: WriteOptions = {},
  ): Promise<ApiResponse<null>> {
    const input = { params: partitionParams(topic, partition), body: { replicas } };
    return this.calls.call("startReassignment", input, options);
  }

  cancel(topic: string, partition: number, options: WriteOptions = {}): Promise<ApiResponse<null>> {
    return this.calls.call(
      "cancelReassignment",
      { params: partitionParams(topic, partition) },
      options,
    );
  }

  /** Starts and cancels reassignments independently of each other; the value has a result for each. */
  alter(
    reassignments: AlterReassignmentsRequest,
    options: WriteOptions = {},
  ): Promise<ApiResponse<KafkaReassignmentResultList>> {
    return this.calls.call("alterReassignments", { body: reassignments }, options);
  }
}

export class ElectionsArea extends Area {
  /** Elects leaders; the value has a result for each partition. */
  elect(
    election: ElectLeadersRequest,
    options: WriteOptions = {},
  ): Promise<ApiResponse<KafkaElectionResultList>> {
    return this.calls.call("electLeaders", { body: election }, options);
  }
}
