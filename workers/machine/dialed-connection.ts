// One Kafka connection to another controller, opened through the host's dialer. It assigns
// correlation IDs and uses them to match responses to requests, because ControllerCall responses
// can arrive in any order.

import { copyOf } from "../../src/base/byte-slab.ts";
import { SIZE } from "../../src/limits/limits.ts";
import {
  FrameSplitter,
  PREFIX_BYTES,
  withLengthPrefix,
} from "../../src/protocol/frame-splitter.ts";
import type { Dialer } from "../bindings/host.ts";
import { readStreamHeader } from "../bindings/read-stream-header.ts";
import { encodeHeader } from "../bindings/stream-header.ts";
import { firstBuffer, nextBuffer } from "../controller/connections/read-buffer.ts";
import { asError, type Resolvers } from "../controller/peers/peer-transport.ts";
import { type ApiVersionRange, type DialRequest, type DialResult, PeerFailure } from "./dial.ts";

/** With room for the header. */
const MAX_RESPONSE_BYTES = SIZE.responseBytes + 1024;
/** After the length, the API key and the version. */
const CORRELATION_ID_POSITION = PREFIX_BYTES + 4;
/**
 * The part of a SASL session after which the connection is replaced. Kafka's clients authenticate
 * again after 85 to 95 %.
 */
const SESSION_SHARE = 0.75;

export class DialedConnection {
  /**
   * Resolves when requests can be sent. Rejects with a PeerFailure, or with the reason of `close`.
   */
  readonly opened: Promise<void>;
  /** Seconds of silence. `PeerChannel` counts them, and any received byte resets the count. */
  silentTicks = 0;
  readonly #socket: Socket;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;
  readonly #pending = new Map<number, Resolvers>();
  readonly #opening = Promise.withResolvers<void>();
  #apiKeys: readonly ApiVersionRange[] = [];
  #renewalMs = Number.POSITIVE_INFINITY;
  #lastCorrelationId = 0;
  #isClosed = false;

  constructor(dialer: Dialer, { host, port, nodeId, turn }: DialRequest) {
    this.opened = this.#opening.promise;
    this.#socket = dialer.connect("dialer:1");
    // The pending read reports the same errors.
    for (const state of [this.#socket.opened, this.#socket.closed]) state.catch(() => undefined);
    this.#writer = this.#socket.writable.getWriter();
    this.#write(encodeHeader({ host, port, nodeId, turn }));
    this.#readAll().catch((error: unknown) => this.close(asError(error)));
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

  /**
   * Sends a request with its header on an open connection. The response includes its header too.
   */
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
    // Close the writer first. On its own, `socket.close` waits for pending writes, which a silent
    // peer never accepts. And `writer.abort` would leave the socket open until a garbage
    // collection.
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

  async #readAll(): Promise<void> {
    const reader = this.#socket.readable.getReader({ mode: "byob" });
    this.#onDialed(await readStreamHeader<DialResult>(reader));
    const splitter = new FrameSplitter(MAX_RESPONSE_BYTES);
    for (let buffer = firstBuffer(); !this.#isClosed;) {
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
