/** Topics. */

import type { Listing } from "../calls/listing.ts";
import type {
  CreateTopicRequest,
  KafkaTopic,
  KafkaTopicList,
  UpdateTopicPartitionsRequest,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type {
  ConditionalReadOptions,
  ConditionalWriteOptions,
  ListOptions,
  WriteOptions,
} from "../http/call-options.ts";
import { Area } from "./area.ts";
import type { DescribeOptions } from "./cluster.ts";

export interface TopicListOptions extends ListOptions {
  readonly prefix?: string | undefined;
  /** Whether topics contain `replication_factors`. */
  readonly includeReplicationFactors?: boolean | undefined;
}

export class TopicsArea extends Area {
  /** The topics that the caller is authorized to see, in name order. */
  list({
    prefix,
    includeReplicationFactors,
    ...options
  }: TopicListOptions = {}): Listing<KafkaTopicList> {
    const query = { prefix, include_replication_factors: includeReplicationFactors };
    return this.calls.list("listTopics", { query }, options);
  }

  get(
    topic: string,
    options: ConditionalReadOptions & DescribeOptions = {},
  ): Promise<ApiResponse<KafkaTopic>> {
    const query = { include_authorized_operations: options.includeAuthorizedOperations };
    return this.calls.call("getTopic", { params: { topic_name: topic }, query }, options);
  }

  create(topic: CreateTopicRequest, options: WriteOptions = {}): Promise<ApiResponse<KafkaTopic>> {
    return this.calls.call("createTopic", { body: topic }, options);
  }

  addPartitions(
    topic: string,
    body: UpdateTopicPartitionsRequest,
    options: ConditionalWriteOptions = {},
  ): Promise<ApiResponse<KafkaTopic>> {
    return this.calls.call(
      "updateTopicPartitions",
      { params: { topic_name: topic }, body },
      options,
    );
  }

  delete(topic: string, options: ConditionalWriteOptions = {}): Promise<ApiResponse<null>> {
    return this.calls.call("deleteTopic", { params: { topic_name: topic } }, options);
  }
}
