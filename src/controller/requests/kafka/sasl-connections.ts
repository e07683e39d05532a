/**
 * Handles logins on SASL listeners. `NodeConnections` offers each request to `intercepts`, which
 * passes SASL requests to the connection's `SaslSession`. Until the login succeeds, only
 * ApiVersions gets through to a handler. A connection is closed if it fails to log in, takes too
 * long, or sends too much first.
 */

import { networkOf } from "../../../base/ip-address.ts";
import { attempt, MalformedError } from "../../../base/malformed-error.ts";
import { complete, type Steps } from "../../../base/steps.ts";
import { UNCOUNTED_BYTES } from "../../../limits/buffer-limit.ts";
import { CONNECTIONS } from "../../../limits/limits.ts";
import { APIS, type Api, type RequestOf } from "../../../protocol/apis.ts";
import { apiOf, encodeResponseFrame } from "../../../protocol/request-frame.ts";
import type { ListenerSecurity } from "../../config/properties/sasl-config.ts";
import type { ControllerMetrics } from "../../engine/reporting/controller-metrics.ts";
import { clipped } from "../../engine/reporting/event-lines.ts";
import type { EventLog } from "../../engine/reporting/event-log.ts";
import type { Failure, Success, UsedCredential } from "../sasl/sasl-outcome.ts";
import { isCurrent, type SaslParts } from "../sasl/sasl-parts.ts";
import type { SaslServer } from "../sasl/sasl-server.ts";
import { type SaslResult, SaslSession } from "../sasl/sasl-session.ts";
import { isStored } from "../sasl/scram-credentials.ts";
import type { KafkaConnection, ResponseSlot } from "./kafka-connection.ts";
import { type DecodedRequest, readFrame } from "./kafka-requests.ts";

interface SaslConnectionsOptions {
  readonly server: SaslServer;
  readonly metrics: ControllerMetrics;
  readonly events: EventLog;
  readonly parts: () => SaslParts | null;
  /** A slot of the connection has got its response. */
  onResponse(connection: KafkaConnection): void;
  onAuthenticated(connection: KafkaConnection, success: Success, nowMs: number): void;
  /** Sends the responses that are ready, closes the connection, and calls `remove`. */
  close(connection: KafkaConnection, reason: string): void;
}

/**
 * The most that a client may buffer before its login. This is too little to get another connection
 * evicted.
 */
const MAX_BYTES = UNCOUNTED_BYTES;
const MAX_REQUESTS = 4;

export class SaslConnections {
  readonly #options: SaslConnectionsOptions;
  readonly #sessions = new Map<KafkaConnection, SaslSession>();
  /** Timers that close a connection: the login timeout, or the delay after a failed login. */
  readonly #timers = new Map<KafkaConnection, { atMs: number; run(nowMs: number): void }>();
  /** No timer is due earlier. */
  #nextTimerMs = Number.POSITIVE_INFINITY;
  readonly #unconfirmed = new Map<KafkaConnection, UsedCredential>();

  constructor(options: SaslConnectionsOptions) {
    this.#options = options;
  }

