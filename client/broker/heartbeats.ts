/**
 * The heartbeats of a session. While the metadata is current, each heartbeat waits for its next
 * changes. Otherwise the metadata has requests of its own, and plain heartbeats keep the session,
 * however long those take.
 */

import type { BrokersArea } from "../areas/brokers.ts";
import type { LogArea } from "../areas/log.ts";
import type { HeartbeatSocket, HeartbeatState } from "../calls/heartbeat-socket.ts";
import { RESPONSE_MS, type ReadUpdates } from "../calls/watch.ts";
import type { MetadataUpdates, SendHeartbeatRequest } from "../generated/types.ts";
import { Backoff, sleep } from "../http/backoff.ts";
import { requireField } from "../http/quorate-error.ts";
import { POLL_MS, RequestLoop } from "./request-loop.ts";

interface HeartbeatOptions {
  readonly brokerId: number;
  readonly intervalMs: number;
  /** Aborts when the session ends. */
  readonly signal: AbortSignal;
  /** What the broker reports now. */
  request(): SendHeartbeatRequest;
}

type Client = { readonly brokers: BrokersArea; readonly log: LogArea };

export class Heartbeats {
  readonly socket: HeartbeatSocket;
  readonly #client: Client;
  readonly #options: HeartbeatOptions;
  readonly #plain: RequestLoop;
  readonly #shutdownPolls: Backoff;
  readonly #listeners = new Set<(state: HeartbeatState) => void>();
  #isStarted = false;
  /** Whether a heartbeat with a read is on its way. */
  #isWaiting = false;
  #answeredMs = Number.NEGATIVE_INFINITY;
  #stoppingSinceMs = Number.POSITIVE_INFINITY;

  constructor(client: Client, options: HeartbeatOptions) {
    this.#client = client;
    this.#options = options;
    // A session lasts at least three intervals, and a new leader begins it anew.
    this.#plain = new RequestLoop(options.intervalMs / 2);
    this.#shutdownPolls = new Backoff({ firstMs: POLL_MS, maxMs: options.intervalMs });
    this.socket = client.brokers.heartbeatSocket(options.brokerId, options.signal);
  }

  /**
   * `onError` gets the errors of plain heartbeats. Those of the others go to the caller of `read`.
   */
  start(onError: (error: unknown) => void): void {
    this.#isStarted = true;
    void this.#plain.run(this.#options.signal, () => this.#sendPlain(), onError);
  }

  /** Reports the wish to shut down without waiting for the next heartbeat. */
  wake(): void {
    this.#stoppingSinceMs = performance.now();
    this.#plain.wake();
  }

  /** The read for the cache of the broker. */
  readonly read: ReadUpdates = async (read) => {
    const { brokerId, intervalMs } = this.#options;
    if (!this.#isStarted || read.waitMs === 0) {
      const waitMs = Math.min(read.waitMs, POLL_MS);
      return this.#client.log.updates({ ...read, brokerId, waitMs });
    }
    // The controller holds the heartbeats of a shutdown only briefly, so a slow one would poll.
    if (performance.now() - this.#stoppingSinceMs >= intervalMs)
      return this.#client.log.updates({ ...read, brokerId });
    const updates = {
      position: read.position ?? null,
      wait_ms: Math.min(Math.ceil(intervalMs), read.waitMs),
    };
    this.#isWaiting = true;
    try {
      const state = await this.#send((request) => this.#sendWith(request, updates));
      return { value: state.updates as MetadataUpdates };
    } finally {
      this.#isWaiting = false;
    }
  };

  /**
   * Waits for the response to a heartbeat. Returns false if the time passes or the session ends
   * before.
   */
  async responseWith(
    test: (state: HeartbeatState) => boolean,
    timeoutMs: number,
  ): Promise<boolean> {
    const found = new AbortController();
    const listener = (state: HeartbeatState) => test(state) && found.abort();
    this.#listeners.add(listener);
    await sleep(timeoutMs, AbortSignal.any([found.signal, this.#options.signal]));
    this.#listeners.delete(listener);
    return found.signal.aborted;
  }

  /** Sends a heartbeat with a read: over the socket if that works, and otherwise as a request. */
  async #sendWith(
    request: SendHeartbeatRequest,
    updates: { readonly position: string | null; readonly wait_ms: number },
  ): Promise<HeartbeatState> {
    const { brokerId, signal } = this.#options;
    const startMs = performance.now();
    const state = await this.socket.send({ ...request, updates });
    if (state !== null) return state;
    // A second whole wait would let the copy become stale.
    const wait_ms = Math.max(updates.wait_ms - Math.floor(performance.now() - startMs), 0);
    const timeoutMs = wait_ms + RESPONSE_MS;
    const options = { signal, maxTries: 1, timeoutMs, tryTimeoutMs: timeoutMs };
    const body = { ...request, updates: { ...updates, wait_ms } };
    return (await this.#client.brokers.heartbeat(brokerId, body, options)).value;
  }

  /** Sends a heartbeat if one is due. Returns the ms until the next check. */
  async #sendPlain(): Promise<number> {
    const { brokerId, intervalMs, signal } = this.#options;
    const isStopping = this.#options.request().want_shut_down;
    // A heartbeat with a read is answered only after a whole interval.
    const leftMs = this.#answeredMs + (this.#isWaiting ? 1.5 : 1) * intervalMs - performance.now();
    if (leftMs > 0 && !isStopping) return leftMs;
    // A lost request must leave time for another one within the session.
    const options = { signal, timeoutMs: Math.max(intervalMs, RESPONSE_MS) };
    const { brokers } = this.#client;
    await this.#send(
      async (request) => (await brokers.heartbeat(brokerId, request, options)).value,
    );
    return isStopping ? this.#shutdownPolls.nextMs() : intervalMs;
  }

  async #send(
    send: (request: SendHeartbeatRequest) => Promise<HeartbeatState>,
  ): Promise<HeartbeatState> {
    const state = await send(this.#options.request());
    requireField(state, "is_fenced", "boolean");
    this.#answeredMs = performance.now();
    if (!state.is_fenced && state.waiting_for === null) void this.socket.open();
    for (const listener of this.#listeners) listener(state);
    return state;
  }
}
