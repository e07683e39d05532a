// One of the connections to a peer, through all its replacements. Requests wait while it is opened.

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
  /** Whether each request has a timeout. Only an idle connection then needs probes. */
  readonly hasTimeouts: boolean;
}

/**
 * A silent connection gets a probe, which also keeps it open at firewalls and beyond
 * connections.max.idle.ms.
 */
const PROBE_TICKS = 2;
/** A connection that stays silent after its probe is closed. */
const MAX_SILENT_TICKS = 7;
/**
 * Longer than a leader lets a fetch wait, and than an idle connection waits for the response to its
 * probe.
 */
const MAX_USUAL_TICKS = 4;
/** Longer than any request waits for its response. */
const MAX_DRAIN_TICKS = 120;
/**
 * Without a leader, a controller asks a bootstrap server every few ms. Each new connection costs
 * handshakes.
 */
const MAX_RETIRED_PER_TICK = 3;

export class PeerChannel {
  readonly #options: ChannelOptions;
  #connection: DialedConnection | null = null;
  /**
   * Connections that are retired or whose SASL session ends, until their last responses have
   * arrived.
   */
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

  /** Opens a connection before a request needs it, at most once between two ticks if that fails. */
  warm(): void {
    const isNeeded = !this.isOpen || this.#connection?.isExpiring === true;
    if (isNeeded && this.#failure === null) void this.#open();
  }

  /**
   * Lets the next request use a new connection, a few times between two ticks. Pending requests get
   * their responses.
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
   * To be called when the peer has responded on a new connection. If this one is silent, the peer
   * is not slow: the connection has lost its route. Its requests could otherwise wait for a minute,
   * because their timeouts adapt to slow leaders.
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
