// Accepts connections for the two "fronts", the servers that the host runs in front of workerd for
// Kafka and for HTTP. It opens the port, limits concurrent TLS handshakes, logs failed handshakes,
// and passes on each connection with the client's address and principal.

import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import type { TLSSocket, Server as TlsServer } from "node:tls";
import { canonicalIp } from "../../../src/base/ip-address.ts";
import { ConnectionLimit } from "../../../src/limits/connection-limit.ts";
import { CONNECTIONS } from "../../../src/limits/limits.ts";
import { LogThrottle } from "../../../src/limits/log-throttle.ts";
import { type WriteLine, writeEvent } from "../../output/write-event.ts";
import type { ListenerTls } from "../tls/listener-tls.ts";
import { certificateFailure, tlsFailure } from "../tls/tls-failures.ts";

export interface FrontOptions {
  /** The name of the listener. */
  readonly listener: string;
  /** The address to listen on; empty for all interfaces, as in `listeners`. */
  readonly host: string;
  /** 0 for any free port. */
  readonly port: number;
  /** Null for a listener without TLS. */
  readonly tls: ListenerTls | null;
  readonly writeLine: WriteLine;
  /** Replaces values of `CONNECTIONS`. */
  readonly limits?: Partial<Limits>;
}

type Limits = Readonly<Record<keyof typeof CONNECTIONS, number>>;

/** A listening socket. */
export interface Front {
  readonly port: number;
  /** Stops listening and closes all connections. */
  close(): Promise<void>;
}

/** A connection that is ready for its protocol. */
export interface Client {
  readonly socket: Socket;
  /** The client's IP address. */
  readonly host: string;
  /** See `ConnectionHeader`. */
  readonly principal: string | null;
}

interface Handshake {
  readonly tcp: Socket;
  readonly address: string | null;
  readonly lastResponseAt: 0;
}

/**
 * Options for a listening server. After the keep-alive delay, Node sends ten probes a second apart.
 */
export const TCP_OPTIONS = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 };
/**
 * The default of `net.core.somaxconn`. A client that finds the backlog full repeats its SYN only
 * after seconds.
 */
const BACKLOG = 4096;
/** The first bytes of a TLS handshake. As a Kafka frame they would announce more than 350 MB. */
const TLS_RECORD = [0x16, 0x03];
const CLOSED =
  "it has closed the connection during the handshake, and may not accept the certificate of this controller";

/** Passes the clients of one listener to `serve`. */
export class Acceptor {
  readonly limits: Limits;
  readonly #options: FrontOptions;
  readonly #serve: (client: Client) => void;
  readonly #throttle = new LogThrottle();
  readonly #sockets = new Set<Socket>();

  constructor(options: FrontOptions, serve: (client: Client) => void) {
    this.limits = { ...CONNECTIONS, ...options.limits };
    this.#options = options;
    this.#serve = serve;
  }

