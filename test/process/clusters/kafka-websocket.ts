/** Opens Kafka connections to a deployment in the way that a bridge does. */

import { once } from "node:events";
import { onTestFinished } from "vitest";
import { WebSocket } from "ws";

/** Connects to controller 1 of a cluster. Rejects if the gateway refuses the connection. */
export async function connectAsBridge(
  url: string,
  cluster: string,
  token: string,
): Promise<WebSocket> {
  const headers = { Authorization: `Bearer ${token}` };
  const socket = new WebSocket(`${url}/clusters/${cluster}/controllers/1/kafka`, { headers });
  await once(socket, "open");
  onTestFinished(() => socket.terminate());
  return socket;
}
