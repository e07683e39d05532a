/** How the gateway calls controllers, independent of the host that runs them. */

import type { ApiReply, ApiRequest } from "../../../src/controller/api/api.ts";

export interface ControllerDirectory {
  /** The ids of the controllers in this deployment, ascending. */
  ids(): readonly number[];
  /** The controller in the gateway's own process, which has the lowest latency; null or absent when there is none. */
  readonly nearestId?: number | null;
  /** Precedes the calls that create the cluster, on hosts whose controllers do not exist before. Throws an HttpError. */
  beginCreation?(): Promise<void>;
  /**
   * Calls a controller. After a rejection, the request may or may not have been applied. A call that has to wait for its turn
   * is not sent once `isAbandoned` is true.
   */
  call(id: number, request: ApiRequest, isAbandoned?: () => boolean): Promise<ApiReply>;
}
