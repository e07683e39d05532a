/**
 * A program that opens TCP connections on a host, and passes them to its parent. A socket stays in
 * the namespace that created it.
 */

import { connect } from "node:net";

export interface ConnectRequest {
  readonly id: number;
  readonly host: string;
  readonly port: number;
}

/** Comes with the socket, or has an error. */
export interface ConnectResult {
  readonly id: number;
  readonly error?: { readonly message: string; readonly code: string | undefined };
}

process.on("message", ({ id, host, port }: ConnectRequest) => {
  // Paused, because this process would otherwise read the first bytes for its parent.
  const socket = connect({ host, port, noDelay: true }).pause();
  socket.once("connect", () => process.send?.({ id } satisfies ConnectResult, socket));
  socket.on("error", ({ message, code }: NodeJS.ErrnoException) => {
    process.send?.({ id, error: { message, code } } satisfies ConnectResult);
  });
});
