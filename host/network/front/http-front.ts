// The front of the HTTP listener: a reverse proxy that ends TLS, names the client's address, and closes idle and slow
// connections, which a Worker cannot do.

import {
  Agent,
  createServer,
  get,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  type ServerResponse,
  STATUS_CODES,
} from "node:http";
import type { Socket } from "node:net";
import { ConnectionLimit } from "../../../src/limits/connection-limit.ts";
import { FairConnectionLimit } from "../../../src/limits/fair-connection-limit.ts";
import type { Path } from "../../../src/limits/fair-tree.ts";
import {
  CERTIFICATES_HEADER,
  type CertificateExpiry,
  CLIENT_ADDRESS_HEADER,
  NOT_LOCAL_CLIENT,
} from "../../../workers/gateway/http/front-headers.ts";
import type { Origin } from "../tls/origin.ts";
import {
  accept,
  type Client,
  type Front,
  type FrontOptions,
  HANDSHAKE_LIMITS,
} from "./acceptor.ts";
import { FrontRequest } from "./front-request.ts";
import { proxyRequest, type Upstream } from "./http-proxy.ts";
import { isOwnerOrRoot } from "./local-user.ts";
import { TurnWindow } from "./turn-window.ts";
import { connectToWorkerd } from "./workerd-socket.ts";

export interface HttpFrontOptions extends FrontOptions {
  /** Of the stores of all listeners, for `/metrics`. */
  readonly expiries: () => readonly CertificateExpiry[];
  /** Refuses the clients of other users than root and that of this process. Only for a loopback address. */
  readonly isOwnerOnly?: boolean;
  /** Default: `CONNECTION_LIMITS`. */
  readonly connectionLimits?: typeof CONNECTION_LIMITS;
  /** Default: `IDLE_TIMEOUT_MS`. */
  readonly idleTimeoutMs?: number;
}

/** Needs no call to a controller. */
export const PROBE_PATH = "/livez";
const CONNECTION_LIMITS = { total: 2500, perAddress: 1000 };
/** Node reads and keeps any number of requests that wait for their turn. */
const MAX_PIPELINED_REQUESTS = 32;
/** Also without pipelining, a request can arrive before Node reports the end of the previous response. */
const MAX_UNCOUNTED_REQUESTS = 2;
/** The connections with more requests. A parsed request takes up to 40 KB, besides the start of its body. */
export const MAX_PIPELINING_CONNECTIONS = 32;
/** Node 20 hides the headers beyond its own limit, but still obeys their Content-Length. So the front refuses such a request. */
const MAX_HEADERS = 100;
/** Longer than the usual interval of Prometheus, and than the time after which clients and proxies close idle connections. */
const IDLE_TIMEOUT_MS = 65_000;
/** Shorter than workerd's 5 s, so that no request meets a connection that workerd is closing. */
const WORKERD_IDLE_TIMEOUT_MS = 2000;
/** The time for a whole request, as a multiple of that for its headers. In 60 s the largest body needs 18 KB per second. */
const REQUEST_TIMEOUT_FACTOR = 6;
const NOT_OWNER = JSON.stringify({
  error_code: NOT_LOCAL_CLIENT,
  message:
    "Only root and the user that runs Quorate may use this listener, and only on Linux. For other users, set quorate.http.authentication.required.",
});

class HttpConnection {
  readonly socket: Socket;
  readonly address: string;
  readonly origin: Origin;
  readonly agent: Agent;
  readonly isAllowed: boolean;
  /** Those without a complete response, oldest first. */
  readonly requests: FrontRequest[] = [];
  lastResponseAt = performance.now();
  /** Runs while there is no request. Empty lines would restart the timer of Node. */
  #idleTimer: NodeJS.Timeout | undefined;
  /** Shared by all connections of the listener. */
  readonly #pipelining: FairConnectionLimit<HttpConnection>;

