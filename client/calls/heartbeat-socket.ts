/**
 * Sends a broker's heartbeats over a WebSocket, which costs less than HTTP requests on Cloudflare.
 * Failures are not reported: `Heartbeats` falls back to HTTP, and reopens the socket after a
 * backoff.
 */

import type { KafkaBrokerHeartbeat, SendHeartbeatRequest } from "../generated/types.ts";
import { AbortTimer, abortable } from "../http/abort-timer.ts";
import { Backoff } from "../http/backoff.ts";
import type { RequestSocket } from "../http/request-socket.ts";
import type { Transport } from "../http/transport.ts";
import { RESPONSE_MS } from "./watch.ts";

/** The response to a heartbeat, without the fields that every resource has. */
export type HeartbeatState = Omit<KafkaBrokerHeartbeat, "kind" | "metadata" | "cluster_id">;

const HANDSHAKE_MS = 10_000;
/** The maximum is long, because self-hosted controllers refuse and log every attempt. */
const BACKOFF = { firstMs: 1000, maxMs: 600_000 };
/**
 * A socket must deliver this many responses to reset the backoff. Otherwise we would keep
 * reconnecting through a proxy that cuts every socket.
 */
const STABLE_RESPONSES = 5;

export class HeartbeatSocket {
  readonly #transport: Transport;
  readonly #target: () => Promise<string>;
  readonly #signal: AbortSignal;
  readonly #backoff = new Backoff(BACKOFF);
  /** Set from the start of the handshake until the socket closes. Aborting it closes the socket. */
  #timer: AbortTimer | null = null;
  #socket: RequestSocket | null = null;
  #responses = 0;
  #retryAtMs = 0;

  /** `target` returns the path and the query. `signal` closes the socket for good. */
  constructor(transport: Transport, target: () => Promise<string>, signal: AbortSignal) {
    this.#transport = transport;
    this.#target = target;
    this.#signal = signal;
  }

  /** Whether the current socket has carried a heartbeat. */
  get isInUse(): boolean {
    return this.#responses > 0;
  }

  /**
   * Opens the socket, unless it already exists or we are backing off. It never rejects, so callers
   * need not await it.
   */
  async open(): Promise<void> {
    if (this.#timer !== null || performance.now() < this.#retryAtMs) return;
    const timer = new AbortTimer(this.#signal);
    this.#timer = timer;
    timer.restart(HANDSHAKE_MS);
    try {
      this.#socket = await this.#transport.openSocket(await this.#target(), timer.signal);
      timer.stop();
    } catch {
      this.#close();
    }
  }

  /**
   * Sends one heartbeat at a time. Resolves to null if the caller must send it as a plain request.
   */
  async send(request: SendHeartbeatRequest): Promise<HeartbeatState | null> {
    const socket = this.#socket;
    const timer = this.#timer;
    if (socket === null || timer === null) return null;
    timer.restart((request.updates?.wait_ms ?? 0) + RESPONSE_MS);
    try {
      // The socket is tied to the token from its handshake, so close it if the token has changed.
      if ((await this.#transport.token(timer.signal)) !== socket.token) return this.#close();
      const state = await abortable(socket.request(request), timer.signal);
      timer.stop();
      this.#responses += 1;
      return state as HeartbeatState;
    } catch {
      return this.#close();
    }
  }

  #close(): null {
    this.#timer?.end();
    this.#timer = null;
    this.#socket = null;
    if (this.#responses >= STABLE_RESPONSES) this.#backoff.reset();
    this.#responses = 0;
    this.#retryAtMs = performance.now() + this.#backoff.nextMs();
    return null;
  }
}
