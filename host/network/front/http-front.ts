// The front of the HTTP listener: a reverse proxy that ends TLS, names the client's address, and closes idle and slow
// connections, which a Worker cannot do.

import {
  Agent,
  createServer,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  type Server,
  type ServerResponse,
  STATUS_CODES,
} from "node:http";
import { createServer as createHttpsServer } from "node:https";
import type { Socket } from "node:net";
import { ConnectionLimit } from "../../../src/limits/connection-limit.ts";
import { CONNECTIONS } from "../../../src/limits/limits.ts";
import {
  CERTIFICATES_HEADER,
  type CertificateExpiry,
  CLIENT_ADDRESS_HEADER,
} from "../../../workers/gateway/http/front-headers.ts";
import { Acceptor, type Front, type FrontOptions, TCP_OPTIONS } from "./acceptor.ts";
import { proxyRequest } from "./http-proxy.ts";
import { demandToken, isAdmitted, type LocalToken } from "./local-token.ts";
import { connectToWorkerd } from "./workerd-socket.ts";

export interface HttpFrontOptions extends FrontOptions {
  /** Of the stores of all listeners, for `/metrics`. */
  readonly expiries: () => readonly CertificateExpiry[];
  /** If present, the front authenticates clients with it, and the gateway gets no token. */
  readonly localToken?: LocalToken | undefined;
}

/** Node reads and keeps any number of requests that wait behind the first one of their connection. */
const MAX_PIPELINED_REQUESTS = 4;
/** Longer than the usual interval of Prometheus, and than the time after which clients and proxies close idle connections. */
const IDLE_TIMEOUT_MS = 65_000;
/** Shorter than workerd's 5 s, so that no request meets a connection that workerd is closing. */
const WORKERD_IDLE_TIMEOUT_MS = 2000;
/** The time for a whole request, as a multiple of that for its headers. */
const REQUEST_TIMEOUT_FACTOR = 6;

interface HttpConnection {
  readonly socket: Socket;
  readonly address: string;
  readonly agent: Agent;
  /** The number of requests without a complete response. */
  inFlight: number;
  /** Resolves when the newest request has its response. */
  lastResponse: Promise<void>;
  lastResponseAt: number;
}

/**
 * Listens, and forwards HTTP requests to an `http` socket of workerd. The Worker gets the client's address if
 * `quorate.http.client.address.header` is `CLIENT_ADDRESS_HEADER`. Rejects if it cannot listen.
 */
export function startHttpFront(options: HttpFrontOptions): Promise<Front> {
  const connections = new WeakMap<Socket, HttpConnection>();
  const limits = { total: CONNECTIONS.http, ...options.limits };
  const acceptor: Acceptor = new Acceptor({ ...options, limits }, ({ socket, host: address }) => {
    const agent = agentOf(options.socketPath);
    const connection = {
      socket,
      address,
      agent,
      inFlight: 0,
      lastResponse: Promise.resolve(),
      lastResponseAt: performance.now(),
    };
    connections.set(socket, connection);
    socket.once("close", () => {
      limit.remove(connection);
      agent.destroy();
    });
    limit.add(connection)?.connection.socket.destroy();
  });
  const limit = new ConnectionLimit<HttpConnection>(acceptor.limits.total);
  const server = createFrontServer(acceptor, options);
  // Node hides the headers beyond its default number, but still obeys their Content-Length. Their size remains limited.
  server.maxHeadersCount = 0;
  server.on("request", (request, response) => {
    // The parser can still deliver a request that has arrived together with a refused certificate.
    const connection = connections.get(request.socket);
    if (connection !== undefined) serve(connection, request, response, options);
  });
  server.on("clientError", (error: Error & { rawPacket?: Buffer }, socket: Socket) => {
    if (error.rawPacket !== undefined) acceptor.checkFirstBytes(socket, error.rawPacket);
    closeAfterError(socket, error, connections.get(socket)?.inFlight === 0);
  });
  return acceptor.listen(server);
}

function createFrontServer(acceptor: Acceptor, { tls }: FrontOptions): Server {
  const { loginTimeoutMs } = acceptor.limits;
  const common = {
    ...TCP_OPTIONS,
    headersTimeout: loginTimeoutMs,
    connectionsCheckingInterval: loginTimeoutMs / 10,
    requestTimeout: REQUEST_TIMEOUT_FACTOR * loginTimeoutMs,
    keepAliveTimeout: IDLE_TIMEOUT_MS,
  };
  if (tls === null)
    return createServer(common).on("connection", (tcp) => acceptor.acceptPlaintext(tcp));
  const server = createHttpsServer({
    ...common,
    ...tls.serverOptions(),
    handshakeTimeout: loginTimeoutMs,
  });
  acceptor.acceptTls(server, tls);
  return server;
}

function serve(
  connection: HttpConnection,
  request: IncomingMessage,
  response: ServerResponse,
  options: HttpFrontOptions,
): void {
  const { socket, address, agent } = connection;
  if (++connection.inFlight > MAX_PIPELINED_REQUESTS) socket.destroy();
  if (socket.destroyed) return;
  response.once("close", () => {
    connection.inFlight -= 1;
    connection.lastResponseAt = performance.now();
  });
  const { localToken } = options;
  if (localToken !== undefined) {
    if (!isAdmitted(request, localToken)) {
      demandToken(response, localToken);
      return;
    }
    delete request.headers.authorization;
  }
  const headers = frontHeaders(request, address, options);
  // Pipelined requests are forwarded one after the other, so that changes keep their order.
  connection.lastResponse = connection.lastResponse.then(async () => {
    if (socket.destroyed) return;
    proxyRequest(request, response, { agent, headers });
    await new Promise((resolve) => response.once("close", resolve));
  });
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
