// Reads a gateway's TLS certificate, through the same proxy that requests use (see route.ts).

import { request as httpsRequest } from "node:https";
import type { TLSSocket } from "node:tls";
import { SLOW_LINK } from "../slow-link.ts";
import { agentFor, proxyFor } from "./route.ts";

/** When the certificate at an https URL expires, in ms since 1970. It only makes a handshake. */
export function certificateExpiryMs(url: URL, signal: AbortSignal): Promise<number> {
  // Avoid the shared agent. It resumes TLS sessions, and a resumed session has no certificate.
  const agent = proxyFor(url) === null ? false : agentFor(url, signal);
  return new Promise((resolve, reject) => {
    const request = httpsRequest(url, { ...SLOW_LINK, agent, signal }).on("error", reject);
    request.once("socket", (socket) => {
      const read = (): void => {
        resolve(Date.parse((socket as TLSSocket).getPeerCertificate().valid_to));
        request.destroy();
      };
      // A tunnel has already completed its handshake.
      if (agent === false) socket.once("secureConnect", read);
      else read();
    });
  });
}