  add(connection: KafkaConnection, listener: ListenerSecurity, nowMs: number): void {
    const session = new SaslSession(listener, this.#options.server, connection.client.host);
    this.#sessions.set(connection, session);
    this.#startTimeout(connection, nowMs);
  }

  remove(connection: KafkaConnection): void {
    this.#sessions.delete(connection);
    this.#timers.delete(connection);
    this.#unconfirmed.delete(connection);
  }

  nextDeadlineMs(): number {
    return this.#timers.size === 0 ? Number.POSITIVE_INFINITY : this.#nextTimerMs;
  }

  /** To be called after each batch of events. */
  settle(nowMs: number): void {
    if (this.#unconfirmed.size > 0) this.#confirm(nowMs);
    if (nowMs < this.#nextTimerMs) return;
    this.#nextTimerMs = Number.POSITIVE_INFINITY;
    for (const { atMs, run } of this.#timers.values()) {
      if (atMs <= nowMs) run(nowMs);
      else this.#nextTimerMs = Math.min(this.#nextTimerMs, atMs);
    }
  }

  /**
   * Checks the frames that have arrived before the first authentication. Returns false after
   * closing the connection.
   */
  admits(connection: KafkaConnection, frames: readonly Uint8Array[], nowMs: number): boolean {
    const bytes = frames.reduce((sum, { length }) => sum + length, connection.bufferedBytes);
    if (bytes <= MAX_BYTES && frames.length <= MAX_REQUESTS) return true;
    this.#options.metrics.exceededLimits.unauthenticated += 1;
    this.#refuse(connection, "the client sent too much before its authentication", nowMs);
    return false;
  }

  /**
   * Returns true if the request must not go to its handler: it belongs to SASL, or has closed the
   * connection.
   */
  intercepts(connection: KafkaConnection, frame: Uint8Array, nowMs: number): boolean {
    const session = this.#sessions.get(connection);
    if (session === undefined) return false;
    const route = session.route(apiOf(frame), nowMs);
    if (route === "handler") return false;
    if (route !== "session") {
      this.#refuse(connection, route.reason, nowMs);
      return true;
    }
    const request = frame.length > MAX_BYTES ? null : attempt(() => readFrame(frame));
    const slot = connection.reserve(frame.length);
    if (request === null || request instanceof MalformedError || slot === null) {
      this.#refuse(connection, "the client sent an invalid SASL request", nowMs);
    } else this.#onRequest({ connection, session, request, slot }, nowMs);
    return true;
  }

  #onRequest(pending: PendingRequest, nowMs: number): void {
    const { connection, session, request } = pending;
    if (request.api === "saslHandshake") {
      if (!this.#timers.has(connection)) this.#startTimeout(connection, nowMs);
      const { mechanism } = request.body as RequestOf<"saslHandshake">;
      this.#onResult(pending, session.onHandshake(mechanism, request.frame.version, nowMs), nowMs);
      return;
    }
    const { authBytes } = request.body as RequestOf<"saslAuthenticate">;
    const steps = session.onAuthenticate(authBytes, nowMs);
    const first = steps.next();
    const scheduler = this.#options.parts()?.scheduler;
    if (first.done === true) this.#onResult(pending, first.value, nowMs);
    else if (scheduler === undefined) this.#onResult(pending, complete(steps), nowMs);
    else {
      const run = () => this.#finishing(pending, steps, scheduler);
      scheduler.schedule({ lane: "read", owner: `SASL ${networkOf(connection.client.host)}`, run });
    }
  }

  *#finishing(
    pending: PendingRequest,
    steps: Steps<SaslResult>,
    clock: { readonly nowMs: number },
  ): Steps<void> {
    if (!this.#sessions.has(pending.connection)) return;
    const result = yield* steps;
    if (this.#sessions.has(pending.connection)) this.#onResult(pending, result, clock.nowMs);
  }

  #onResult(pending: PendingRequest, result: SaslResult, nowMs: number): void {
    const { connection, session, request, slot } = pending;
    const { response, success, failure } = result;
    const api: Api = APIS[request.api];
    const { version, correlationId } = request.frame;
    const bytes = response && encodeResponseFrame(api, version, correlationId, response as never);
    if (failure !== undefined) {
      this.#log(connection, failure, nowMs);
      const delayMs = session.listener.failureDelayMs + (failure.delayMs ?? 0);
      this.#setTimer(connection, nowMs + delayMs, () => {
        slot.bytes = bytes;
        this.#options.close(connection, "authentication failed");
      });
      return;
    }
    slot.bytes = bytes;
    this.#options.onResponse(connection);
    if (success === undefined) return;
    this.#timers.delete(connection);
    if (success.unconfirmed === undefined) this.#unconfirmed.delete(connection);
    else this.#unconfirmed.set(connection, success.unconfirmed);
    this.#options.onAuthenticated(connection, success, nowMs);
  }

  /**
   * Rechecks the logins that we accepted while our metadata may have been outdated. Once we have
   * caught up, closes the connections whose credential has been changed or removed.
   */
  #confirm(nowMs: number): void {
    const parts = this.#options.parts();
    if (parts === null || !isCurrent(parts, nowMs)) return;
    for (const [connection, used] of this.#unconfirmed) {
      if (!isStored(parts, used)) this.#options.close(connection, "it must authenticate again");
    }
    this.#unconfirmed.clear();
  }

  #startTimeout(connection: KafkaConnection, nowMs: number): void {
    const { loginTimeoutMs } = CONNECTIONS;
    this.#setTimer(connection, nowMs + loginTimeoutMs, (dueMs) => {
      this.#options.metrics.exceededLimits.unauthenticated += 1;
      this.#refuse(connection, `the client did not authenticate in ${loginTimeoutMs} ms`, dueMs);
    });
  }

  #setTimer(connection: KafkaConnection, atMs: number, run: (nowMs: number) => void): void {
    this.#timers.set(connection, { atMs, run });
    this.#nextTimerMs = Math.min(this.#nextTimerMs, atMs);
  }

  #refuse(connection: KafkaConnection, reason: string, nowMs: number): void {
    this.#log(connection, { reason }, nowMs);
    this.#options.close(connection, reason);
  }

  #log(
    connection: KafkaConnection,
    { reason, user }: Pick<Failure, "reason" | "user">,
    nowMs: number,
  ): void {
    const session = this.#sessions.get(connection);
    const fields = {
      host: connection.client.host,
      listener: session?.listener.name,
      mechanism: session?.mechanism,
      user: user && clipped(user),
      reason,
    };
    this.#options.events.addRefusal("authentication-failed", fields, nowMs);
  }
}

interface PendingRequest {
  readonly connection: KafkaConnection;
  readonly session: SaslSession;
  readonly request: DecodedRequest;
  readonly slot: ResponseSlot;
}
