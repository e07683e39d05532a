/**
 * Wraps the runtime's fetch so that it uses HTTP/1.1 where possible.
 *
 * When a request times out, HTTP/1.1 closes the connection. HTTP/2 closes only one stream, so every
 * retry would use the same dead connection. Browsers and Workers offer no choice, and Node before
 * version 26 uses HTTP/1.1 anyway.
 */

import type { Fetch } from "./addresses.ts";

/**
 * How long an unused connection stays open. Connections can go dead together, so this is shorter
 * than the shortest request timeout. A retry then does not pick up another dead connection.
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

/** Delegates to the global dispatcher, which has the program's proxy and trusted certificates. */
const HTTP_1_DISPATCHER: Dispatcher = {
  dispatch: (options, handler) =>
    runtime[GLOBAL_DISPATCHER].dispatch({ ...options, allowH2: false }, handler),
};

let denoClient: object | undefined;

/** Returns the options that make this runtime's fetch and WebSocket use HTTP/1.1. */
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
