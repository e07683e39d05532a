// Requests to peer controllers. Each one results in exactly one event: a response, a failure
// reported by the platform (at once when the peer's process is dead), or a timeout (when packets
// are dropped silently).

import type { NodeEvent } from "../../../src/controller/node/node-event.ts";
import type { PeerCall } from "../../../src/controller/quorum/peers/peer-messages.ts";
import { errorText } from "../../bindings/log.ts";
import type { PeerTransport } from "./peer-transport.ts";

const MAX_TIMEOUT_MS = 600_000;

interface PendingCall {
  readonly call: PeerCall;
  readonly timeoutMs: number;
  readonly deadlineMs: number;
}

interface PeersOptions {
  readonly transport: PeerTransport;
  readonly onEvent: (event: NodeEvent) => void;
  readonly nowMs: () => number;
}

/** The peers of one controller. */
export class Peers {
  readonly #transport: PeerTransport;
  readonly #onEvent: (event: NodeEvent) => void;
  readonly #nowMs: () => number;
  /** By correlation id. */
  readonly #pending = new Map<number, PendingCall>();
  /**
   * When the timer fires. All requests share one timer, and it keeps running when the request that
   * it was set for completes.
   */
  #timerMs = Number.POSITIVE_INFINITY;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor({ transport, onEvent, nowMs }: PeersOptions) {
    this.#transport = transport;
    this.#onEvent = onEvent;
    this.#nowMs = nowMs;
  }

  /** Sends a request; its event follows later, never before this returns. */
  call(call: PeerCall, nowMs: number): void {
    const { correlationId } = call;
    const timeoutMs = Math.min(Math.max(call.timeoutMs, 0), MAX_TIMEOUT_MS);
    const deadlineMs = nowMs + timeoutMs;
    this.#pending.set(correlationId, { call, timeoutMs, deadlineMs });
    if (deadlineMs < this.#timerMs) this.#startTimer(deadlineMs);
    const reject = (error: unknown): void => this.#fail(correlationId, errorText(error));
    try {
      this.#transport.call(call, {
        resolve: (bytes, version) =>
          this.#finish({ kind: "peer-response", correlationId, bytes, version }),
        reject,
      });
    } catch (error) {
      queueMicrotask(() => reject(error));
    }
  }

  /** Abandons all requests without an event, and closes the connections. */
  close(): void {
    if (this.#timer !== undefined) clearTimeout(this.#timer);
    this.#pending.clear();
    this.#transport.close?.();
  }

  #fail(correlationId: number, reason: string): void {
    this.#finish({ kind: "peer-failure", correlationId, reason });
  }

  #finish(event: Extract<NodeEvent, { correlationId: number }>): void {
    if (this.#pending.delete(event.correlationId)) this.#onEvent(event);
  }

  #startTimer(atMs: number): void {
    if (this.#timer !== undefined) clearTimeout(this.#timer);
    this.#timerMs = atMs;
    // Round up. On Cloudflare, a timer that fires early would be set for the same time again and
    // again (see `controller-timer.ts`).
    this.#timer = setTimeout(() => this.#onTimer(), Math.ceil(Math.max(atMs - this.#nowMs(), 0)));
  }

  #onTimer(): void {
    this.#timerMs = Number.POSITIVE_INFINITY;
    const nowMs = this.#nowMs();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const [correlationId, { call, timeoutMs, deadlineMs }] of [...this.#pending]) {
      // An earlier timeout in this loop may have closed the connection, and failed this call too.
      if (!this.#pending.has(correlationId)) continue;
      if (deadlineMs > nowMs) {
        nextMs = Math.min(nextMs, deadlineMs);
        continue;
      }
      this.#fail(correlationId, `no response in ${timeoutMs} ms`);
      this.#transport.onTimeout(call);
    }
    // Retries of the failed requests may have set an earlier timer.
    if (nextMs < this.#timerMs) this.#startTimer(nextMs);
  }
}
