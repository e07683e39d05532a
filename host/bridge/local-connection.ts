// One TCP connection of a broker to the bridge. It is forwarded over a WebSocket, with backpressure
// in both directions.

import type { Socket } from "node:net";
import type { WebSocket } from "ws";
import { WAKE, WAKE_AFTER_MS } from "../../workers/controller/connections/hibernation.ts";
import { RequestGate } from "./request-gate.ts";

/**
 * A message of at least this size is followed by a ping. The pongs tell `keepAlive` that a long
 * upload over a slow link is still making progress.
 */
const LARGE_MESSAGE_BYTES = 16_384;

export class LocalConnection {
  readonly socket: Socket;
  readonly #requests = new RequestGate((bytes, onSent) => this.#send(bytes, onSent));
  /** Called when either side closes. We do not close the WebSocket until the promise resolves. */
  onEnd: (() => Promise<void>) | null = null;
  #remote: WebSocket | null = null;
  #sendFirst: (() => void) | null = null;
  #lastSentMs = 0;
  #wakeTimer: NodeJS.Timeout | undefined;
  #hasEnded = false;

  constructor(socket: Socket) {
    this.socket = socket;
    // Read before the WebSocket is open, because a paused socket would not see that the client has
    // given up.
    socket.pipe(this.#requests);
    for (const event of ["end", "error", "close"]) socket.on(event, () => void this.#end());
  }

  /** Whether a request waits for its response. */
  get isWaiting(): boolean {
    return this.#requests.isInFlight;
  }

  /** Whether a broker uses this connection for its heartbeats. */
  get carriesHeartbeats(): boolean {
    return this.#requests.hasSentHeartbeat;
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
      void this.#end();
      // A paused socket would never see that the client has closed its side.
      socket.unpipe().resume().end();
    });
    this.#sendFirst?.();
    this.#sendFirst = null;
  }

  /**
   * Called when a sleeping controller asks to be woken. Sends `WAKE` if the current request is
   * still unanswered after `WAKE_AFTER_MS`.
   */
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

  async #end(): Promise<void> {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    const remote = this.#remote;
    if (remote === null) {
      this.socket.destroy();
      return;
    }
    remote.resume();
    await this.onEnd?.();
    remote.close();
  }
}
