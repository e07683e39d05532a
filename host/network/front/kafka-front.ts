// Accepts Kafka connections on a controller listener, and forwards them to workerd. The host
// terminates TLS, because workerd neither exposes client certificates nor reloads its own. A header
// at the start of each connection tells the Worker the client's address and principal.

import { createServer, type Socket } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { RateLimit } from "../../../src/limits/rate-limit.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import { CONTROLLER_SOFTWARE_NAME } from "../../../src/protocol/controller-call.ts";
import { encodeResponseFrame } from "../../../src/protocol/request-frame.ts";
import { type ConnectionHeader, encodeHeader } from "../../../workers/bindings/stream-header.ts";
import { API_VERSIONS_REQUEST } from "../../../workers/machine/dial.ts";
import { Acceptor, type Front, type FrontOptions, TCP_OPTIONS } from "./acceptor.ts";
import { forward } from "./forward.ts";
import { connectToWorkerd } from "./workerd-socket.ts";

/** The response to a dialer's first request, ApiVersions, while our controller is not running. */
const RESPONSE = Buffer.from(
  encodeResponseFrame(APIS.apiVersions, API_VERSIONS_REQUEST.version, 0, {
    errorCode: ErrorCode.BROKER_NOT_AVAILABLE,
  }),
);
/** How long we wait for the client's first request if workerd closes before it arrives. */
const REQUEST_WAIT_MS = 1000;

/**
 * Watches a new connection to see whether it comes from another controller's dialer. Returns a
 * function that closes the connection, for use when workerd has closed without responding. A dialer
 * gets `RESPONSE` first, so that it does not blame its security settings.
 */
export function detectDialer(socket: Socket): () => void {
  let client: "unknown" | "dialer" | "other" = "unknown";
  socket.prependOnceListener("data", (bytes: Buffer) => {
    client = bytes.includes(CONTROLLER_SOFTWARE_NAME) ? "dialer" : "other";
  });
  const close = (): void => {
    if (client === "dialer") socket.write(RESPONSE);
    socket.destroySoon();
  };
  return () => {
    if (client !== "unknown" || socket.destroyed) return close();
    const timer = setTimeout(close, REQUEST_WAIT_MS);
    socket.once("data", close).once("close", () => clearTimeout(timer));
    socket.resume();
  };
}

export interface KafkaFrontOptions extends FrontOptions {
  /** The Unix socket of workerd. It need not exist yet: until it does, clients are turned away. */
  readonly socketPath: string;
  /** max.connection.creation.rate; no limit by default. */
  readonly acceptsPerSecond?: number;
}

/**
 * Listens, and forwards each connection to workerd after a `ConnectionHeader`. workerd's socket is
 * a `tcp` socket whose service has the entry point `KafkaEntrypoint` and the props
 * `{"controllerId": id}`; all listeners can share it. Rejects if it cannot listen.
 */
export function startKafkaFront(options: KafkaFrontOptions): Promise<Front> {
  const { listener, tls, socketPath, acceptsPerSecond = 0 } = options;
  const acceptor: Acceptor = new Acceptor(options, ({ socket, host, principal }) => {
    const workerd = connectToWorkerd(socketPath);
    workerd.write(encodeHeader({ listener, host, principal } satisfies ConnectionHeader));
    const { unreadTimeoutMs } = acceptor.limits;
    forward(socket, workerd, { closeUnanswered: detectDialer(socket), unreadTimeoutMs });
    if (tls === null)
      socket.once("data", (bytes: Buffer) => acceptor.checkFirstBytes(socket, bytes));
  });
  let accept = (tcp: Socket): void => acceptor.acceptPlaintext(tcp);
  if (tls !== null) {
    const handshakeTimeout = acceptor.limits.loginTimeoutMs;
    const tlsServer = createTlsServer({ ...tls.serverOptions(), handshakeTimeout });
    acceptor.acceptTls(tlsServer, tls);
    accept = (tcp) => {
      tlsServer.emit("connection", tcp);
    };
  }
  // Put a TCP server in front of the TLS server, so that the rate limit applies before handshakes.
  const server = createServer({ ...TCP_OPTIONS, pauseOnConnect: true });
  return acceptor.listen(server.on("connection", withinRate(acceptsPerSecond, accept)));
}

/** Delays the connections beyond a rate, as Kafka does (KIP-612). */
function withinRate(perSecond: number, accept: (tcp: Socket) => void): (tcp: Socket) => void {
  const rate = new RateLimit(perSecond, { burstSeconds: 1 });
  return (tcp) => {
    const nowMs = performance.now();
    const waitMs = rate.waitMs("", nowMs);
    rate.charge("", 1, nowMs);
    if (waitMs === 0) accept(tcp);
    else setTimeout(() => tcp.destroyed || accept(tcp), waitMs).unref();
  };
}
