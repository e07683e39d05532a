// The clients and WebSockets with which the command and a bridge reach a gateway (see route.ts).

import WebSocket, { type ClientOptions } from "ws";
import { QuorateClient, type QuorateClientOptions } from "../../../client/quorate-client.ts";
import { nodeFetch } from "./node-fetch.ts";
import { agentFor, COMMON_HEADERS } from "./route.ts";

/** Use this instead of `new QuorateClient`, so that the proxy settings in route.ts apply. */
export function gatewayClient(options: QuorateClientOptions): QuorateClient {
  return new QuorateClient({
    fetch: nodeFetch,
    webSocket: (url, headers) => gatewayWebSocket(new URL(url), { headers }),
    ...options,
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
