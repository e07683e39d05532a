/** Changes of the configs of several topics. */

import { failuresOf } from "../calls/calls.ts";
import type { AlterConfigsOfTopicsRequest, TopicConfigFailures } from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { WriteOptions } from "../http/call-options.ts";
import { TopicConfigsEndpoints } from "./generated.ts";

export class TopicConfigsArea extends TopicConfigsEndpoints {
  /** Changes configs of several topics, atomically per topic. The value contains the failures. */
  alterMany(
    changes: AlterConfigsOfTopicsRequest,
    options: WriteOptions = {},
  ): Promise<ApiResponse<TopicConfigFailures["failures"]>> {
    return failuresOf(this.calls.call("alterConfigsOfTopics", { body: changes }, options));
  }
}