  /** Opens the port. Rejects with a message for the operator if that fails. */
  async listen(server: Server): Promise<Front> {
    const { total, logins, ofVoters } = this.limits;
    // At this limit, Node refuses every client, even a voter. Leave room for all the connections
    // that our own limits allow.
    server.maxConnections = total + ofVoters + 3 * logins;
    server.on("connection", (tcp) => this.#track(tcp));
    await listen(server, this.#options);
    return {
      port: (server.address() as AddressInfo).port,
      close: () =>
        new Promise((resolve) => {
          server.close(() => resolve());
          // Newest first, so that each TLS socket is destroyed before the TCP socket below it.
          for (const socket of [...this.#sockets].reverse()) socket.destroy();
        }),
    };
  }

  /** Serves a client of a listener without TLS. */
  acceptPlaintext(socket: Socket): void {
    const host = hostOf(socket);
    if (host === null) socket.destroy();
    else this.#serve({ socket, host, principal: null });
  }

  /** Logs a client that begins a TLS handshake on a listener without TLS. */
  checkFirstBytes(socket: Socket, bytes: Uint8Array): void {
    if (TLS_RECORD.every((byte, index) => bytes[index] === byte))
      this.#report(hostOf(socket), "it uses TLS, but the listener does not");
  }

  /**
   * Serves the clients of a server that was created with `tls.serverOptions()`, and keeps its
   * certificates current.
   */
  acceptTls(server: TlsServer, tls: ListenerTls): void {
    tls.onReloaded(() => server.setSecureContext(tls.serverOptions()));
    this.#limitHandshakes(server);
    this.#reportFailedHandshakes(server, tls);
    server.on("secureConnection", (socket) => {
      this.#track(socket);
      const host = hostOf(socket);
      if (host === null) {
        socket.destroy();
        return;
      }
      try {
        this.#serve({ socket, host, principal: tls.principalOf(socket) });
      } catch (error) {
        this.#report(host, (error as Error).message);
        socket.destroy();
      }
    });
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    // After the handshake, Node reports an invalid TLS record but keeps the connection open.
    socket.on("error", () => socket.destroy()).once("close", () => this.#sockets.delete(socket));
  }

  #limitHandshakes(server: TlsServer): void {
    const limit = new ConnectionLimit<Handshake>(this.limits.logins);
    // Node does not say which TCP socket belongs to a TLS socket, so match them by their addresses.
    const byEnds = new Map<string, Handshake>();
    server.on("connection", (tcp: Socket) => {
      const ends = endsOf(tcp);
      const handshake: Handshake = { tcp, address: hostOf(tcp), lastResponseAt: 0 };
      byEnds.set(ends, handshake);
      tcp.once("close", () => {
        limit.remove(handshake);
        if (byEnds.get(ends) === handshake) byEnds.delete(ends);
      });
      const evicted = limit.add(handshake)?.connection;
      if (evicted === undefined) return;
      this.#report(evicted.address, "too many handshakes are in progress");
      evicted.tcp.destroy();
    });
    server.on("secureConnection", (socket) => {
      const handshake = byEnds.get(endsOf(socket));
      if (handshake !== undefined) limit.remove(handshake);
    });
  }

  #reportFailedHandshakes(server: TlsServer, tls: ListenerTls): void {
    // Node reports an invalid certificate after closing the socket, when its address is gone. Save
    // the address at `keylog`, the only earlier event that gives us the socket.
    const hosts = new WeakMap<TLSSocket, string | null>();
    server.on("keylog", (_secret, socket) => hosts.set(socket, hostOf(socket)));
    server.prependListener("tlsClientError", (error, socket) => {
      const reason = socket.authorizationError
        ? certificateFailure(socket, tls.content("truststore"))
        : tlsFailure(error);
      // Do not log port probes, which disconnect before any key is agreed.
      if (reason !== null || hosts.has(socket))
        this.#report(hosts.get(socket) ?? hostOf(socket), reason ?? CLOSED);
      socket.destroy();
    });
  }

  #report(address: string | null, reason: string): void {
    const { listener, writeLine } = this.#options;
    const host = address ?? "unknown";
    const fields = this.#throttle.admitUnlessRepeated(
      host,
      { listener, host, reason },
      performance.now(),
    );
    if (fields !== null) writeEvent(writeLine, "handshake-failed", fields);
  }
}

/** The address of the peer in the form that ACLs use. Null for a connection that is closed. */
function hostOf({ remoteAddress = "" }: Socket): string | null {
  return canonicalIp(remoteAddress.replace(/%.*/, ""));
}

function endsOf({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}

type ListenerAddress = Pick<FrontOptions, "listener" | "host" | "port">;

/**
 * Opens and closes the listeners' ports as a trial. Rejects if that fails, with the system's error
 * code as the `cause`.
 */
export async function checkAddresses(addresses: readonly ListenerAddress[]): Promise<void> {
  const servers: Server[] = [];
  try {
    for (const address of addresses) {
      const server = createServer((socket) => socket.destroy());
      await listen(server, address);
      servers.push(server);
    }
  } finally {
    for (const server of servers) await new Promise((resolve) => server.close(resolve));
  }
}

function listen(server: Server, address: ListenerAddress): Promise<void> {
  return new Promise((resolve, reject) => {
    // Keep the handler, so that a later error, such as running out of descriptors, is not fatal.
    server.on("error", (error) => reject(listenError(address, error)));
    server.listen(
      { port: address.port, host: address.host || undefined, backlog: BACKLOG },
      resolve,
    );
  });
}

const LISTEN_ERRORS: Readonly<Record<string, string>> = {
  EADDRINUSE: "the port is in use",
  EADDRNOTAVAIL: "this machine does not have that address",
  EACCES: "this user may not use the port",
  ENOTFOUND: "the host name is unknown",
};

function listenError(
  { listener, host, port }: ListenerAddress,
  error: NodeJS.ErrnoException,
): Error {
  const reason = LISTEN_ERRORS[error.code ?? ""] ?? error.message;
  return new Error(`Cannot open the listener ${listener} at ${host}:${port}: ${reason}.`, {
    cause: error.code,
  });
}
