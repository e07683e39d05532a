// The part of fetch that the client needs, on node:http. Node's own fetch cannot share an agent
// with the WebSockets of a bridge.

import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { pipeline, type Readable } from "node:stream";
import { ReadableStream } from "node:stream/web";
import { createGunzip } from "node:zlib";
import { agentFor, COMMON_HEADERS, failureReason } from "./route.ts";

const WITHOUT_BODY = [204, 205, 304];

/**
 * Sends a request whose body is text or absent, and follows no redirect. An abort before the end of
 * the response closes the connection.
 */
export async function nodeFetch(target: string, init: RequestInit): Promise<Response> {
  const url = new URL(target);
  const { method, signal } = init;
  signal?.throwIfAborted();
  const body = init.body as string | undefined;
  const headers = {
    ...COMMON_HEADERS,
    "accept-encoding": "gzip",
    ...(body !== undefined && { "content-length": Buffer.byteLength(body) }),
    ...Object.fromEntries(new Headers(init.headers)),
  };
  const send = url.protocol === "https:" ? httpsRequest : httpRequest;
  const request = send(url, { method, headers, agent: agentFor(url, signal) });
  const abort = (): void => void request.destroy();
  signal?.addEventListener("abort", abort);
  request.once("close", () => signal?.removeEventListener("abort", abort));
  const message = await new Promise<IncomingMessage>((resolve, reject) => {
    request.on("error", ({ message, code }: NodeJS.ErrnoException) => {
      const cause = Object.assign(new Error(failureReason(url, message || `${code}`)), { code });
      reject(new TypeError("fetch failed", { cause }));
    });
    request.once("response", resolve).end(body);
  });
  return responseOf(message);
}

/** Throws for a status outside 200 to 599. */
export function responseOf(message: IncomingMessage): Response {
  const status = message.statusCode ?? 0;
  const headers = Object.entries(message.headers).map(([name, value]): [string, string] => [
    name,
    String(value),
  ]);
  if (WITHOUT_BODY.includes(status)) {
    message.resume();
    return new Response(null, { status, headers });
  }
  const isCompressed = message.headers["content-encoding"] === "gzip";
  // Ignore errors here, since the body's reader gets them. The extra handler is needed because the
  // reader may start after `pipeline` has stopped listening.
  const body: Readable = isCompressed
    ? pipeline(message, createGunzip(), () => undefined).on("error", () => undefined)
    : message;
  return new Response(ReadableStream.from(body) as never, { status, headers });
}
