/**
 * A WebSocket to a controller that carries one JSON request at a time (docs/internals/hosts.md).
 */

import { abortable } from "./abort-timer.ts";
import type { Fetch } from "./addresses.ts";
import { http1Options } from "./runtime-fetch.ts";

/** What the WebSockets of Node and of Workers have in common. */
interface Socket {
  binaryType: string;
  send(data: string | Uint8Array): void;
  close(code: number): void;
  addEventListener(
    type: "open" | "close" | "error" | "message",
    listener: (event: { readonly type: string; readonly data?: unknown }) => void,
  ): void;
}

type HeaderValues = Readonly<Record<string, string>>;

/**
 * Resolves to an open WebSocket for an HTTP URL. `signal` ends the handshake, and later closes the
 * socket.
 */
export type Dial = (url: string, headers: HeaderValues, signal: AbortSignal) => Promise<Socket>;

/** Starts the handshake of a WebSocket with a ws or wss URL and these headers. */
export type NewWebSocket = (url: string, headers: HeaderValues) => Socket;

const NORMAL_CLOSURE = 1000;
/** A response begins with its length, as on a Kafka connection. */
const PREFIX_BYTES = 4;

/**
 * Chooses how to open WebSockets. Returns null if they would bypass `customFetch`, which may add
 * a proxy or a certificate.
 */
export function dialOf(customFetch: Fetch | undefined, custom?: NewWebSocket): Dial | null {
  if (custom !== undefined) return dialWith(custom);
  if ("WebSocketPair" in globalThis) return dialInWorker(customFetch ?? fetch);
  return customFetch === undefined ? dialWith(runtimeWebSocket) : null;
}

/** In Workers, only `fetch` can open a WebSocket with headers. */
function dialInWorker(send: Fetch): Dial {
  return async (url, headers, signal) => {
    const init = { headers: new Headers({ ...headers, Upgrade: "websocket" }), signal };
    const response = await send(url, init);
    const { webSocket } = response as { webSocket?: (Socket & { accept(): void }) | null };
    if (!webSocket) throw new Error(`The upgrade has failed with status ${response.status}.`);
    webSocket.accept();
    closeAtAbort(webSocket, signal);
    return webSocket;
  };
}

/** Throws in a browser, whose WebSocket does not accept headers. */
const runtimeWebSocket: NewWebSocket = (url, headers) =>
  new WebSocket(url, { headers, ...http1Options() } as never) as Socket;

function dialWith(newWebSocket: NewWebSocket): Dial {
  return (url, headers, signal) =>
    new Promise((resolve, reject) => {
      const socket = newWebSocket(url.replace(/^http/, "ws"), headers);
      socket.addEventListener("open", () => resolve(socket));
      socket.addEventListener("error", reject);
      closeAtAbort(socket, signal);
    });
}

function closeAtAbort(socket: Socket, signal: AbortSignal): void {
  const close = (): void => {
    try {
      socket.close(NORMAL_CLOSURE);
    } catch {
      // In Workers, closing a broken socket throws.
    }
  };
  if (signal.aborted) close();
  else signal.addEventListener("abort", close);
}

export class RequestSocket {
  /** The access token of the handshake. The controller verifies it for each request. */
  readonly token: string | null;
  readonly #socket: Socket;
  readonly #ended = new AbortController();
  #onResponse: ((frame: ArrayBuffer) => void) | null = null;

  /** Rejects if the upgrade fails. `signal` closes the socket. */
  static async open(
    dial: Dial,
    { url, token }: { readonly url: string; readonly token: string | null },
    signal: AbortSignal,
  ): Promise<RequestSocket> {
    const authorization = token === null ? {} : { Authorization: `Bearer ${token}` };
    const dialed = dial(url, { ...authorization, "Quorate-Echo": "1" }, signal);
    return new RequestSocket(await abortable(dialed, signal), token);
  }

  private constructor(socket: Socket, token: string | null) {
    this.token = token;
    this.#socket = socket;
    socket.binaryType = "arraybuffer";
    socket.addEventListener("message", ({ data }) => this.#onMessage(data));
    for (const type of ["close", "error"] as const)
      socket.addEventListener(type, () => this.#ended.abort());
  }

  /** Resolves to the parsed response. Rejects when the socket has ended. */
  async request(body: object): Promise<unknown> {
    const response = new Promise<ArrayBuffer>((resolve) => {
      this.#onResponse = resolve;
    });
    this.#socket.send(new TextEncoder().encode(JSON.stringify(body)));
    const frame = await abortable(response, this.#ended.signal);
    return JSON.parse(new TextDecoder().decode(new Uint8Array(frame, PREFIX_BYTES)));
  }

  #onMessage(data: unknown): void {
    try {
      // Echo text messages. That tells the controller that its earlier responses have arrived, and
      // no longer take up its memory.
      if (typeof data === "string") this.#socket.send(data);
      else this.#onResponse?.(data as ArrayBuffer);
    } catch {
      this.#ended.abort();
    }
  }
}
