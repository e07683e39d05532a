// One Kafka connection to another controller, through the dialer of the host or directly. It assigns the correlation ids and matches the
// responses by them, because those of ControllerCall arrive in any order.

import { copyOf } from "../../src/base/byte-slab.ts";
import {
  CONTROLLER_SOFTWARE_NAME,
  decodeCallResponse,
  MAX_RESPONSE_PAYLOAD_BYTES,
} from "../../src/protocol/controller-call.ts";
import {
  FrameSplitter,
  PREFIX_BYTES,
  withLengthPrefix,
} from "../../src/protocol/frame-splitter.ts";
import { decodePeerResponse, encodeRequest } from "../../src/protocol/request-frame.ts";
import {
  API_VERSIONS_REQUEST,
  type ApiVersionRange,
  type Dialer,
  type DialRequest,
  type DialResult,
  PeerFailure,
} from "../bindings/dial.ts";
import { encodeHeader, readStreamHeader } from "../bindings/stream-header.ts";
import { VoterListeners } from "../bindings/voter-listeners.ts";
import { asError, type Resolvers } from "./peer-transport.ts";
import { firstBuffer, nextBuffer } from "./read-buffer.ts";

/** With room for the header. */
const MAX_RESPONSE_BYTES = MAX_RESPONSE_PAYLOAD_BYTES + 1024;
/** After the length, the API key and the version. */
const CORRELATION_ID_POSITION = PREFIX_BYTES + 4;
/** The part of a SASL session after which the connection is replaced. Kafka's clients authenticate again after 85 to 95 %. */
const SESSION_SHARE = 0.75;

/** Part of workerd's message for a port without a listener. The whole message mentions a proxy, which does not exist. */
const CONNECT_FAILURE = "cannot connect to the specified address";

export const FIRST_CORRELATION_ID = 1;
/** For TLS and ApiVersions without a dialer, which has the same limit. */
const SETUP_TIMEOUT_MS = 10_000;

export class DialedConnection {
  /** Resolves when requests can be sent. Rejects with a PeerFailure, or with the reason of `close`. */
  readonly opened: Promise<void>;
  /** Set to zero by each received byte, and increased by the owner. */
  silentTicks = 0;
  readonly #socket: Socket;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;
  readonly #pending = new Map<number, Resolvers>();
  readonly #opening = Promise.withResolvers<void>();
  #apiKeys: readonly ApiVersionRange[] = [];
  #renewalMs = Number.POSITIVE_INFINITY;
  #lastCorrelationId = FIRST_CORRELATION_ID - 1;
  #isClosed = false;

