// Serves Kafka connections over TCP and over WebSocket. `ControllerObject` passes each new socket
// here, and the received bytes go to a `ConnectionHandler`. The node sees both kinds as byte
// streams, so the boundaries of WebSocket messages have no meaning.
//
// Over TCP, we wait for the node before reading the next chunk, so a client that floods the
// controller only slows down its own connection. A WebSocket cannot be paused, so
// `message-limits.ts` applies instead. For both kinds, `connections.ts` limits the unsent bytes.

import { copyOf } from "../../../src/base/byte-slab.ts";
import { concatBytes } from "../../../src/base/concat-bytes.ts";
import type { ConnectionSource } from "../../../src/controller/requests/kafka/kafka-connection.ts";
import type { ListenerReport } from "../../../src/state/brokers/listener-history.ts";
import { errorText } from "../../bindings/log.ts";
import { readStreamHeader } from "../../bindings/read-stream-header.ts";
import {
  CREDENTIALS_HEADER,
  HOST_HEADER,
  readCredentials,
} from "../../bindings/socket-upgrades.ts";
import type { ConnectionHeader } from "../../bindings/stream-header.ts";
import type { Connection } from "./connections.ts";
import { type HibernatableSockets, type SocketListener, WAKE } from "./hibernation.ts";
import { firstBuffer, nextBuffer } from "./read-buffer.ts";
import { CHECKS_HEADER, readReport, WebSocketConnection } from "./websocket-connection.ts";

const CLOSE_TIMEOUT_MS = 10_000;
/** How many messages we tolerate after closing a WebSocket, since some may still be in flight. */
const MAX_LATE_MESSAGES = 16;
/** A close code of RFC 6455. */
const UNSUPPORTED_DATA = 1003;

/**
 * `tcp-listener.ts` passes this instead of the client's address when a connection comes through the
 * host's front, and so begins with a `ConnectionHeader`. A real client cannot be mistaken for it,
 * because real addresses are numeric.
 */
export const FRONT_ADDRESS = "front:1";

/** Receives the events of connections. */
export interface ConnectionHandler {
  opened(connection: Connection, source: ConnectionSource): number;
  /** Resolves when the connection may be read again. */
  received(connectionId: number, bytes: Uint8Array): Promise<void>;
  /** See the event `disconnected`. */
  closed(connectionId: number): void;
  /** See the event `listeners-checked`. */
  reported(connectionId: number, report: ListenerReport): void;
  /** A bridge has sent the message that a sleeping controller has asked for. */
  woken(): void;
}

/** Serves one TCP connection until it ends. */
export async function serveTcp(socket: Socket, handler: ConnectionHandler): Promise<void> {
  const reader = socket.readable.getReader({ mode: "byob" });
  const source = await tcpSourceOf(socket, reader).catch(() => null);
  if (source === null) return socket.close().catch(() => undefined);
  const connection = new TcpConnection(socket);
  const connectionId = handler.opened(connection, source);
  const readAll = async (): Promise<void> => {
    for (let buffer = firstBuffer(); ;) {
      const { value, done } = await reader.read(buffer);
      if (done || value === undefined) return;
      // Copied, because the buffer is reused and the node may keep the bytes.
      await handler.received(connectionId, copyOf(value));
      await connection.whenWritten();
      buffer = nextBuffer(value);
    }
  };
  try {
    // The platform keeps a socket with a pending read or write open until this handler returns.
    await Promise.race([readAll(), connection.aborted.promise]);
  } catch {
    // A reset or an abort ends the connection too.
  } finally {
    handler.closed(connectionId);
    connection.close("closed by the client");
  }
}

/**
 * Copies the bytes in both directions, with backpressure, until the controller closes or one side
 * fails.
 */
export async function pipe(socket: Socket, controller: Socket): Promise<void> {
  const toController = socket.readable.pipeTo(controller.writable);
  const toClient = controller.readable.pipeTo(socket.writable);
  // If the client closes its side first, keep sending its responses. If the controller closes
  // first, end the connection without waiting for the client.
  await Promise.race([toClient, toController.then(() => toClient)]);
}

/**
 * Accepts one WebSocket upgrade and serves it until it ends. With `hibernatable`, the client must
 * answer `WAKE`.
 */
export function serveWebSocket(
  request: Request,
  handler: ConnectionHandler,
  hibernatable: HibernatableSockets | null,
): Response {
  const { 0: client, 1: server } = new WebSocketPair();
  server.binaryType = "arraybuffer";
  if (hibernatable === null) server.accept();
  else hibernatable.accept(server);
  const connection = new WebSocketConnection(server, request.headers, hibernatable !== null);
  const connectionId = handler.opened(connection, sourceOf(request.headers));
  const listener = listenerOf(connection, handler, connectionId);
  if (hibernatable === null) {
    server.addEventListener("message", ({ data }) => listener.onMessage(data));
    server.addEventListener("close", () => listener.onClose());
    server.addEventListener("error", () => listener.onClose());
  } else hibernatable.listen(server, listener);
  return new Response(null, { status: 101, webSocket: client });
}

