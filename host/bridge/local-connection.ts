// One TCP connection of a broker to the bridge. It is forwarded over a WebSocket, with backpressure in both directions.

import type { Socket } from "node:net";
import type { WebSocket } from "ws";
import { WAKE, WAKE_AFTER_MS } from "../../workers/controller/hibernation.ts";
import { CLIENT_ENDED_CODE } from "../../workers/controller/websocket-connection.ts";
import { RequestGate } from "./request-gate.ts";

/** A fetch waits 500 ms for records. A broker that closes its connection after a longer wait may only have given up the request. */
export const OVERDUE_MS = 900;
/** Each message of this size is followed by a ping. The pongs show that a long upload over a slow link makes progress. */
const LARGE_MESSAGE_BYTES = 16_384;

export class LocalConnection {
  readonly socket: Socket;
  readonly #requests = new RequestGate((bytes, onSent) => this.#send(bytes, onSent));
  readonly #isClientGone: () => Promise<boolean>;
  #remote: WebSocket | null = null;
  #sendFirst: (() => void) | null = null;
  #lastSentMs = 0;
  #wakeTimer: NodeJS.Timeout | undefined;
  #hasEnded = false;

  /** `isClientGone` is called when the client has ended the connection, and resolves to false if it may have opened another. */
  constructor(socket: Socket, isClientGone: () => Promise<boolean>) {
    this.socket = socket;
    this.#isClientGone = isClientGone;
    // Read before the WebSocket is open, because a paused socket would not see that the client has given up.
    socket.pipe(this.#requests);
    socket.once("end", () => void this.#end(true));
    socket.on("error", ({ code }: NodeJS.ErrnoException) => {
      void this.#end(code === "ECONNRESET" || code === "EPIPE");
    });
    socket.once("close", () => void this.#end(false));
  }

  /** Whether a request waits for its response. */
  get isWaiting(): boolean {
    return this.#requests.isInFlight;
  }

  /** Forwards the connection over an open, unused WebSocket until either side closes. */
  forwardTo(remote: WebSocket): void {
    const { socket } = this;
    this.#remote = remote;
    remote.on("message", (bytes: Buffer, isBinary) => {
      if (!isBinary || this.#hasEnded) return;
      if (!socket.write(bytes)) remote.pause();
      this.#requests.onResponseBytes(bytes);
    });
    socket.on("drain", () => remote.resume());
    remote.once("close", () => {
      this.#hasEnded = true;
      // A paused socket would never see that the client has closed its side.
      socket.unpipe().resume().end();
    });
    this.#sendFirst?.();
    this.#sendFirst = null;
  }

  /** Sends the message for which a sleeping controller has asked, when the request has waited long enough. */
  wakeController(): void {
    clearTimeout(this.#wakeTimer);
    const waitMs = Math.max(this.#lastSentMs + WAKE_AFTER_MS - performance.now(), 0);
    this.#wakeTimer = setTimeout(() => {
      if (this.isWaiting && !this.#hasEnded) this.#remote?.send(WAKE);
    }, waitMs);
  }

  #send(bytes: Uint8Array, onSent: () => void): void {
    if (this.#remote === null) {
      this.#sendFirst = () => this.#send(bytes, onSent);
      return;
    }
    clearTimeout(this.#wakeTimer);
    this.#lastSentMs = performance.now();
    this.#remote.send(bytes, onSent);
    if (bytes.length >= LARGE_MESSAGE_BYTES) this.#remote.ping();
  }

  /** Only the first cause counts: a client also closes its side after the bridge or the controller has closed the other. */
  async #end(isByClient: boolean): Promise<void> {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    const remote = this.#remote;
    if (remote === null) {
      this.socket.destroy();
      return;
    }
    remote.resume();
    const isOverdue = this.isWaiting && performance.now() - this.#lastSentMs >= OVERDUE_MS;
    const isReported = isByClient && !isOverdue && (await this.#isClientGone());
    remote.close(isReported ? CLIENT_ENDED_CODE : undefined);
  }
}
