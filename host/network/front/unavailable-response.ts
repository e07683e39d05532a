// Tells the dialer of another controller that this one does not run, for example because it cannot open its database. A
// connection that only closes looks like a wrong security protocol or an untrusted certificate.

import type { Socket } from "node:net";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import { CONTROLLER_SOFTWARE_NAME } from "../../../src/protocol/controller-call.ts";
import { encodeResponseFrame } from "../../../src/protocol/request-frame.ts";
import { API_VERSIONS_REQUEST } from "../../../workers/bindings/dial.ts";

/** For the first request of a dialer. */
const RESPONSE = Buffer.from(
  encodeResponseFrame(APIS.apiVersions, API_VERSIONS_REQUEST.version, 0, {
    errorCode: ErrorCode.BROKER_NOT_AVAILABLE,
  }),
);
/** workerd can close its side before the first request has arrived. */
const REQUEST_WAIT_MS = 1000;

/** Watches a new connection. Returns the function that closes it if workerd has ended it without any response. */
export function watchForDialer(socket: Socket): () => void {
  let isDialer: boolean | null = null;
  socket.prependOnceListener("data", (bytes: Buffer) => {
    isDialer = bytes.includes(CONTROLLER_SOFTWARE_NAME);
  });
  const close = (): void => {
    if (isDialer === true) socket.write(RESPONSE);
    socket.destroySoon();
  };
  return () => {
    if (isDialer !== null || socket.destroyed) return close();
    const timer = setTimeout(close, REQUEST_WAIT_MS);
    socket.once("data", close).once("close", () => clearTimeout(timer));
    socket.resume();
  };
}
