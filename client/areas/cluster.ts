/** The hand-written parts of `client.cluster` and `client.gateway`. */

import type { CallOptions } from "../http/call-options.ts";
import { ClusterEndpoints, GatewayEndpoints } from "./generated.ts";

export interface IdOptions {
  /** Returns the ID even if a majority of the voters have lost their storage. */
  readonly allowLostMajority?: boolean | undefined;
}

export class ClusterArea extends ClusterEndpoints {
  /**
   * Returns the cluster ID. This call does not need an access token.
   *
   * @throws {QuorateError} 404 if the cluster has not been created, 409 if a majority of the voters
   * have lost their storage or a restore was interrupted, or 50003 if no controller responds.
   */
  async id(options: CallOptions & IdOptions = {}): Promise<string> {
    const query = { allow_lost_majority: options.allowLostMajority };
    const { value } = await this.calls.call("getMetadataId", { query }, options);
    return value.id;
  }
}

export class GatewayArea extends GatewayEndpoints {
  /**
   * Returns the base URL of the gateway in use. If the client has several URLs, this can change
   * after any failure.
   *
   * @throws {QuorateError} if the client has to choose among several URLs, and none responds.
   */
  url(): Promise<string> {
    return this.calls.baseUrl();
  }
}
