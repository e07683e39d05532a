// Accepts TCP connections and completes their TLS handshakes, within limits on time and number.

import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { FairConnectionLimit } from "../../../src/limits/fair-connection-limit.ts";
import type { Path } from "../../../src/limits/fair-tree.ts";
import type { WriteLine } from "../../output/write-event.ts";
import type { ListenerTls } from "../tls/listener-tls.ts";
import { handshakeTurns } from "../tls/turns.ts";
import { type Accepted, acceptInTurns } from "./accept-queue.ts";
import { ClientFailures } from "./client-failures.ts";
import { OpenSockets, type SOCKET_LIMITS } from "./open-sockets.ts";

export interface FrontOptions {
  /** The name of the listener. */
  readonly listener: string;
  /** The address to listen on; empty for all interfaces, as in `listeners`. */
  readonly host: string;
  /** 0 for any free port. */
  readonly port: number;
  /** Null for a listener without TLS. */
  readonly tls: ListenerTls | null;
  /** The Unix socket of workerd. It need not exist yet: until it does, clients are turned away. */
  readonly socketPath: string;
  readonly writeLine: WriteLine;
  /** Default: `HANDSHAKE_LIMITS`. */
  readonly handshakeLimits?: typeof HANDSHAKE_LIMITS;
  /** Default: `SOCKET_LIMITS`. */
  readonly socketLimits?: typeof SOCKET_LIMITS;
}

/** A listening socket. */
export interface Front {
  readonly port: number;
  /** Stops listening and closes all connections. */
  close(): Promise<void>;
}

/** A connection that is ready for its protocol. */
export interface Client extends Accepted {
  /** The same as `tcp` without TLS. */
  readonly socket: Socket;
  /** See `ConnectionHeader`. */
  readonly principal: string | null;
}

/** At a limit on their number, a new handshake ends the oldest one of the largest group, so that a flood mostly ends its own. */
export const HANDSHAKE_LIMITS = { timeoutMs: 10_000, total: 1000 };
/** The default of `net.core.somaxconn`. A client that finds the backlog full repeats its SYN only after seconds. */
const BACKLOG = 4096;
/** The first bytes of a TLS handshake. As a Kafka frame they would announce more than 350 MB. */
const TLS_RECORD = [0x16, 0x03];

interface Handshake {
  readonly path: Path;
  readonly fail: (reason: string) => void;
}

/** Listens, and passes each client to `serve`. Rejects with a message for the operator if it cannot listen. */
export async function accept(
  options: FrontOptions,
  serve: (client: Client) => void,
): Promise<Front> {
  const { tls, handshakeLimits: limits = HANDSHAKE_LIMITS } = options;
  const failures = new ClientFailures(options.listener, options.writeLine);
  const handshakes = new FairConnectionLimit<Handshake>(limits.total, "unauthenticated");
  const sockets = new OpenSockets(options.socketLimits);

  /** Applies the limits on time and number, until the returned function is called. */
  function limitHandshake({ tcp, host }: Accepted, path: Path): () => void {
    const fail = (reason: string): void => {
      failures.report(host, reason);
      tcp.destroy();
    };
    const handshake: Handshake = { path, fail };
    handshakes.add(handshake)?.connection.fail("too many handshakes are in progress");
    const timer = setTimeout(fail, limits.timeoutMs, `no handshake within ${limits.timeoutMs} ms`);
    return () => {
      clearTimeout(timer);
      handshakes.remove(handshake);
    };
  }

  function shakeHands(accepted: Accepted, listenerTls: ListenerTls): void {
    const { tcp, host, origin } = accepted;
    // The limits start anew, because the connection with the longest wait is also the next one to be evicted.
    const release = limitHandshake(accepted, ["begun", ...origin.path]);
    listenerTls.accept(tcp, origin, (outcome) => {
      release();
      if ("socket" in outcome) {
        if (outcome.principal !== null) origin.onAuthenticated();
        sockets.onSecured(tcp, outcome.socket);
        serve({ ...outcome, tcp, host, origin });
      } else if (outcome.failure !== null) failures.report(host, outcome.failure);
    });
  }

  function servePlaintext({ tcp, host, origin }: Accepted): void {
    serve({ socket: tcp, tcp, host, origin, principal: null });
    tcp.prependOnceListener("data", (bytes: Uint8Array) => {
      if (TLS_RECORD.some((byte, index) => bytes[index] !== byte)) return;
      failures.report(host, "it uses TLS, but the listener does not");
    });
  }

  const server = createServer();
  await listen(server, options);
  acceptInTurns(server, (accepted) => {
    if (!sockets.add(accepted.tcp)) return;
    if (tls === null) servePlaintext(accepted);
    else
      inFirstTurn(accepted, limitHandshake(accepted, accepted.origin.path), () =>
        shakeHands(accepted, tls),
      );
  });
  return {
    port: (server.address() as AddressInfo).port,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        sockets.close();
      }),
  };
}

/** Calls `onWaited` in any case, and then `begin` if the connection is still open. One that is evicted before costs no TLS socket. */
function inFirstTurn({ tcp, origin }: Accepted, onWaited: () => void, begin: () => void): void {
  const step = (): void => {
    handshakeTurns.remove(step);
    tcp.off("close", step);
    onWaited();
    if (tcp.destroyed) return;
    handshakeTurns.admit(origin);
    begin();
  };
  tcp.once("close", step);
  handshakeTurns.add(origin.path, step);
}

type ListenerAddress = Pick<FrontOptions, "listener" | "host" | "port">;

/** Throws the error with which the listener would fail to open now. */
export async function checkAddress(address: ListenerAddress): Promise<void> {
  const server = createServer((socket) => socket.destroy());
  await listen(server, address);
  await new Promise((resolve) => server.close(resolve));
}

function listen(server: Server, address: ListenerAddress): Promise<void> {
  return new Promise((resolve, reject) => {
    // Stays for later errors, such as a lack of file descriptors, after which the server goes on.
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
  return new Error(`Cannot open the listener ${listener} at ${host}:${port}: ${reason}.`);
}
