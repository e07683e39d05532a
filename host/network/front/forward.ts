// Pipes a network connection to workerd and back.

import type { Socket } from "node:net";

interface ForwardOptions {
  /** Closes the connection if workerd has ended it without any response. */
  readonly closeUnanswered: () => void;
  /** See `CONNECTIONS`. */
  readonly unreadTimeoutMs: number;
}

/**
 * Forwards bytes in both directions, with backpressure. A peer that has closed its side still gets
 * its responses, but cannot keep a connection that workerd has ended. An error on one side closes
 * the other.
 */
export function forward(
  network: Socket,
  workerd: Socket,
  { closeUnanswered, unreadTimeoutMs }: ForwardOptions,
): void {
  for (const socket of [network, workerd]) socket.on("error", () => undefined);
  if (network.destroyed || workerd.destroyed) {
    network.destroy();
    workerd.destroy();
    return;
  }
  network.allowHalfOpen = true;
  let hasEnded = false;
  // A connection closes only after its remaining bytes are sent. Without this timer, a peer that
  // stops reading could keep it open despite all of the Worker's limits.
  let unreadTimer: NodeJS.Timeout | undefined;
  const awaitReading = (): void => {
    clearTimeout(unreadTimer);
    if (!network.destroyed) unreadTimer = setTimeout(() => network.destroy(), unreadTimeoutMs);
  };
  const onEnd = (): void => {
    if (hasEnded) return;
    hasEnded = true;
    network.unpipe(workerd);
    awaitReading();
    if (workerd.bytesRead > 0) network.destroySoon();
    else closeUnanswered();
  };
  workerd.on("pause", awaitReading).once("end", onEnd).once("close", onEnd);
  network.on("drain", () => hasEnded || clearTimeout(unreadTimer));
  network.once("close", () => {
    clearTimeout(unreadTimer);
    workerd.destroy();
  });
  network.pipe(workerd);
  workerd.pipe(network, { end: false });
}
