/** Detects dead WebSocket links, which report no error. */

import type { WebSocket } from "ws";

/** Below the idle timeouts of common proxies. */
export const PING_MS = 20_000;

/** Pings the remote end, and terminates the connection when a ping gets no pong until the next one is due. */
export function keepAlive(remote: WebSocket): void {
  let isAlive = true;
  const timer = setInterval(() => {
    // A connection that is paused for backpressure receives no pongs.
    if (remote.isPaused) return;
    if (!isAlive) remote.terminate();
    isAlive = false;
    remote.ping();
  }, PING_MS);
  remote.on("pong", () => {
    isAlive = true;
  });
  remote.once("close", () => clearInterval(timer));
}
