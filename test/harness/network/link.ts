/**
 * A network path with a delay and faults, as a TCP proxy in this process. Unlike a test network it
 * needs no namespaces. A synchronous call in this process, such as `spawnSync`, stalls it.
 */

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { LOOPBACK } from "../../../host/ports.ts";

/** The handshakes of TCP and of TLS 1.3. */
const HANDSHAKE_ROUND_TRIPS = 2;

export class Link {
  /** How long a new connection waits before it carries bytes. */
  handshakeMs: number;
  readonly #oneWayMs: number;
  readonly #servers: Server[] = [];
  readonly #connections = new Set<Connection>();
  #isCut = false;

  constructor(roundTripMs = 0) {
    this.#oneWayMs = roundTripMs / 2;
    this.handshakeMs = HANDSHAKE_ROUND_TRIPS * roundTripMs;
  }

  /** Forwards connections from `address:port` to `targetPort` on 127.0.0.1. */
  async listen(address: string, port: number, targetPort = port): Promise<void> {
    const server = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
      const connection = new Connection(client, this.#oneWayMs, this.#isCut);
      this.#connections.add(connection);
      connection.open(targetPort, this.handshakeMs, () => this.#connections.delete(connection));
    });
    this.#servers.push(server);
    await once(server.listen(port, address), "listening");
  }

  /** Holds all bytes and closures, also those of new connections. */
  cut(): void {
    this.#isCut = true;
    for (const connection of this.#connections) connection.hold();
  }

  /**
   * Ends a cut. The existing connections deliver what was held, or stay silent for ever, as after
   * the restart of a NAT.
   */
  restore(oldConnections: "alive" | "dead" = "alive"): void {
    this.#isCut = false;
    for (const connection of this.#connections) {
      if (oldConnections === "alive") connection.release();
      else connection.silence();
    }
  }

  /** Sends a TCP reset to both ends of every connection. */
  reset(): void {
    for (const connection of this.#connections) connection.reset();
    this.#connections.clear();
  }

  /**
   * Restarts as a proxy does: closes every connection in an orderly way at both ends, and refuses
   * new ones for `downMs`.
   */
  async restart(downMs: number): Promise<void> {
    const addresses = this.#servers.map((server) => server.address() as AddressInfo);
    for (const server of this.#servers) server.close();
    for (const connection of this.#connections) connection.end();
    await sleep(downMs);
    for (const [index, { address, port }] of addresses.entries())
      await once(this.#servers[index]!.listen(port, address), "listening");
  }

  close(): void {
    for (const server of this.#servers) server.close();
    this.reset();
  }
}

/** Two sockets, and the events in transit between them in their order. */
class Connection {
  readonly #client: Socket;
  readonly #oneWayMs: number;
  readonly #inTransit: { readonly dueMs: number; readonly deliver: () => void }[] = [];
  #server: Socket | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isHeld: boolean;
  #isSilent = false;

  constructor(client: Socket, oneWayMs: number, isHeld: boolean) {
    this.#client = client.on("error", () => undefined);
    this.#oneWayMs = oneWayMs;
    this.#isHeld = isHeld;
  }

  open(port: number, handshakeMs: number, onClosed: () => void): void {
    this.#send(() => {
      const client = this.#client;
      if (client.destroyed) return onClosed();
      const server = connect({ port, host: LOOPBACK, noDelay: true, allowHalfOpen: true });
      this.#server = server;
      this.#forward(client, server, onClosed);
      this.#forward(server, client, onClosed);
    }, handshakeMs);
  }

  hold(): void {
    this.#isHeld = true;
  }

  release(): void {
    this.#isHeld = false;
    this.#deliver();
  }

  silence(): void {
    this.#isSilent = true;
    this.#inTransit.length = 0;
  }

  reset(): void {
    this.silence();
    resetSocket(this.#client);
    if (this.#server !== undefined) resetSocket(this.#server);
  }

  end(): void {
    this.silence();
    this.#client.end();
    this.#server?.end();
  }

  #forward(from: Socket, to: Socket, onClosed: () => void): void {
    from.on("data", (bytes) => this.#send(() => to.write(bytes)));
    from.on("end", () => this.#send(() => to.end()));
    from.on("error", () => this.#send(() => resetSocket(to)));
    from.on("close", () => to.destroyed && onClosed());
  }

  #send(deliver: () => void, delayMs = this.#oneWayMs): void {
    if (this.#isSilent) return;
    this.#inTransit.push({ dueMs: performance.now() + delayMs, deliver });
    this.#deliver();
  }

  #deliver(): void {
    clearTimeout(this.#timer);
    for (let next = this.#inTransit[0]; next && !this.#isHeld; next = this.#inTransit[0]) {
      const leftMs = next.dueMs - performance.now();
      if (leftMs > 0) {
        this.#timer = setTimeout(() => this.#deliver(), Math.ceil(leftMs));
        return;
      }
      this.#inTransit.shift();
      next.deliver();
    }
  }
}

function resetSocket(socket: Socket): void {
  // Node cannot reset a socket that is connecting or shutting down.
  if (socket.readyState === "open") socket.resetAndDestroy();
  else socket.destroy();
}
