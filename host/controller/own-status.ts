// Reads the status of a controller through the private socket of its host.

import { get } from "node:http";
import { text } from "node:stream/consumers";
import type { ControllerStatus } from "../../src/controller/call-data/controller-status.ts";
import { STATUS_PATH } from "../../workers/machine/host-paths.ts";

/** Rejects if the controller fails, or does not respond in time. */
export function statusAt(socketPath: string, timeoutMs: number): Promise<ControllerStatus> {
  return new Promise<string>((resolved, rejected) => {
    get({ socketPath, path: STATUS_PATH, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
      const settle =
        response.statusCode === 200 ? resolved : (body: string) => rejected(new Error(body));
      text(response).then(settle, rejected);
    }).on("error", rejected);
  }).then(JSON.parse);
}
