/**
 * Cloudflare's edge in front of the Worker: it spreads connections over isolates, compresses JSON,
 * and refuses some bots.
 */

import { once } from "node:events";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { connect, type Socket } from "node:net";
import { pipeline } from "node:stream";
import { createGzip } from "node:zlib";
import { LOOPBACK } from "../../../host/ports.ts";

const BOT_RESPONSE = "HTTP/1.1 403 Forbidden\r\nContent-Length: 16\r\n\r\nerror code: 1010";

/**
 * Listens on `port`. Each new connection reaches the next of `isolatePorts`. Returns the function
 * that stops it.
 */
export async function startEdge(
  port: number,
  isolatePorts: readonly number[],
  onRequest: () => void,
): Promise<() => void> {
  const targets = new Map<Socket, number>();
  let connections = 0;
  const server = createServer({ noDelay: true, requestTimeout: 0 }, (incoming, response) =>
    forward(incoming, response, targets.get(incoming.socket)!),
  );
  server.on("request", onRequest).on("upgrade", onRequest);
  server.on("connection", (socket) => {
    targets.set(socket, isolatePorts[connections++ % isolatePorts.length]!);
    socket.once("close", () => targets.delete(socket));
  });
  server.on("upgrade", (incoming: IncomingMessage, socket: Socket, head: Buffer) => {
    socket.on("error", () => undefined);
    if (incoming.headers["user-agent"] === undefined) return void socket.end(BOT_RESPONSE);
    const target = connect({ port: targets.get(socket)!, host: LOOPBACK, noDelay: true });
    const lines = Object.entries(headersOf(incoming)).map(([name, text]) => `${name}: ${text}\r\n`);
    target.write(`GET ${incoming.url} HTTP/1.1\r\n${lines.join("")}\r\n`);
    target.write(head);
    pipeline(socket, target, socket, () => undefined);
  });
  await once(server.listen(port, LOOPBACK), "listening");
  return () => {
    server.close();
    for (const socket of targets.keys()) socket.destroy();
  };
}

function headersOf({ headers }: IncomingMessage) {
  return { ...headers, "accept-encoding": "identity", "cf-connecting-ip": LOOPBACK };
}

function forward(incoming: IncomingMessage, response: ServerResponse, port: number): void {
  const { method, url: path } = incoming;
  const options = {
    host: LOOPBACK,
    port,
    method,
    path,
    headers: headersOf(incoming),
    agent: false,
  };
  const outgoing = request(options, (reply) => {
    const { connection: _, ...headers } = reply.headers;
    const compresses =
      reply.statusCode === 200 &&
      headers["content-encoding"] === undefined &&
      /gzip/.test(String(incoming.headers["accept-encoding"])) &&
      /^application\/json/.test(headers["content-type"] ?? "");
    if (compresses) {
      delete headers["content-length"];
      headers["content-encoding"] = "gzip";
      // Other bytes than those of the origin must not have its strong ETag.
      if (headers.etag !== undefined) headers.etag = `W/${headers.etag}`;
    }
    response.writeHead(reply.statusCode ?? 502, headers).flushHeaders();
    pipeline([reply, ...(compresses ? [createGzip()] : []), response], () => undefined);
  });
  outgoing.on("error", () => response.destroy());
  response.once("close", () => outgoing.destroy());
  incoming.pipe(outgoing);
}
