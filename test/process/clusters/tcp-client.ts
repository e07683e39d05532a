/** A Kafka client for the TCP port of a deployment. */

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { onTestFinished } from "vitest";
import { handshake } from "../../../host/network/dialer/handshake.ts";

/** `closed` resolves when the connection has ended, also after a reset. */
export async function openSocket(port: number, localAddress = "127.0.0.1") {
  const socket = connect({ port, host: "127.0.0.1", localAddress }).on("error", () => {});
  onTestFinished(() => void socket.destroy());
  const closed = new Promise<void>((resolve) => socket.once("close", () => resolve()));
  await once(socket, "connect");
  return { socket, closed };
}

export async function logIn(port: number, username: string, password: string, from?: string) {
  const opened = await openSocket(port, from);
  await handshake(opened.socket, { mechanism: "PLAIN", username, password });
  return opened;
}

/** "accepted", or the reason of the refusal. */
export function outcomeOf(login: Promise<{ readonly socket: Socket }>): Promise<string> {
  return login.then(
    ({ socket }) => socket.destroy() && "accepted",
    (error: Error) => error.message.replace(/^.*PLAIN as .*?: /, ""),
  );
}
