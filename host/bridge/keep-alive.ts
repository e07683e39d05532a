// Detects that a WebSocket's network path or controller has gone. Neither raises an error, so
// without this check a broker would wait 30 s for its response.

import type { WebSocket } from "ws";

/**
 * After this much silence, the bridge sends a probe. It is longer than a fetch waits for records.
 */
export const PROBE_AFTER_MS = 2000;
/** The silence after which the connection counts as lost. */
export const MAX_SILENCE_MS = 5000;
const CHECK_MS = 500;

interface KeepAliveOptions {
  /** All bytes that have arrived from the network, including those of an incomplete message. */
  receivedBytes(): number;
  /** Whether a request waits for its response. */
  isWaiting(): boolean;
  /** Called before the connection is terminated. */
  onLost(): void;
}

/**
 * Terminates the connection after `MAX_SILENCE_MS` without a byte. An idle connection gets pings,
 * which cost nothing on Cloudflare because the platform answers them. While a request waits, it
 * gets an empty message instead, which only the controller answers.
 */
export function keepAlive(remote: WebSocket, options: KeepAliveOptions): void {
  let receivedBytes = options.receivedBytes();
  // Count checks instead of reading the clock, so that a pause of this process is not mistaken for
  // silence from the other side.
  let silentMs = 0;
  const timer = setInterval(() => {
    // A connection that is paused for backpressure receives nothing.
    const isSilent = options.receivedBytes() === receivedBytes && !remote.isPaused;
    receivedBytes = options.receivedBytes();
    silentMs = isSilent ? silentMs + CHECK_MS : 0;
    if (silentMs === PROBE_AFTER_MS) {
      if (options.isWaiting()) remote.send(new Uint8Array(0));
      else remote.ping();
    } else if (silentMs === MAX_SILENCE_MS) {
      options.onLost();
      remote.terminate();
    }
  }, CHECK_MS);
  remote.once("close", () => clearInterval(timer));
}