  constructor(dialer: Dialer | VoterListeners, { host, port, nodeId }: DialRequest) {
    const isDirect = dialer instanceof VoterListeners;
    this.opened = this.#opening.promise.catch((error: Error) => {
      // The processes of one host have the same security protocol and certificate.
      if (!isDirect) throw error;
      const isRefused = error.message.includes(CONNECT_FAILURE);
      throw new PeerFailure("unreachable", isRefused ? "Connection refused." : error.message);
    });
    this.#socket = isDirect ? dialer.connect({ host, port }) : dialer.connect("dialer:1");
    // The pending read reports the same errors.
    for (const state of [this.#socket.opened, this.#socket.closed]) state.catch(() => undefined);
    this.#writer = this.#socket.writable.getWriter();
    if (isDirect) void this.#negotiate();
    else this.#write(encodeHeader({ host, port, nodeId }));
    this.#readAll(isDirect).catch((error: unknown) => this.close(asError(error)));
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The number of requests without a response. */
  get pendingCount(): number {
    return this.#pending.size;
  }

  /** Whether the SASL session ends soon. */
  get isExpiring(): boolean {
    return Date.now() >= this.#renewalMs;
  }

  /** The versions of an API that the peer serves; undefined if it lacks the API. */
  versionsOf(apiKey: number): ApiVersionRange | undefined {
    return this.#apiKeys.find((range) => range.apiKey === apiKey);
  }

  /** Sends a request with its header on an open connection. The response includes its header too. */
  send(request: Uint8Array, resolvers: Resolvers): void {
    if (this.#isClosed) throw new Error("the connection is closed");
    this.#lastCorrelationId = (this.#lastCorrelationId + 1) % 2 ** 31;
    const frame = withLengthPrefix(request);
    viewOf(frame).setInt32(CORRELATION_ID_POSITION, this.#lastCorrelationId);
    this.#pending.set(this.#lastCorrelationId, resolvers);
    this.#write(frame);
  }

  /** `send` as a promise. */
  exchange(request: Uint8Array): Promise<Uint8Array> {
    return new Promise((resolve, reject) => this.send(request, { resolve, reject }));
  }

  /** Rejects all pending requests with `error`. */
  close(error: Error): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    // Alone, `socket.close` waits for pending writes, which a silent peer never accepts. After `writer.abort` it leaves the
    // socket open until a garbage collection.
    this.#writer.close().catch(() => undefined);
    this.#socket.close().catch(() => undefined);
    this.#opening.reject(error);
    const waiting = [...this.#pending.values()];
    this.#pending.clear();
    for (const resolvers of waiting) resolvers.reject(error);
  }

  /** The output gate holds the bytes until the earlier writes to the storage are durable. */
  #write(bytes: Uint8Array): void {
    this.#writer.write(bytes).catch((error: unknown) => this.close(asError(error)));
  }

  /** Does what the dialer would. A peer whose object cannot start responds like a failed ControllerCall, with the reason. */
  async #negotiate(): Promise<void> {
    const late = new Error(`no response in ${SETUP_TIMEOUT_MS} ms`);
    const timer = setTimeout(() => this.close(late), SETUP_TIMEOUT_MS);
    const { api, version } = API_VERSIONS_REQUEST;
    try {
      const header = { correlationId: 0, clientId: CONTROLLER_SOFTWARE_NAME };
      const response = await this.exchange(encodeRequest({ ...header, ...API_VERSIONS_REQUEST }));
      const refusal = decodeCallResponse(response);
      if (refusal instanceof Error) throw refusal;
      const { apiKeys } = decodePeerResponse(api, version, response).body;
      this.#onDialed({ kind: "connected", apiKeys, sessionLifetimeMs: 0 });
    } catch (error) {
      this.close(asError(error));
    }
    clearTimeout(timer);
  }

  async #readAll(isDirect: boolean): Promise<void> {
    const reader = this.#socket.readable.getReader({ mode: "byob" });
    if (!isDirect) this.#onDialed(await readStreamHeader<DialResult>(reader));
    const splitter = new FrameSplitter(MAX_RESPONSE_BYTES);
    for (let buffer = firstBuffer(); !this.#isClosed; ) {
      const { value, done } = await reader.read(buffer);
      if (done || value === undefined) throw new Error("the peer closed the connection");
      this.silentTicks = 0;
      // Copied, because the buffer is reused and the node may keep the bytes.
      for (const frame of splitter.push(copyOf(value))) this.#onFrame(frame);
      buffer = nextBuffer(value);
    }
  }

  #onFrame(frame: Uint8Array): void {
    const correlationId = viewOf(frame).getInt32(0);
    const resolvers = this.#pending.get(correlationId);
    if (resolvers === undefined) throw new Error(`unexpected correlation id ${correlationId}`);
    this.#pending.delete(correlationId);
    resolvers.resolve(frame);
  }

  #onDialed(result: DialResult): void {
    if (result.kind === "failed") throw new PeerFailure(result.cause, result.detail);
    const { apiKeys, sessionLifetimeMs } = result;
    this.#apiKeys = apiKeys;
    if (sessionLifetimeMs > 0) this.#renewalMs = Date.now() + sessionLifetimeMs * SESSION_SHARE;
    this.#opening.resolve();
  }
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}
