// A link to one peer controller: a WebSocket for requests and responses, each prefixed with a
// four-byte correlation id. A message costs a third of an RPC between two processes. When the link
// closes, all its pending requests fail.

import { assert } from "../../../src/base/assert.ts";
import { allocateBytes } from "../../../src/base/byte-slab.ts";
import type { PeerCall } from "../../../src/controller/quorum/peers/peer-messages.ts";
import type { ControllerStub } from "../../bindings/controller-rpc.ts";
import { controllerStub } from "../../bindings/controller-stub.ts";
import type { Env } from "../../bindings/env.ts";
import {
  asError,
  type ConnectPeers,
  MAX_PENDING_PER_PEER,
  type PeerTransport,
  type Resolvers,
} from "./peer-transport.ts";

/**
 * The path at which a controller accepts links of its peers. The gateway never forwards client
 * requests to it.
 */
export const PEER_PATH = "/peer";

const ID_BYTES = 4;

/**
 * Reaches the controllers that the bindings of the Worker name, over one link each. It needs no
 * endpoints.
 */
export const linkPeers: ConnectPeers = (env) => ({
  transport: new LinkTransport(env),
  // A link opens with its first request.
  start: () => undefined,
  // The gateway has a binding for each controller, so no call is relayed.
  relay: () => {
    throw new Error("Cannot relay call: no dialer");
  },
  serve: () => undefined,
});

class LinkTransport implements PeerTransport {
  readonly #env: Env;
  readonly #links = new Map<number, PeerLink>();

  constructor(env: Env) {
    this.#env = env;
  }

  call({ voterId, correlationId, bytes }: PeerCall, resolvers: Resolvers): void {
    this.#link(voterId).call(correlationId, bytes, resolvers);
  }

  onTimeout({ voterId }: PeerCall): void {
    this.#links.get(voterId)?.close("a request timed out");
  }

  close(): void {
    for (const link of this.#links.values()) link.close("the controller parks");
  }

  #link(voterId: number): PeerLink {
    const open = this.#links.get(voterId);
    if (open !== undefined && !open.isClosed) {
      const { pendingCount } = open;
      if (pendingCount >= MAX_PENDING_PER_PEER)
        throw new Error(`${pendingCount} requests are pending`);
      return open;
    }
    // Always use a new stub. Once an object has been reset, its old stubs never work again.
    const stub = controllerStub(this.#env, voterId);
    if (stub === null) throw new Error(`no controller ${voterId} in this deployment`);
    const link = new PeerLink(stub);
    this.#links.set(voterId, link);
    return link;
  }
}

type LinkState =
  | { readonly kind: "opening"; readonly unsent: Uint8Array[] }
  | { readonly kind: "open"; readonly socket: WebSocket }
  | { readonly kind: "closed"; readonly reason: string };

/** The requesting side. */
class PeerLink {
  readonly #pending = new Map<number, Resolvers>();
  readonly #handshake = new AbortController();
  #state: LinkState = { kind: "opening", unsent: [] };

  /** Opens the link; requests are queued until it is open. */
  constructor(stub: ControllerStub) {
    this.#open(stub).catch((error: unknown) => this.#end(asError(error)));
  }

  get isClosed(): boolean {
    return this.#state.kind === "closed";
  }

  /** The number of requests without a response. */
  get pendingCount(): number {
    return this.#pending.size;
  }

  /**
   * Sends a request over an open link. The request resolves in the turn in which the response
   * arrives, or rejects when the link closes first; never before this returns. `id` must not be
   * that of a pending request.
   */
  call(id: number, bytes: Uint8Array, resolvers: Resolvers): void {
    this.#pending.set(id, resolvers);
    const framed = frame(id, bytes);
    const state = this.#state;
    assert(state.kind !== "closed", "a closed link gets no request");
    if (state.kind === "opening") state.unsent.push(framed);
    else this.#send(state.socket, framed);
  }

