// Joins a connection on the network with one to workerd.

import type { Socket } from "node:net";

interface ForwardOptions {
  /** Closes the connection if workerd has ended it without any response. */
  readonly closeUnanswered?: () => void;
  /** Calls `run` when workerd may learn that the peer has closed the connection. By default at once. */
  readonly inTurn?: (run: () => void) => void;
}

/**
 * Forwards bytes in both directions, with backpressure. A peer that has closed its side still gets its responses, but cannot
 * keep a connection that workerd has ended. An error on one side closes the other.
 */
export function forward(
  network: Socket,
  workerd: Socket,
  { closeUnanswered = () => network.destroySoon(), inTurn = (run) => run() }: ForwardOptions = {},
): void {
  for (const socket of [network, workerd]) socket.on("error", () => undefined);
  if (network.destroyed || workerd.destroyed) {
    network.destroy();
    workerd.destroy();
    return;
  }
  let hasEnded = false;
  const end = (): void => inTurn(() => workerd.end());
  if (network.readableEnded) end();
  else network.once("end", end);
  network.once("close", () => (hasEnded ? workerd.destroy() : inTurn(() => workerd.destroy())));
  const onEnd = (): void => {
    if (hasEnded) return;
    hasEnded = true;
    network.unpipe(workerd);
    if (workerd.bytesRead > 0) network.destroySoon();
    else closeUnanswered();
  };
  workerd.once("end", onEnd).once("close", onEnd);
  network.pipe(workerd, { end: false });
  workerd.pipe(network, { end: false });
}