function listenerOf(
  connection: WebSocketConnection,
  handler: ConnectionHandler,
  connectionId: number,
): SocketListener {
  const receive = (bytes: Uint8Array): void => {
    const { length } = bytes;
    const excess = connection.limits.onMessage(length);
    if (excess !== null) connection.abort(excess);
    else if (length === 0) connection.answerProbe();
    else {
      connection.wake?.onRequest();
      void handler.received(connectionId, bytes).then(() => connection.limits.onHandled(length));
    }
  };
  const receiveReport = (report: ListenerReport): void => {
    // A report is an event, so it counts like a small message.
    const excess = connection.limits.onMessage(0);
    if (excess !== null) connection.abort(excess);
    else handler.reported(connectionId, report);
  };
  const receiveText = (text: string): void => {
    const report = readReport(text);
    if (report !== null) receiveReport(report);
    else if (text === WAKE && connection.wake?.onAnswer()) handler.woken();
    else if (!connection.confirm(text)) connection.close("binary messages only", UNSUPPORTED_DATA);
  };
  let lateMessages = 0;
  return {
    onMessage(data) {
      if (connection.isClosed) {
        // The platform keeps delivering messages until the client closes its side too. Throwing
        // from the event listener is the only way to stop it.
        if (++lateMessages > MAX_LATE_MESSAGES)
          throw new Error("A client sends on a closed WebSocket");
        return;
      }
      if (data instanceof ArrayBuffer) receive(new Uint8Array(data));
      else receiveText(String(data));
      if (connection.isClosed) handler.closed(connectionId);
    },
    onClose: () => handler.closed(connectionId),
  };
}

/** Identifies the client of a TCP connection. Rejects if the connection ends within its header. */
async function tcpSourceOf(
  socket: Socket,
  reader: ReadableStreamBYOBReader,
): Promise<ConnectionSource> {
  // `tcp-listener.ts` passes the client's address as the address to connect to, so it arrives as
  // the local one.
  const { localAddress: clientAddress } = await socket.opened;
  if (clientAddress !== FRONT_ADDRESS) {
    const host = hostOf(clientAddress);
    return host === undefined ? {} : { host };
  }
  const { principal, ...source } = await readStreamHeader<ConnectionHeader>(reader);
  return { ...source, ...(principal !== null && { certificatePrincipal: principal }) };
}

/** The client of a WebSocket, from the headers that the gateway has set. */
export function sourceOf(headers: Headers): ConnectionSource {
  const host = headers.get(HOST_HEADER);
  const credentials = headers.get(CREDENTIALS_HEADER);
  return {
    isBridged: headers.has(CHECKS_HEADER),
    ...(host === null ? {} : { host }),
    ...(credentials === null ? {} : { credentials: readCredentials(credentials) }),
  };
}

/** The host of "host:port"; an IPv6 address may be in brackets. */
function hostOf(address: string | undefined): string | undefined {
  return /^\[?(.*?)\]?:\d+$/.exec(address ?? "")?.[1];
}

class TcpConnection implements Connection {
  readonly aborted = Promise.withResolvers<void>();
  readonly #socket: Socket;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;
  #unsent: Uint8Array[] = [];
  #unsentBytes = 0;
  #isWriting = false;
  #isClosing = false;
  #onWritten: (() => void) | null = null;
  /** Must not outlast the connection: workerd throws when an object has 10,000 timers. */
  #closeTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#writer = socket.writable.getWriter();
  }

  get unsentBytes(): number {
    return this.#unsentBytes;
  }

  write(bytes: Uint8Array): void {
    if (this.#isClosing) return;
    this.#unsent.push(bytes);
    this.#unsentBytes += bytes.length;
    if (!this.#isWriting) void this.#writeAll();
  }

  close(_reason: string): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    if (!this.#isWriting) void this.#end();
    else
      this.#closeTimer = setTimeout(() => this.abort("the client does not read"), CLOSE_TIMEOUT_MS);
  }

  /**
   * Resolves when all queued bytes are sent. Like Kafka's server, we do not read from the
   * connection until then, which applies backpressure.
   */
  whenWritten(): Promise<void> | undefined {
    if (!this.#isWriting) return undefined;
    return new Promise((resolve) => {
      this.#onWritten = resolve;
    });
  }

  async #writeAll(): Promise<void> {
    this.#isWriting = true;
    try {
      while (this.#unsent.length > 0) {
        const bytes = concatBytes(this.#unsent);
        this.#unsent = [];
        await this.#writer.write(bytes);
        this.#unsentBytes -= bytes.length;
      }
    } catch (error) {
      this.abort(errorText(error));
    }
    this.#isWriting = false;
    this.#onWritten?.();
    this.#onWritten = null;
    if (this.#isClosing) await this.#end();
  }

  abort(reason: string): void {
    if (this.#closeTimer !== undefined) clearTimeout(this.#closeTimer);
    this.#isClosing = true;
    this.#unsent = [];
    this.#unsentBytes = 0;
    this.aborted.resolve();
    this.#writer.abort(reason).catch(() => undefined);
    this.#socket.close().catch(() => undefined);
  }

  async #end(): Promise<void> {
    if (this.#closeTimer !== undefined) clearTimeout(this.#closeTimer);
    try {
      await this.#writer.close();
      await this.#socket.close();
    } catch {
      // It is closed already.
    }
  }
}
