/**
 * The runtime's fetch, restricted to HTTP/1.1 where that is possible. There, an abort closes the
 * connection. With HTTP/2 it ends only one stream, and each retry uses the same silent connection.
 * Browsers and Workers offer no choice, and Node before version 26 uses HTTP/1.1 anyway.
 */

import type { Fetch } from "./addresses.ts";

/**
 * How long an unused connection stays open. It is below the shortest timeout of a request, so the
 * retry finds no connection that went silent together with the first one.
 */
export const IDLE_CONNECTION_MS = 2000;

interface Dispatcher {
  dispatch(options: object, handler: unknown): boolean;
}

/** The key under which undici, the HTTP client of Node, keeps its dispatcher since version 8. */
const GLOBAL_DISPATCHER = Symbol.for("undici.globalDispatcher.2");

const runtime = globalThis as unknown as {
  readonly Deno?: { createHttpClient?(options: object): object };
  readonly process?: { readonly versions?: { readonly undici?: string } };
  readonly [GLOBAL_DISPATCHER]: Dispatcher;
};

/** The program's own dispatcher opens the connections, because it has the proxy and the trust. */
const HTTP_1_DISPATCHER: Dispatcher = {
  dispatch: (options, handler) =>
    runtime[GLOBAL_DISPATCHER].dispatch({ ...options, allowH2: false }, handler),
};

let denoClient: object | undefined;

/** What the runtime's fetch and WebSocket need among their options to use HTTP/1.1. */
export function http1Options(): object {
  if (runtime.Deno !== undefined) {
    const options = { http2: false, poolIdleTimeout: IDLE_CONNECTION_MS };
    denoClient ??= runtime.Deno.createHttpClient?.(options);
    return { client: denoClient };
  }
  const undiciVersion = Number.parseInt(runtime.process?.versions?.undici ?? "0", 10);
  return undiciVersion >= 8 && GLOBAL_DISPATCHER in runtime
    ? { dispatcher: HTTP_1_DISPATCHER }
    : {};
}

export const runtimeFetch: Fetch = (url, init) => {
  // Node loads undici, and creates its dispatcher, at the first use of `Headers`.
  const headers = new Headers(init.headers);
  return fetch(url, { ...init, headers, ...http1Options() });
};
