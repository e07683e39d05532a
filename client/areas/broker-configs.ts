/** The dynamic configs of one broker and the cluster-wide defaults; without those in a broker's server.properties. */

import type { Calls } from "../calls/calls.ts";
import type { Listing } from "../calls/listing.ts";
import type {
  AlterTopicConfigsRequest,
  KafkaBrokerConfigList,
  KafkaClusterConfig,
  KafkaClusterConfigList,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type {
  ConditionalReadOptions,
  ConditionalWriteOptions,
  ListOptions,
} from "../http/call-options.ts";
import { Area } from "./area.ts";
import { type ConfigOperations, type NamedValue, ResourceConfigs } from "./configs.ts";

const OF_BROKERS = {
  parameter: "broker_id",
  list: "listBrokerConfigs",
  get: "getBrokerConfig",
  set: "setBrokerConfig",
  reset: "resetBrokerConfig",
  alter: "alterBrokerConfigs",
} as const satisfies ConfigOperations;

export class BrokerConfigsArea extends ResourceConfigs<typeof OF_BROKERS, number> {
  constructor(calls: Calls) {
    super(calls, OF_BROKERS);
  }

  /** The dynamic configs of all brokers; a page has those of `pageSize` brokers. */
  listAll(options: ListOptions = {}): Listing<KafkaBrokerConfigList> {
    return this.calls.list("listAllBrokerConfigs", {}, options);
  }
}

/** The cluster-wide default configs of brokers. */
export class ClusterConfigsArea extends Area {
  list(options: ConditionalReadOptions = {}): Listing<KafkaClusterConfigList> {
    return this.calls.list("listClusterConfigs", {}, options);
  }

  get(
    name: string,
    options: ConditionalReadOptions = {},
  ): Promise<ApiResponse<KafkaClusterConfig>> {
    return this.calls.call("getClusterConfig", { params: { name } }, options);
  }

  set(
    { name, value }: NamedValue,
    options: ConditionalWriteOptions = {},
  ): Promise<ApiResponse<null>> {
    return this.calls.call("setClusterConfig", { params: { name }, body: { value } }, options);
  }

  /** Removes the config. */
  reset(name: string, options: ConditionalWriteOptions = {}): Promise<ApiResponse<null>> {
    return this.calls.call("resetClusterConfig", { params: { name } }, options);
  }

  /** The changes are atomic. */
  alter(
    changes: AlterTopicConfigsRequest,
    options: ConditionalWriteOptions = {},
  ): Promise<ApiResponse<null>> {
    return this.calls.call("alterClusterConfigs", { body: changes }, options);
  }
}
