/** The cluster. */

import type { Listing } from "../calls/listing.ts";
import type {
  CreateClusterRequest,
  KafkaCluster,
  KafkaClusterCounts,
  KafkaClusterCreated,
  KafkaClusterList,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions, ReadOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

export interface CountOptions extends ReadOptions {
  /** Accepts lower bounds for `topics` and `partitions` if the exact numbers take long. `is_partial` is then true. */
  readonly allowPartial?: boolean | undefined;
}

export interface DescribeOptions {
  /** Whether the response contains `authorized_operations`. */
  readonly includeAuthorizedOperations?: boolean | undefined;
}

export interface IdOptions {
  /** Whether the call succeeds although a majority of the voters has lost its storage. Otherwise it can fail with status 409. */
  readonly allowLostMajority?: boolean | undefined;
}

export class ClusterArea extends Area {
  /** The id of the cluster; requires no authentication. Fails with status 404 before the cluster is created. */
  async id(options: CallOptions & IdOptions = {}): Promise<string> {
    const query = { allow_lost_majority: options.allowLostMajority };
    const { value } = await this.calls.call("getMetadataId", { query }, options);
    return value.id;
  }

  get(options: CallOptions & DescribeOptions = {}): Promise<ApiResponse<KafkaCluster>> {
    const query = { include_authorized_operations: options.includeAuthorizedOperations };
    return this.calls.call("getCluster", { query }, options);
  }

  /** The numbers of brokers, topics and partitions by state. */
  counts(options: CountOptions = {}): Promise<ApiResponse<KafkaClusterCounts>> {
    return this.calls.call(
      "getCounts",
      { query: { allow_partial: options.allowPartial } },
      options,
    );
  }

  /** A list with the cluster; empty before it is created. */
  list(options: CallOptions = {}): Listing<KafkaClusterList> {
    return this.calls.list("listClusters", {}, options);
  }

  /**
   * Creates the cluster; on Cloudflare one for each `name`. With authentication, the client's token must be the bootstrap token. The
   * call is not retried after a lost response: check with `id` whether the cluster exists.
   */
  create(
    cluster: CreateClusterRequest,
    options: CallOptions = {},
  ): Promise<ApiResponse<KafkaClusterCreated>> {
    return this.calls.call("createCluster", { body: cluster }, options);
  }
}
