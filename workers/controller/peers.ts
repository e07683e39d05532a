// Requests to peer controllers. Each one results in exactly one event: a response, a failure reported by the platform (at
// once when the peer's process is dead), or a timeout (when packets are dropped silently).

import type { PeerCall } from "../../src/controller/health/peer-messages.ts";
import type { NodeEvent } from "../../src/controller/node-event.ts";
import { controllerStub } from "../bindings/controller-stub.ts";
import type { Env } from "../bindings/env.ts";
import { errorText } from "./log.ts";
import { PeerLink } from "./peer-link.ts";

// With more pending requests than this, the peer counts as unreachable.
const MAX_PENDING_PER_VOTER = 256;
const MAX_TIMEOUT_MS = 600_000;

interface PendingCall {
  readonly voterId: number;
  readonly timeoutMs: number;
  readonly deadlineMs: number;
}

interface PeersOptions {
  readonly env: Env;
  readonly onEvent: (event: NodeEvent) => void;
  readonly nowMs: () => number;
}

/** The peers of one controller. */
export class Peers {
  readonly #env: Env;
  readonly #onEvent: (event: NodeEvent) => void;
  readonly #nowMs: () => number;
  readonly #links = new Map<number, PeerLink>();
  /** By correlation id. */
  readonly #pending = new Map<number, PendingCall>();
  /** The time of the one timer for all requests. It is not moved when the request for which it was set completes. */
  #timerMs = Number.POSITIVE_INFINITY;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor({ env, onEvent, nowMs }: PeersOptions) {
    this.#env = env;
    this.#onEvent = onEvent;
    this.#nowMs = nowMs;
  }

  /** Sends a request; its event follows later, never before this returns. */
  call(call: PeerCall, nowMs: number): void {
    const { voterId, correlationId } = call;
    const timeoutMs = Math.min(Math.max(call.timeoutMs, 0), MAX_TIMEOUT_MS);
    const deadlineMs = nowMs + timeoutMs;
    this.#pending.set(correlationId, { voterId, timeoutMs, deadlineMs });
    if (deadlineMs < this.#timerMs) this.#startTimer(deadlineMs);
    const reject = (error: unknown): void => this.#fail(correlationId, errorText(error));
    try {
      this.#link(voterId).call(correlationId, call.bytes, {
        resolve: (bytes) => this.#finish({ kind: "peer-response", correlationId, bytes }),
        reject,
      });
    } catch (error) {
      queueMicrotask(() => reject(error));
    }
  }

  #fail(correlationId: number, reason: string): void {
    this.#finish({ kind: "peer-failure", correlationId, reason });
  }

  #finish(event: Extract<NodeEvent, { correlationId: number }>): void {
    if (this.#pending.delete(event.correlationId)) this.#onEvent(event);
  }

  #startTimer(atMs: number): void {
    clearTimeout(this.#timer);
    this.#timerMs = atMs;
    this.#timer = setTimeout(() => this.#onTimer(), Math.max(atMs - this.#nowMs(), 0));
  }

  #onTimer(): void {
    this.#timerMs = Number.POSITIVE_INFINITY;
    const nowMs = this.#nowMs();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const [correlationId, { voterId, timeoutMs, deadlineMs }] of [...this.#pending]) {
      if (deadlineMs > nowMs) {
        nextMs = Math.min(nextMs, deadlineMs);
        continue;
      }
      this.#fail(correlationId, `no response in ${timeoutMs} ms`);
      // The connection may drop packets silently; a new one may work.
      this.#links.get(voterId)?.close("a request timed out");
    }
    // Retries of the failed requests may have set an earlier timer.
    if (nextMs < this.#timerMs) this.#startTimer(nextMs);
  }

  #link(voterId: number): PeerLink {
    const open = this.#links.get(voterId);
    if (open !== undefined && !open.isClosed) {
      const { pendingCount } = open;
      if (pendingCount >= MAX_PENDING_PER_VOTER)
        throw new Error(`${pendingCount} requests are pending`);
      return open;
    }
    // With a new stub: the stub of an object that was reset never works again.
    const stub = controllerStub(this.#env, voterId);
    if (stub === null) throw new Error(`no controller ${voterId} in this deployment`);
    const link = new PeerLink(stub);
    this.#links.set(voterId, link);
    return link;
  }
}
