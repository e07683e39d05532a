// Listens on the loopback ports of `quorate start` that no workerd process has, and forwards their connections.

import { connect, createServer, type NetConnectOpts, type Server, type Socket } from "node:net";
import { forward } from "../../network/front/forward.ts";
import { LOOPBACK } from "../../network/ports.ts";

export class PortForwarder {
  readonly #servers = new Map<number, Server>();
  readonly #sockets = new Set<Socket>();

  /** Returns whether the port is forwarded now. `target` chooses the destination of each connection. */
  open(port: number, target: () => NetConnectOpts): Promise<boolean> {
    if (this.#servers.has(port)) return Promise.resolve(true);
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      this.#sockets.add(socket);
      socket.once("close", () => this.#sockets.delete(socket));
      forward(socket, connect({ ...target(), allowHalfOpen: true }).setNoDelay());
    });
    return new Promise((resolve) => {
      server.once("error", () => resolve(false));
      server.listen(port, LOOPBACK, () => {
        this.#servers.set(port, server);
        resolve(true);
      });
    });
  }

  has(port: number): boolean {
    return this.#servers.has(port);
  }

  /** Stops listening. The open connections stay. */
  release(port: number): void {
    this.#servers.get(port)?.close();
    this.#servers.delete(port);
  }

  close(): void {
    for (const port of [...this.#servers.keys()]) this.release(port);
    for (const socket of this.#sockets) socket.destroy();
  }
}