  constructor(
    { socket, tcp, host, origin }: Client,
    { socketPath, isOwnerOnly }: HttpFrontOptions,
    pipelining: FairConnectionLimit<HttpConnection>,
  ) {
    this.#pipelining = pipelining;
    this.isAllowed = isOwnerOnly !== true || isOwnerOrRoot(tcp);
    this.socket = socket;
    this.address = host;
    this.origin = origin;
    this.agent = agentOf(socketPath);
    socket.once("close", () => {
      clearTimeout(this.#idleTimer);
      pipelining.remove(this);
      this.agent.destroy();
    });
  }

  /** Can close this connection or another one that pipelines. */
  onRequest(request: FrontRequest): void {
    clearTimeout(this.#idleTimer);
    this.lastResponseAt = performance.now();
    const count = this.requests.push(request);
    if (count === MAX_UNCOUNTED_REQUESTS + 1)
      this.#pipelining.add(this)?.connection.socket.destroy();
    if (count > MAX_PIPELINED_REQUESTS) this.socket.destroy();
  }

  /** Closes the connection unless the headers of its next request are complete after `timeoutMs`. */
  onResponseEnd(timeoutMs: number): void {
    this.requests.shift();
    if (this.requests.length === MAX_UNCOUNTED_REQUESTS) this.#pipelining.remove(this);
    if (this.requests.length === 0 && !this.socket.destroyed)
      this.#idleTimer = setTimeout(() => this.socket.destroy(), timeoutMs);
  }

  get path(): Path {
    return this.origin.path;
  }

  /** The order of eviction. An incomplete request needs no token, so it protects its connection no more than silence does. */
  get rank(): number {
    return this.requests[0]?.complete === true ? 1 : 0;
  }
}

/**
 * Listens, and forwards HTTP requests to an `http` socket of workerd. The Worker gets the client's address if
 * `quorate.http.client.address.header` is `CLIENT_ADDRESS_HEADER`. Rejects if it cannot listen.
 */
export async function startHttpFront(options: HttpFrontOptions): Promise<Front> {
  const { total, perAddress } = options.connectionLimits ?? CONNECTION_LIMITS;
  const limit = new ConnectionLimit<HttpConnection>(total, perAddress);
  const pipelining = new FairConnectionLimit<HttpConnection>(
    MAX_PIPELINING_CONNECTIONS,
    "connections",
  );
  const connections = new WeakMap<Socket, HttpConnection>();
  const { timeoutMs } = options.handshakeLimits ?? HANDSHAKE_LIMITS;
  const server = createParser(timeoutMs);
  const probeAgent = new Agent({ keepAlive: true, timeout: WORKERD_IDLE_TIMEOUT_MS });
  const window = new TurnWindow((done) => probe(probeAgent, options.socketPath, done));

  function begin(request: FrontRequest): [HttpConnection, Upstream] {
    const connection = connections.get(request.socket) as HttpConnection;
    connection.onRequest(request);
    const headers = frontHeaders(request, connection.address, options);
    const { agent, origin, socket } = connection;
    const ticket = { owner: origin, socket };
    const inTurn = (run: () => void): void => window.inTurn(ticket, run);
    return [
      connection,
      { agent, origin, headers, inTurn, onResponse: () => window.onResponse(ticket) },
    ];
  }

  function serve(request: FrontRequest, response: ServerResponse, refusal: number | null): void {
    const [connection, upstream] = begin(request);
    response.once("close", () =>
      connection.onResponseEnd((options.idleTimeoutMs ?? IDLE_TIMEOUT_MS) + timeoutMs),
    );
    const respond = (): void => {
      if (!connection.isAllowed) return void refuseUser(response);
      if (refusal !== null) return void response.writeHead(refusal, { Connection: "close" }).end();
      request.stage = "first";
      upstream.inTurn(() => proxyRequest(request, response, upstream));
    };
    // Pipelined requests take turns, so that one connection occupies one of workerd, and changes keep their order.
    if (response.socket === null) response.once("socket", respond);
    else respond();
  }

  server.on("request", (request, response) => serve(request, response, refusalOf(request)));
  server.on("checkExpectation", (request, response) => serve(request, response, 417));
  server.on("clientError", (error, socket: Socket) =>
    closeAfterError(socket, error, connections.get(socket)?.requests.length === 0),
  );
  const front = await accept(options, (client) => {
    const { socket } = client;
    const connection = new HttpConnection(client, options, pipelining);
    connections.set(socket, connection);
    limit.add(connection)?.connection.socket.destroy();
    socket.once("close", () => limit.remove(connection));
    server.emit("connection", socket);
    // Without a listener the parser reads from the kernel itself, and takes no turns.
    if (socket === client.tcp) socket.on("data", () => undefined);
  });
  // The server has no socket of its own, and enforces `headersTimeout` only after this event.
  server.emit("listening");
  return {
    port: front.port,
    async close() {
      server.close();
      probeAgent.destroy();
      await front.close();
    },
  };
}

function refuseUser(response: ServerResponse): void {
  response
    .writeHead(403, { Connection: "close", "Content-Type": "application/json" })
    .end(NOT_OWNER);
}

function probe(agent: Agent, socketPath: string, done: () => void): void {
  get({ agent, socketPath, path: PROBE_PATH }, (response) => {
    response.on("error", () => undefined).resume();
  })
    .on("error", () => undefined)
    .once("close", done);
}

/** A server without a socket of its own. `timeoutMs` is the time for the headers of a request. */
function createParser(timeoutMs: number) {
  const server = createServer({
    IncomingMessage: FrontRequest,
    headersTimeout: timeoutMs,
    connectionsCheckingInterval: timeoutMs / 10,
    requestTimeout: REQUEST_TIMEOUT_FACTOR * timeoutMs,
    keepAliveTimeout: IDLE_TIMEOUT_MS,
    // Requests that Node refuses itself would not count towards MAX_PIPELINED_REQUESTS.
    requireHostHeader: false,
  });
  server.maxHeadersCount = MAX_HEADERS + 1;
  return server;
}

/** The status of a request that is not forwarded; null for others. */
function refusalOf({ rawHeaders, headers, httpVersion }: IncomingMessage): number | null {
  if (rawHeaders.length > 2 * MAX_HEADERS) return 431;
  return httpVersion === "1.1" && headers.host === undefined ? 400 : null;
}

/** Node would send 408 also on an unused connection, where a client can take it for the response to its first request. */
function closeAfterError(socket: Socket, { code }: NodeJS.ErrnoException, isIdle: boolean): void {
  const status = code === "HPE_HEADER_OVERFLOW" ? 431 : 400;
  if (isIdle && code !== "ERR_HTTP_REQUEST_TIMEOUT" && socket.writable)
    socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n\r\n`);
  socket.destroy();
}

/**
 * Each client connection has its own connections to workerd. If Node and workerd disagree on where a request ends, its rest then
 * cannot become the start of a request with the token of another client.
 */
function agentOf(socketPath: string): Agent {
  const agent = new Agent({ keepAlive: true, timeout: WORKERD_IDLE_TIMEOUT_MS });
  agent.createConnection = () => connectToWorkerd(socketPath);
  return agent;
}

/** The names are in lower case, as those of the request that they replace. */
function frontHeaders(
  { url }: IncomingMessage,
  address: string,
  { tls, expiries }: HttpFrontOptions,
): OutgoingHttpHeaders {
  const headers = { [CLIENT_ADDRESS_HEADER.toLowerCase()]: address };
  if (tls !== null) headers["x-forwarded-proto"] = "https";
  if (url?.startsWith("/metrics"))
    headers[CERTIFICATES_HEADER.toLowerCase()] = JSON.stringify(expiries());
  return headers;
}
