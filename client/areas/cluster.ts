/** The id of the cluster, and the address of its gateway. */

import type { CallOptions } from "../http/call-options.ts";
import { ClusterEndpoints, GatewayEndpoints } from "./generated.ts";

export interface IdOptions {
  /**
   * Whether the call succeeds although a majority of the voters has lost its storage. Otherwise it
   * can fail with status 409.
   */
  readonly allowLostMajority?: boolean | undefined;
}

export class ClusterArea extends ClusterEndpoints {
  /**
   * The id of the cluster; requires no authentication. Fails with status 404 before the cluster is
   * created.
   */
  async id(options: CallOptions & IdOptions = {}): Promise<string> {
    const query = { allow_lost_majority: options.allowLostMajority };
    const { value } = await this.calls.call("getMetadataId", { query }, options);
    return value.id;
  }
}

export class GatewayArea extends GatewayEndpoints {
  /**
   * The base URL of the gateway that the client uses now. With several addresses, this can change
   * after any failure.
   */
  url(): Promise<string> {
    return this.calls.baseUrl();
  }
}