  /**
   * Closes the link, for example after a timeout: a link that silently drops packets never closes
   * by itself.
   */
  close(reason: string): void {
    const state = this.#state;
    this.#end(new Error(reason));
    if (state.kind === "open") state.socket.close(1000, reason);
    // Cloudflare lets six handshakes wait at a time, and queues those to healthy peers behind them.
    if (state.kind === "opening") this.#handshake.abort();
  }

  #send(socket: WebSocket, bytes: Uint8Array): void {
    try {
      socket.send(bytes);
    } catch (error) {
      // The link has failed, and its close event has not been delivered yet.
      queueMicrotask(() => this.#end(asError(error)));
    }
  }

  async #open(stub: ControllerStub): Promise<void> {
    const request = new Request(`http://controller${PEER_PATH}`, {
      headers: { upgrade: "websocket" },
      signal: this.#handshake.signal,
    });
    const { webSocket, status } = await stub.fetch(request);
    if (webSocket === null) throw new Error(`the peer refused the link: status ${status}`);
    webSocket.binaryType = "arraybuffer";
    webSocket.accept();
    webSocket.addEventListener("message", ({ data }) => {
      if (data instanceof ArrayBuffer) this.#onMessage(new Uint8Array(data));
    });
    webSocket.addEventListener("close", () => this.#end(new Error("the peer closed the link")));
    webSocket.addEventListener("error", () => this.#end(new Error("the link to the peer failed")));
    const state = this.#state;
    if (state.kind === "closed") webSocket.close(1000, state.reason);
    if (state.kind !== "opening") return;
    this.#state = { kind: "open", socket: webSocket };
    for (const bytes of state.unsent) this.#send(webSocket, bytes);
  }

  #onMessage(bytes: Uint8Array): void {
    if (bytes.length < ID_BYTES) return;
    const id = idOf(bytes);
    const resolvers = this.#pending.get(id);
    this.#pending.delete(id);
    resolvers?.resolve(bytes.subarray(ID_BYTES));
  }

  #end(error: Error): void {
    if (this.isClosed) return;
    this.#state = { kind: "closed", reason: error.message };
    const waiting = [...this.#pending.values()];
    this.#pending.clear();
    for (const { reject } of waiting) reject(error);
  }
}

/**
 * The responding side: accepts a link and passes its requests to `handle`. A response is sent in
 * the turn that gives it.
 */
export function servePeerLink(handle: (bytes: Uint8Array, resolvers: Resolvers) => void): Response {
  const { 0: client, 1: server } = new WebSocketPair();
  server.binaryType = "arraybuffer";
  server.accept();
  server.addEventListener("message", ({ data }) => {
    if (!(data instanceof ArrayBuffer) || data.byteLength < ID_BYTES) {
      server.close(1003, "expected a framed request");
      return;
    }
    const bytes = new Uint8Array(data);
    // Closing the link makes the peer retry at once; without a response it would wait for its
    // timeout.
    const reject = (): void => quietly(() => server.close(1011, "a request failed"));
    const resolve = (response: Uint8Array): void => {
      quietly(() => server.send(frame(idOf(bytes), response)));
    };
    try {
      handle(bytes.subarray(ID_BYTES), { resolve, reject });
    } catch {
      reject();
    }
  });
  return new Response(null, { status: 101, webSocket: client });
}

function frame(id: number, bytes: Uint8Array): Uint8Array {
  const framed = allocateBytes(ID_BYTES + bytes.length);
  for (let i = 0; i < ID_BYTES; i++) framed[i] = id >>> (24 - 8 * i);
  framed.set(bytes, ID_BYTES);
  return framed;
}

function idOf(bytes: Uint8Array): number {
  let id = 0;
  for (let i = 0; i < ID_BYTES; i++) id = (id << 8) | (bytes[i] ?? 0);
  return id >>> 0;
}

function quietly(useSocket: () => void): void {
  try {
    useSocket();
  } catch {
    // The link is closed. The peer will notice that and fail its request.
  }
}
