// The clients and WebSockets with which the command and a bridge reach a gateway (see route.ts).

import WebSocket, { type ClientOptions } from "ws";
import { baseUrlsOf } from "../../../client/http/addresses.ts";
import { QuorateClient, type QuorateClientOptions } from "../../../client/quorate-client.ts";
import { nodeFetch } from "./node-fetch.ts";
import { agentFor, COMMON_HEADERS } from "./route.ts";
import { serviceTokenFor } from "./service-token.ts";

/**
 * Use this instead of `new QuorateClient`, so that the proxy settings in route.ts and the service
 * token for Cloudflare Access apply. Throws if that token is invalid.
 */
export function gatewayClient(options: Omit<QuorateClientOptions, "webSocket">): QuorateClient {
  const { fetch: send = nodeFetch } = options;
  const serviceToken = serviceTokenFor(baseUrlsOf(options.url));
  return new QuorateClient({
    ...options,
    fetch(url, init) {
      const headers = { ...Object.fromEntries(new Headers(init.headers)), ...serviceToken(url) };
      return send(url, { ...init, headers });
    },
    webSocket: (url, headers) =>
      gatewayWebSocket(new URL(url), { headers: { ...headers, ...serviceToken(url) } }),
  });
}

/** Starts the handshake with a ws or wss URL. Closing the WebSocket cancels it at any stage. */
export function gatewayWebSocket(url: URL, options: ClientOptions): WebSocket {
  const closed = new AbortController();
  const webSocket = new WebSocket(url, {
    ...options,
    perMessageDeflate: false,
    headers: { ...COMMON_HEADERS, ...options.headers },
    agent: agentFor(url, closed.signal),
  });
  return webSocket.once("close", () => closed.abort());
}
