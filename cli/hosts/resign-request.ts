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

  constructor(socketPath: string, clusterSecret: string) {
    const open = request({
      socketPath,
      path: RESIGN_PATH,
      method: "POST",
      headers: { [PEER_PROOF_HEADER]: clusterSecret },
      agent: false,
    });
    open.once("response", (response) => response.resume());
    // The process has exited.
    open.on("error", () => undefined);
    open.flushHeaders();
    this.complete = () => open.end();
    this.close = () => open.destroy();
  }
}
