// Joins a connection on the network with one to workerd.

import type { Socket } from "node:net";

/**
 * Forwards bytes in both directions, with backpressure. A peer that has closed its side still gets its responses, but cannot
 * keep a connection that workerd has ended. An error on one side closes the other at once. If workerd has sent nothing,
 * `closeUnanswered` closes the connection.
 */
export function forward(
  network: Socket,
  workerd: Socket,
  closeUnanswered = (): void => network.destroySoon(),
): void {
  for (const socket of [network, workerd]) socket.on("error", () => undefined);
  if (network.destroyed || workerd.destroyed) {
    network.destroy();
    workerd.destroy();
    return;
  }
  network.once("close", () => workerd.destroy());
  let hasEnded = false;
  const onEnd = (): void => {
    if (hasEnded) return;
    hasEnded = true;
    network.unpipe(workerd);
    if (workerd.bytesRead > 0) network.destroySoon();
    else closeUnanswered();
  };
  workerd.once("end", onEnd).once("close", onEnd);
  network.pipe(workerd);
  workerd.pipe(network, { end: false });
}
