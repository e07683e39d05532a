// Receives an HTTP broker's heartbeats over a WebSocket, because Cloudflare bills messages at a
// fraction of the price of requests. Each message is turned into the same call that the gateway
// would make, and the node authenticates and authorizes it as usual.
//
// The socket itself is registered as a Kafka connection that never sends a request. It is therefore
// subject to the connection limits, and is closed when its token becomes invalid. But the node does
// not link it to a broker, so closing it does not get the broker fenced.

import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import { UNCOUNTED_BYTES } from "../../../src/limits/buffer-limit.ts";
import { PREFIX_BYTES } from "../../../src/protocol/frame-splitter.ts";
import type { AnswerHeartbeat } from "../../bindings/socket-upgrades.ts";
import { type ConnectionHandler, serveWebSocket, sourceOf } from "../connections/kafka-socket.ts";
import type { ConnectionEvents } from "./connection-events.ts";
import type { GatewayCalls } from "./incoming-calls.ts";

/**
 * Accepts one WebSocket upgrade, and serves one heartbeat at a time. Anything else closes the
 * socket.
 */
export function serveHeartbeats(
  request: Request,
  calls: GatewayCalls,
  sockets: ConnectionEvents,
  answer: AnswerHeartbeat,
): Response {
  const { host = "", credentials = null } = sourceOf(request.headers);
  const brokerId = Number(new URL(request.url).searchParams.get("broker_id"));
  const call = (one: ApiRequest) => calls.api(one);
  const source = { host, credentials, brokerId, call };
  const close = (connectionId: number) => sockets.closed(connectionId, "send a plain request");
  let isBusy = false;
  const handler: ConnectionHandler = {
    opened: (connection, client) => sockets.opened(connection, client),
    async received(connectionId, body) {
      // Accept only one small body at a time. It is parsed in the controller's thread, and is not
      // charged to any memory budget.
      if (isBusy || body.length > UNCOUNTED_BYTES) return close(connectionId);
      isBusy = true;
      const json = await answer(body, source).catch(() => null);
      isBusy = false;
      if (json === null) close(connectionId);
      else sockets.write(connectionId, frameOf(json));
    },
    closed: close,
    reported: close,
    woken: () => undefined,
  };
  // A waiting heartbeat keeps the object awake anyway, so the socket is not hibernatable.
  return serveWebSocket(request, handler, null);
}

function frameOf(json: Uint8Array): Uint8Array {
  const frame = new Uint8Array(PREFIX_BYTES + json.length);
  new DataView(frame.buffer).setUint32(0, json.length);
  frame.set(json, PREFIX_BYTES);
  return frame;
}
