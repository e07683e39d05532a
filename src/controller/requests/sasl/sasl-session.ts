/**
 * The SASL state machine of one connection (KIP-43, KIP-152). A client sends ApiVersions, then
 * SaslHandshake to choose a mechanism, and then SaslAuthenticate until the mechanism is satisfied.
 * To re-authenticate, it starts again from SaslHandshake (KIP-368).
 */

import { ErrorCode } from "../../../base/error-code.ts";
import type { Steps } from "../../../base/steps.ts";
import type { ApiName, ResponseInit } from "../../../protocol/apis.ts";
import type { ListenerSecurity, MechanismConfig } from "../../config/properties/sasl-config.ts";
import { type Failure, type MechanismServer, type Success, violation } from "./sasl-outcome.ts";
import type { SaslServer } from "./sasl-server.ts";

/** The response to a request of SASL, and what it does to the session. */
export interface SaslResult {
  /** Null closes the connection without a response. */
  readonly response: ResponseInit<"saslHandshake"> | ResponseInit<"saslAuthenticate"> | null;
  readonly success?: Success;
  readonly failure?: Pick<Failure, "reason" | "user" | "delayMs">;
}

type Phase =
  | { readonly kind: "handshake" | "authenticated" }
  | { readonly kind: "exchange"; readonly config: MechanismConfig; readonly next: MechanismServer }
  /** A message is being verified, or the authentication has failed. */
  | { readonly kind: "blocked" };

/** A client repeats the request once if its version is not supported. */
const MAX_API_VERSIONS_REQUESTS = 2;
/** As in Kafka. */
const MIN_REAUTHENTICATION_INTERVAL_MS = 1000;
/** Kafka's clients convert the lifetime to nanoseconds, which must not overflow a long. */
const MAX_LIFETIME_MS = 365 * 24 * 3_600_000;

export class SaslSession {
  readonly listener: ListenerSecurity;
  /** The mechanism of the first successful handshake. */
  mechanism: string | undefined;
  readonly #server: SaslServer;
  readonly #host: string;
  #phase: Phase = { kind: "handshake" };
  #apiVersionsRequests = 0;
  #principal: string | null = null;
  #expiresMs = Number.POSITIVE_INFINITY;
  #reauthenticatedMs = Number.NEGATIVE_INFINITY;

  constructor(listener: ListenerSecurity, server: SaslServer, host: string) {
    this.listener = listener;
    this.#server = server;
    this.#host = host;
  }

  /**
   * Where the next request goes: to its handler, to this session, or nowhere, because it is not
   * allowed now. `api` is null for a key that Kafka's controllers do not have.
   */
  route(api: ApiName | null, nowMs: number): "handler" | "session" | { readonly reason: string } {
    const { kind } = this.#phase;
    if (kind === "authenticated") {
      // A session that never expires cannot be renewed. As in Kafka, its SaslHandshake goes to the
      // handler, which responds with ILLEGAL_SASL_STATE.
      const mayRenew =
        this.#expiresMs < Number.POSITIVE_INFINITY &&
        nowMs >= this.#reauthenticatedMs + MIN_REAUTHENTICATION_INTERVAL_MS;
      if (api === "saslHandshake" && mayRenew) return "session";
      return nowMs < this.#expiresMs ? "handler" : { reason: "the SASL session has expired" };
    }
    if (kind === "exchange" && api === "saslAuthenticate") return "session";
    if (kind === "handshake" && api === "saslHandshake") return "session";
    if (kind === "handshake" && api === "apiVersions") {
      this.#apiVersionsRequests += 1;
      if (this.#apiVersionsRequests <= MAX_API_VERSIONS_REQUESTS) return "handler";
    }
    const { securityProtocol } = this.listener;
    return { reason: `a request came before the authentication that ${securityProtocol} requires` };
  }

  onHandshake(mechanism: string, version: number, nowMs: number): SaslResult {
    const mechanisms = [...this.listener.mechanisms.keys()];
    const refused = (errorCode: number, reason: string): SaslResult => {
      return { response: { errorCode, mechanisms }, failure: { reason } };
    };
    this.#phase = { kind: "blocked" };
    if (this.#principal !== null) this.#reauthenticatedMs = nowMs;
    // With version 0, the SASL messages that follow would have no Kafka header. We need not support
    // that, because every client that knows KRaft has version 1.
    if (version === 0) {
      return refused(ErrorCode.UNSUPPORTED_VERSION, "SaslHandshake version 0 is not supported");
    }
    const config = this.listener.mechanisms.get(mechanism);
    if (config === undefined) {
      const name = /^[A-Z0-9_-]{1,20}$/.test(mechanism) ? mechanism : "of the client";
      const reason = `the mechanism ${name} is not enabled, only ${mechanisms.join(", ")}`;
      return refused(ErrorCode.UNSUPPORTED_SASL_MECHANISM, reason);
    }
    this.mechanism ??= mechanism;
    if (this.mechanism !== mechanism) {
      const reason = "a re-authentication cannot change the mechanism";
      return refused(ErrorCode.UNSUPPORTED_SASL_MECHANISM, reason);
    }
    this.#phase = { kind: "exchange", config, next: this.#server.begin(config, this.#host) };
    return { response: { mechanisms } };
  }

  /**
   * Only after `route` has returned "session" for the request. Yields only while it derives the
   * keys of a secret.
   */
  *onAuthenticate(authBytes: Uint8Array, nowMs: number): Steps<SaslResult> {
    const phase = this.#phase;
    this.#phase = { kind: "blocked" };
    if (phase.kind !== "exchange") return failed(violation("no SaslHandshake came first"));
    const outcome = yield* phase.next(authBytes, nowMs);
    if (outcome.kind === "failure") return failed(outcome);
    const response = { errorMessage: null, authBytes: outcome.bytes };
    if (outcome.kind === "challenge") {
      this.#phase = phase;
      return { response };
    }
    this.#principal ??= outcome.principal;
    if (this.#principal !== outcome.principal) {
      return failed(violation("a re-authentication cannot change the principal"));
    }
    const limitMs = Math.min(
      phase.config.maxReauthMs,
      outcome.lifetimeMs ?? Number.POSITIVE_INFINITY,
    );
    const lifetimeMs = Number.isFinite(limitMs)
      ? Math.ceil(Math.min(Math.max(limitMs, 1), MAX_LIFETIME_MS))
      : 0;
    this.#expiresMs = nowMs + (lifetimeMs || Number.POSITIVE_INFINITY);
    this.#phase = { kind: "authenticated" };
    return { response: { ...response, sessionLifetimeMs: BigInt(lifetimeMs) }, success: outcome };
  }
}

function failed(failure: Failure): SaslResult {
  const { message: errorMessage } = failure;
  const errorCode = ErrorCode.SASL_AUTHENTICATION_FAILED;
  return { response: errorMessage === null ? null : { errorCode, errorMessage }, failure };
}
