// A channel keeps one connection to a peer available, and replaces it when it breaks, falls silent
// or nears the end of its SASL session. Requests wait while a connection is being opened.
// `KafkaPeer` has three channels, and calls `tick` every second, so the times below are in seconds.

import { asError } from "../controller/peers/peer-transport.ts";
import { isLasting, type PeerFailure } from "./dial.ts";
import type { DialedConnection } from "./dialed-connection.ts";

export interface ChannelRequest {
  /** Sends the request on the open connection. May throw. */
  send(connection: DialedConnection): void;
  reject(error: Error): void;
}

export interface ChannelOptions {
  /** Opens and verifies a connection. `turn` counts the calls. Never rejects. */
  open(turn: number): Promise<DialedConnection | PeerFailure>;
  /** Sends a request that the peer answers at once. */
  probe(connection: DialedConnection): void;
  readonly maxPending: number;
  /**
   * Whether every request has its own timeout. If so, we probe the connection only while it is
   * idle.
   */
  readonly hasTimeouts: boolean;
}

/**
 * We probe a connection after this much silence. That also keeps firewalls and
 * connections.max.idle.ms from closing it.
 */
const PROBE_TICKS = 2;
/** A connection that stays silent after its probe is closed. */
const MAX_SILENT_TICKS = 7;
/**
 * A healthy connection is never silent for longer than this, even while a fetch waits at the leader
 * or a probe is under way.
 */
const MAX_USUAL_TICKS = 4;
/** How long a replaced connection may stay silent. This is longer than any request waits. */
const MAX_DRAIN_TICKS = 120;
/**
 * While it knows no leader, a controller asks a bootstrap server every few milliseconds. We limit
 * how often that gets a new connection, because handshakes are expensive.
 */
const MAX_RETIRED_PER_TICK = 3;

export class PeerChannel {
  readonly #options: ChannelOptions;
  #connection: DialedConnection | null = null;
  /** Old connections that take no new requests, and stay open until their last responses arrive. */
  #replaced: DialedConnection[] = [];
  #waiting: ChannelRequest[] = [];
  #turn = 0;
  #retiredInTick = 0;
  #isOpening = false;
  #isProbing = false;
  #isClosed = false;
  /** The result of the last attempt, until the next tick. */
  #failure: PeerFailure | null = null;

  constructor(options: ChannelOptions) {
    this.#options = options;
  }

  get isOpen(): boolean {
    return this.#connection?.isClosed === false;
  }

  /** Sends a request now or when the connection is open. Throws if it fails at once. */
  request(request: ChannelRequest): void {
    const connection = this.isOpen ? this.#connection : null;
    const pendingCount = connection?.pendingCount ?? this.#waiting.length;
    if (pendingCount >= this.#options.maxPending) {
      throw new Error(`${pendingCount} requests are pending`);
    }
    if (connection !== null) {
      request.send(connection);
      if (connection.isExpiring) this.warm();
      return;
    }
    if (this.#failure !== null && isLasting(this.#failure)) throw this.#failure;
    this.#waiting.push(request);
    void this.#open();
  }

  /**
   * Opens a connection before a request needs it. After a failure, does nothing until the next
   * tick.
   */
  warm(): void {
    const isNeeded = !this.isOpen || this.#connection?.isExpiring === true;
    if (isNeeded && this.#failure === null) void this.#open();
  }

  /**
   * Makes the next request use a new connection, at most `MAX_RETIRED_PER_TICK` times per tick.
   * Pending requests still get their responses.
   */
  retire(): void {
    if (this.#connection === null || this.#retiredInTick >= MAX_RETIRED_PER_TICK) return;
    this.#retiredInTick += 1;
    this.#replaced.push(this.#connection);
    this.#connection = null;
  }

  /** To be called every second. */
  tick(): void {
    this.#retiredInTick = 0;
    this.#failure = null;
    for (const connection of this.#replaced) {
      connection.silentTicks += 1;
      const isOver = connection.pendingCount === 0 || connection.silentTicks > MAX_DRAIN_TICKS;
      if (isOver) connection.close(new Error("the session has ended"));
    }
    this.#replaced = this.#replaced.filter(({ isClosed }) => !isClosed);
    const connection = this.#connection;
    if (connection === null || connection.isClosed) return;
    this.#isProbing &&= connection.silentTicks > 0;
    connection.silentTicks += 1;
    if (this.#isProbing) {
      if (connection.silentTicks > MAX_SILENT_TICKS) this.reset(new Error("the peer is silent"));
    } else if (connection.silentTicks > PROBE_TICKS) {
      if (this.#options.hasTimeouts && connection.pendingCount > 0) return;
      this.#isProbing = true;
      connection.silentTicks = PROBE_TICKS + 1;
      this.#options.probe(connection);
    }
  }

  /** Closes the connection and rejects its requests. */
  reset(error: Error): void {
    const connections = [this.#connection, ...this.#replaced.splice(0)];
    this.#connection = null;
    for (const connection of connections) connection?.close(error);
  }

  /**
   * Called when the peer has responded on a new connection. If this channel's connection is silent
   * even so, it must have lost its route, and we reset it. Its requests could otherwise wait for a
   * minute, because their timeouts adapt to slow leaders.
   */
  resetIfSilent(): void {
    if (this.isOpen && (this.#connection?.silentTicks ?? 0) > MAX_USUAL_TICKS)
      this.reset(new Error("the peer responds only on a new connection"));
  }

  /**
   * Rejects the requests that wait for a connection. The attempt to open it continues: it may need
   * longer than a request.
   */
  rejectWaiting(error: Error): void {
    for (const request of this.#waiting.splice(0)) request.reject(error);
  }

  /** Ends the use of this channel. */
  close(error: Error): void {
    this.#isClosed = true;
    this.reset(error);
    this.rejectWaiting(error);
  }

  async #open(): Promise<void> {
    if (this.#isOpening || this.#isClosed) return;
    this.#isOpening = true;
    const result = await this.#options.open(this.#turn++);
    this.#isOpening = false;
    const waiting = this.#waiting.splice(0);
    if (result instanceof Error) {
      this.#failure = result;
      for (const request of waiting) request.reject(result);
      return;
    }
    if (this.#isClosed) {
      result.close(new Error("the channel is closed"));
      return;
    }
    if (this.#connection !== null) this.#replaced.push(this.#connection);
    this.#connection = result;
    this.#failure = null;
    for (const request of waiting) {
      try {
        request.send(result);
      } catch (error) {
        request.reject(asError(error));
      }
    }
  }
}
