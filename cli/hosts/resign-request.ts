// The request with which a controller gives up its leadership before its process ends.

import { request } from "node:http";
import { PEER_PROOF_HEADER } from "../../workers/bindings/peer-identity.ts";
import { RESIGN_PATH } from "../../workers/controller/peer-link.ts";

/**
 * It is opened while the process accepts connections, and completed after SIGTERM, when only open connections work.
 */
export class ResignRequest {
  readonly complete: () => void;
  readonly close: () => void;
  /** Resolves after the response, or when the connection has ended without one. */
  readonly ended: Promise<void>;

  /** `clusterSecret` is for a socket that other controllers use too. */
  constructor(socketPath: string, clusterSecret?: string) {
    const open = request({
      socketPath,
      path: RESIGN_PATH,
      method: "POST",
      headers: clusterSecret === undefined ? {} : { [PEER_PROOF_HEADER]: clusterSecret },
      agent: false,
    });
    open.once("response", (response) => response.resume());
    // The process has exited.
    open.on("error", () => undefined);
    open.flushHeaders();
    this.ended = new Promise((resolve) => open.once("close", resolve));
    this.complete = () => open.end();
    this.close = () => open.destroy();
  }
}
