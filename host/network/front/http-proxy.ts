// Forwards one HTTP request to workerd. Each request is parsed and written anew, so that a client cannot hide a second one, with
// an address of its choice, in a body. No offer of an upgrade is passed on, so workerd gets no bytes that are not parsed.

import {
  type Agent,
  type ClientRequest,
  request as httpRequest,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  type ServerResponse,
} from "node:http";
import { NOT_RUNNING } from "../../../workers/gateway/http/front-headers.ts";

interface Upstream {
  /** Connects to workerd. */
  readonly agent: Agent;
  /** Replace the client's headers of the same names, in lower case. */
  readonly headers: OutgoingHttpHeaders;
}

/** These describe one connection (RFC 9110, section 7.6.1). Node has answered `Expect`. */
const HOP_HEADERS = new Set([
  "connection",
  "expect",
  "keep-alive",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
]);
/** The time in which a client can finish the body of a request that has its response. A reset could discard that response. */
const LINGER_MS = 5000;

/** Streams the request and its response. Responds with 503 if workerd does not. */
export function proxyRequest(
  request: IncomingMessage,
  response: ServerResponse,
  upstream: Upstream,
): void {
  const headers = requestHeaders(request);
  const isChunked = request.headers["transfer-encoding"] !== undefined;
  if (isChunked) {
    headers["transfer-encoding"] = "chunked";
    delete headers["content-length"];
  }
  const length = headers["content-length"];
  const outgoing = send(request, headers, response, upstream);
  if (outgoing === null) return;
  // Without one of the two headers Node sends the body of a GET or DELETE request unframed. workerd would read it as the start
  // of the next request on this connection.
  if (isChunked || length !== undefined) request.pipe(outgoing);
  else request.once("end", () => outgoing.end()).resume();
  response.once("finish", () => {
    if (request.readableEnded) return;
    request.unpipe().resume();
    outgoing.destroy();
    setTimeout(() => request.complete || request.socket.destroy(), LINGER_MS).unref();
  });
}

/** Begins the request to workerd, and connects its outcome to `response`. Null if Node refuses to write the request. */
function send(
  { method, url: path, socket }: IncomingMessage,
  given: OutgoingHttpHeaders,
  response: ServerResponse,
  { agent, headers }: Upstream,
): ClientRequest | null {
  let outgoing: ClientRequest;
  try {
    outgoing = httpRequest({ agent, method, path, headers: { ...given, ...headers } });
  } catch {
    socket.destroy();
    return null;
  }
  response.once("close", () => outgoing.destroy());
  outgoing.on("error", () => {
    if (response.headersSent) return;
    response.writeHead(NOT_RUNNING.status, NOT_RUNNING.headers);
    response.end(NOT_RUNNING.body);
  });
  outgoing.once("response", (incoming) => relay(incoming, response));
  return outgoing;
}

function relay(incoming: IncomingMessage, response: ServerResponse): void {
  const headers = endToEndHeaders(incoming);
  response.writeHead(incoming.statusCode ?? 502, headers);
  // The first event of a stream can take long.
  if (headers["content-length"] === undefined) response.flushHeaders();
  incoming.on("error", () => response.destroy());
  incoming.pipe(response);
}

/**
 * Node checks the value of Content-Disposition, and then decodes it as UTF-8 and writes the low byte of each character. That
 * turns U+010D U+010A into a line break. No endpoint reads this header.
 */
function requestHeaders(request: IncomingMessage): OutgoingHttpHeaders {
  const { "content-disposition": _, ...headers } = endToEndHeaders(request);
  return headers;
}

function endToEndHeaders({ headers }: IncomingMessage): OutgoingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_HEADERS.has(name)));
}
