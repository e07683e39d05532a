/** The hand-written part of `client.topicConfigs`. */

import { failuresOf } from "../calls/calls.ts";
import type { AlterConfigsOfTopicsRequest, TopicConfigFailures } from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { WriteOptions } from "../http/call-options.ts";
import { TopicConfigsEndpoints } from "./generated.ts";

export class TopicConfigsArea extends TopicConfigsEndpoints {
  /**
   * Changes the configs of several topics. Each topic's changes succeed or fail together, and the
   * response's `value` lists the failures.
   *
   * @throws {QuorateError} The first topic's error if all topics fail, with the rest in
   *   `failures`. 40002 if the request contains too many changes.
   */
  alterMany(
    changes: AlterConfigsOfTopicsRequest,
    options: WriteOptions = {},
  ): Promise<ApiResponse<TopicConfigFailures["failures"]>> {
    return failuresOf(this.calls.call("alterConfigsOfTopics", { body: changes }, options));
  }
}
