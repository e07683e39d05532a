// The front of the HTTP listener: a reverse proxy that ends TLS, names the client's address, and closes idle and slow
// connections, which a Worker cannot do.

import {
  Agent,
  createServer,
  IncomingMessage,
  type OutgoingHttpHeaders,
  STATUS_CODES,
} from "node:http";
import type { Socket } from "node:net";
import { ConnectionLimit } from "../../src/limits/connection-limit.ts";
import {
  CERTIFICATES_HEADER,
  CLIENT_ADDRESS_HEADER,
} from "../../workers/gateway/http/front-headers.ts";
import type { ListenerTls } from "../tls/listener-tls.ts";
import { accept, type Front, type FrontOptions, HANDSHAKE_LIMITS } from "./acceptor.ts";
import { proxyRequest, proxyUpgrade, type Upstream } from "./http-proxy.ts";
import { connectToWorkerd } from "./workerd-socket.ts";

export interface HttpFrontOptions extends FrontOptions {
  /** The TLS material of all listeners, for the expiry at `/metrics`. */
  readonly monitored: readonly ListenerTls[];
}

const MAX_CONNECTIONS = 2500;
const MAX_CONNECTIONS_PER_ADDRESS = 1000;
/** Node reads and keeps any number of requests that wait for their turn. */
const MAX_PIPELINED_REQUESTS = 32;
/** Node 20 hides the headers beyond its own limit, but still obeys their Content-Length. So the front refuses such a request. */
const MAX_HEADERS = 200;
/** Longer than the usual interval of Prometheus, and than the time after which clients and proxies close idle connections. */
const IDLE_TIMEOUT_MS = 65_000;
/** Shorter than workerd's 5 s, so that no request meets a connection that workerd is closing. */
const WORKERD_IDLE_TIMEOUT_MS = 2000;

interface HttpConnection {
  readonly socket: Socket;
  readonly address: string;
  readonly agent: Agent;
  lastResponseAt: number;
  /** The number of requests in progress, so that idle connections are evicted first. */
  rank: number;
}

/**
 * Node treats every offer of an upgrade as the end of HTTP on its connection. Java's client offers HTTP/2 with ordinary
 * requests, so only WebSocket counts. Node closes the connection of a CONNECT request.
 */
class FrontRequest extends IncomingMessage {
  declare offersUpgrade: boolean;

  get upgrade(): boolean {
    if (!this.offersUpgrade) return false;
    return this.method === "CONNECT" || this.headers.upgrade?.toLowerCase() === "websocket";
  }

  set upgrade(value: boolean) {
    this.offersUpgrade = value;
  }
}

/**
 * Listens, and forwards HTTP requests and WebSockets to an `http` socket of workerd. The Worker gets the client's address if
 * `quorate.http.client.address.header` is `CLIENT_ADDRESS_HEADER`. Rejects if it cannot listen.
 */
export async function startHttpFront(options: HttpFrontOptions): Promise<Front> {
  const limit = new ConnectionLimit<HttpConnection>(MAX_CONNECTIONS, MAX_CONNECTIONS_PER_ADDRESS);
  const connections = new WeakMap<Socket, HttpConnection>();
  const { timeoutMs } = options.handshakeLimits ?? HANDSHAKE_LIMITS;
  const server = createServer({
    IncomingMessage: FrontRequest,
    headersTimeout: timeoutMs,
    connectionsCheckingInterval: timeoutMs / 10,
    // The gateway limits slow bodies, and knows which may be large.
    requestTimeout: 0,
    keepAliveTimeout: IDLE_TIMEOUT_MS,
  });
  server.maxHeadersCount = MAX_HEADERS + 1;

  function begin(request: IncomingMessage): [HttpConnection, Upstream] {
    const connection = connections.get(request.socket) as HttpConnection;
    connection.rank++;
    connection.lastResponseAt = performance.now();
    const headers = frontHeaders(request, connection.address, options);
    return [connection, { agent: connection.agent, headers }];
  }

  server.on("request", (request, response) => {
    const [connection, upstream] = begin(request);
    response.once("close", () => connection.rank--);
    const proxy = (): void => {
      if (request.rawHeaders.length <= 2 * MAX_HEADERS) proxyRequest(request, response, upstream);
      else response.writeHead(431, { Connection: "close" }).end();
    };
    // Pipelined requests take turns, so that one connection occupies one of workerd, and changes keep their order.
    if (connection.rank > MAX_PIPELINED_REQUESTS) connection.socket.destroy();
    else if (response.socket === null) response.once("socket", proxy);
    else proxy();
  });
  server.on("upgrade", (request, _, head) => proxyUpgrade(request, head, begin(request)[1]));
  server.on("clientError", ({ code }: NodeJS.ErrnoException, socket: Socket) => {
    // Node would send 408 also on an unused connection, where a client can take it for the response to its first request.
    const isSilent = code === "ERR_HTTP_REQUEST_TIMEOUT" || connections.get(socket)?.rank !== 0;
    const status = code === "HPE_HEADER_OVERFLOW" ? 431 : 400;
    if (!isSilent && socket.writable)
      socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n\r\n`);
    socket.destroy();
  });
  const front = await accept(options, ({ socket, host }) => {
    const agent = agentOf(socket, options.socketPath);
    const connection = { socket, address: host, agent, lastResponseAt: 0, rank: 0 };
    connections.set(socket, connection);
    limit.add(connection)?.connection.socket.destroy();
    socket.once("close", () => limit.remove(connection));
    server.emit("connection", socket);
  });
  // The server has no socket of its own, and enforces `headersTimeout` only after this event.
  server.emit("listening");
  return {
    port: front.port,
    async close() {
      server.close();
      await front.close();
    },
  };
}

/**
 * Each client connection has its own connections to workerd. If Node and workerd disagree on where a request ends, its rest then
 * cannot become the start of a request with the token of another client.
 */
function agentOf(client: Socket, socketPath: string): Agent {
  const agent = new Agent({ keepAlive: true, timeout: WORKERD_IDLE_TIMEOUT_MS });
  agent.createConnection = () => connectToWorkerd(socketPath);
  client.once("close", () => agent.destroy());
  return agent;
}

/** The names are in lower case, as those of the request that they replace. */
function frontHeaders(
  { url }: IncomingMessage,
  address: string,
  { tls, monitored }: HttpFrontOptions,
): OutgoingHttpHeaders {
  const headers = { [CLIENT_ADDRESS_HEADER.toLowerCase()]: address };
  if (tls !== null) headers["x-forwarded-proto"] = "https";
  if (url?.startsWith("/metrics")) {
    const expiries = monitored.flatMap((each) => each.expiries());
    headers[CERTIFICATES_HEADER.toLowerCase()] = JSON.stringify(expiries);
  }
  return headers;
}
