/** The clusters of a deployment on Cloudflare. The client's token must be that of the deployment. */

import type { Listing } from "../calls/listing.ts";
import type {
  RegisterClusterRequest,
  RegisteredCluster,
  RegisteredClusterList,
  UpdateClusterRequest,
} from "../generated/types.ts";
import type { ApiResponse } from "../http/api-response.ts";
import type { CallOptions } from "../http/call-options.ts";
import { Area } from "./area.ts";

type Result = Promise<ApiResponse<RegisteredCluster>>;

export class RegistryArea extends Area {
  /** By name, including deleted clusters that can be brought back. */
  list(options: CallOptions & { readonly pageSize?: number } = {}): Listing<RegisteredClusterList> {
    return this.calls.list("listRegisteredClusters", {}, options);
  }

  get(name: string, options: CallOptions = {}): Result {
    return this.calls.call("getRegisteredCluster", { params: { cluster_name: name } }, options);
  }

  /** Creates empty controllers for a restore. `cluster.create` creates a cluster that is ready for use. */
  register(name: string, body: RegisterClusterRequest, options: CallOptions = {}): Result {
    return this.calls.call("registerCluster", { params: { cluster_name: name }, body }, options);
  }

  /** Replaces all properties, which restarts the controllers, or the expiry. */
  update(name: string, body: UpdateClusterRequest, options: CallOptions = {}): Result {
    return this.calls.call("updateCluster", { params: { cluster_name: name }, body }, options);
  }

  /** Stops the controllers. With `purge` their storage is removed now, instead of after the grace period. */
  delete(
    name: string,
    options: CallOptions & { readonly purge?: boolean | undefined } = {},
  ): Result {
    const input = { params: { cluster_name: name }, query: { purge: options.purge } };
    return this.calls.call("deleteCluster", input, options);
  }

  undelete(name: string, options: CallOptions = {}): Result {
    return this.calls.call("undeleteCluster", { params: { cluster_name: name } }, options);
  }
}
