/** The configs of topics. */

import { type Calls, failuresOf } from "../calls/calls.ts";
import type { Listing } from "../calls/listing.ts";
import type {
  AlterConfigsOfTopicsRequest,
  KafkaTopicConfigList,
  TopicConfigFailures,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { ListOptions, WriteOptions } from "../http/call-options.ts";
import { type ConfigOperations, ResourceConfigs } from "./configs.ts";

const OF_TOPICS = {
  parameter: "topic_name",
  list: "listTopicConfigs",
  get: "getTopicConfig",
  set: "setTopicConfig",
  reset: "resetTopicConfig",
  alter: "alterTopicConfigs",
} as const satisfies ConfigOperations;

export class TopicConfigsArea extends ResourceConfigs<typeof OF_TOPICS, string> {
  constructor(calls: Calls) {
    super(calls, OF_TOPICS);
  }

  /** The configs of all topics; a page has those of `pageSize` topics. */
  listAll(options: ListOptions = {}): Listing<KafkaTopicConfigList> {
    return this.calls.list("listAllTopicConfigs", {}, options);
  }

  /** Changes configs of several topics, atomically per topic. The value contains the failures. */
  alterMany(
    changes: AlterConfigsOfTopicsRequest,
    options: WriteOptions = {},
  ): Promise<ApiResponse<TopicConfigFailures["failures"]>> {
    return failuresOf(this.calls.call("alterConfigsOfTopics", { body: changes }, options));
  }
}
