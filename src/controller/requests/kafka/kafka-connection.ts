/**
 * The state of one Kafka connection. It splits incoming bytes into requests, and reserves a slot
 * for each response. Responses can be ready in any order, but must be sent in the order of their
 * requests (https://kafka.apache.org/protocol#protocol_network).
 */

import { allocateBytes } from "../../../base/byte-slab.ts";
import { ConnectionRank } from "../../../limits/connection-limit.ts";
import { FrameSplitter } from "../../../protocol/frame-splitter.ts";
import type { OversizedEnvelope } from "../../../protocol/oversized-envelope.ts";
import { ANONYMOUS } from "../../../state/model/principal.ts";
import type { VerifiedCredentials } from "../../call-data/request-identity.ts";
import type { ControllerConfig } from "../../config/controller-config.ts";
import { usesSasl } from "../../config/properties/listeners.ts";
import type { Responder } from "../../quorum/responder.ts";
import type { ConnectionClient } from "../authorization/callers.ts";
import { clientHost } from "../authorization/client-host.ts";

/** A client with more requests in flight is disconnected. Kafka's own clients have at most 100. */
const MAX_REQUESTS_IN_FLIGHT = 200;
const LOOPBACK = "127.0.0.1";

/** The place of one response in the order of its connection. */
export interface ResponseSlot {
  /** The response with its length prefix; null until it is ready. */
  bytes: Uint8Array | null;
  /** The size of the request, which stays in memory until the response is ready. */
  readonly requestBytes: number;
  /**
   * Set while the response is pending, so that Raft can cancel a fetch if the connection closes.
   */
  responder: Responder | null;
}

export interface UndecodedRequest {
  readonly frame: Uint8Array;
  readonly slot: ResponseSlot;
  /** Whether a client has sent it before the previous response. */
  readonly isPipelined: boolean;
}

/** What the host knows about the client of a new connection. */
export interface ConnectionSource {
  /** The address of the client without the port; absent when unknown. */
  readonly host?: string | undefined;
  /** The access token that the gateway has verified; absent when it requires none. */
  readonly credentials?: VerifiedCredentials | undefined;
  /** The name of the controller listener; absent on hosts without such listeners. */
  readonly listener?: string | undefined;
  /**
   * The mapped subject of the verified client certificate, such as "User:CN=a"; absent without one.
   */
  readonly certificatePrincipal?: string | undefined;
  /** True for the WebSocket of a bridge that checks the listeners of its brokers. */
  readonly isBridged?: boolean | undefined;
}

type Listeners = ControllerConfig["listenerSecurity"];

/**
 * Identifies the client of a new connection. As in Kafka, a SASL listener ignores the certificate's
 * principal.
 */
export function initialClient(source: ConnectionSource, listeners: Listeners): ConnectionClient {
  const { host = LOOPBACK, listener = null, credentials, certificatePrincipal } = source;
  const client = { host: clientHost(host), listener, principal: ANONYMOUS };
  if (listener === null) {
    if (credentials === undefined) return { ...client, proof: "none" };
    const { principal, tokenId } = credentials;
    return { ...client, principal, tokenId, proof: "access-token" };
  }
  const protocol = listeners.get(listener)?.securityProtocol;
  if (protocol === undefined || usesSasl(protocol)) return { ...client, proof: "pending" };
  const principal = (protocol === "SSL" && certificatePrincipal) || ANONYMOUS;
  return { ...client, principal, proof: principal === ANONYMOUS ? "none" : "certificate" };
}

/** The `ConnectionRank` of a client that has sent no request yet. */
export function initialRank({ proof }: ConnectionClient): number {
  if (proof === "pending") return ConnectionRank.UNAUTHENTICATED;
  return proof === "none" ? ConnectionRank.ANONYMOUS : ConnectionRank.AUTHENTICATED;
}

interface KafkaConnectionOptions {
  readonly connectionId: number;
  readonly openedMs: number;
  readonly maxRequestBytes: number;
  readonly isBridged?: boolean | undefined;
  readonly client: ConnectionClient;
  readonly credentials: VerifiedCredentials | null;
}

export class KafkaConnection {
  readonly connectionId: number;
  readonly openedMs: number;
  readonly isBridged: boolean;
  readonly maxRequestBytes: number;
  /** Changes when SASL is complete. */
  client: ConnectionClient;
  /** The access token with which the client has authenticated, or null. */
  credentials: VerifiedCredentials | null;
  /** The `ConnectionRank` that we have reported to the host. It only ever rises. */
  rank: number;
  /** Whether the client has sent `identify`, as only a Quorate controller does. */
  isController = false;
  /**
   * The generation that a controller sent in `identify`, or null if it has no log. 0 for other
   * clients.
   */
  generation: number | null = 0;
  /** The requests that wait to be decoded. Later ones must not overtake them. */
  readonly undecoded: UndecodedRequest[] = [];
  /** Takes the arriving bytes while a broker sends more than `maxRequestBytes`. */
  oversized: OversizedEnvelope | null = null;
  isClosed = false;
  /** The longest gap so far between two complete requests. */
  longestSilenceMs = 0;
  /** When the last request was complete, or the connection was opened. */
  lastRequestMs: number;
  /** The value of `lastRequestMs` before the last request. */
  previousRequestMs: number;
  /**
   * When the first request was complete. The client may be younger than `openedMs`, because a
   * bridge gives its spare WebSockets to later connections.
   */
  firstRequestMs = Number.POSITIVE_INFINITY;
  readonly #splitter: FrameSplitter;
  readonly #slots: ResponseSlot[] = [];

  constructor(options: KafkaConnectionOptions) {
    this.connectionId = options.connectionId;
    this.openedMs = options.openedMs;
    this.lastRequestMs = options.openedMs;
    this.previousRequestMs = options.openedMs;
    this.isBridged = options.isBridged === true;
    this.client = options.client;
    this.credentials = options.credentials;
    this.rank = initialRank(options.client);
    this.maxRequestBytes = options.maxRequestBytes;
    this.#splitter = new FrameSplitter(options.maxRequestBytes);
  }

  /**
   * The bytes held by incomplete requests, unanswered requests, and responses that cannot be sent
   * yet.
   */
  get bufferedBytes(): number {
    let sum = this.#splitter.bufferedBytes;
    for (const { bytes, requestBytes } of this.#slots) sum += bytes?.length ?? requestBytes;
    return sum;
  }

  /** The number of requests whose response is not sent yet. */
  get inFlight(): number {
    return this.#slots.length;
  }

  onRequest(nowMs: number): void {
    this.longestSilenceMs = Math.max(this.longestSilenceMs, nowMs - this.lastRequestMs);
    this.firstRequestMs = Math.min(this.firstRequestMs, nowMs);
    this.previousRequestMs = this.lastRequestMs;
    this.lastRequestMs = nowMs;
  }

  /** Adds received bytes, and returns the requests that are now complete. Throws MalformedError. */
  receive(bytes: Uint8Array): Uint8Array[] {
    return this.#splitter.push(bytes);
  }

  /** The responders of the requests that have no response yet. */
  pendingResponders(): Responder[] {
    return this.#slots.flatMap(({ responder }) => responder ?? []);
  }

  /** Frees the buffers of a closed connection. Its waiting requests still refer to this object. */
  release(): void {
    this.isClosed = true;
    this.undecoded.length = 0;
    this.#splitter.clear();
    this.#slots.length = 0;
  }

  /** Reserves the place of the next response; null when too many requests are in flight. */
  reserve(requestBytes: number): ResponseSlot | null {
    if (this.#slots.length >= MAX_REQUESTS_IN_FLIGHT) return null;
    const slot: ResponseSlot = { bytes: null, requestBytes, responder: null };
    this.#slots.push(slot);
    return slot;
  }

  /**
   * Removes a slot so that its response can be sent early. Returns false unless it is first in
   * line.
   */
  removeIfFirst(slot: ResponseSlot): boolean {
    return this.#slots[0] === slot && this.#slots.shift() === slot;
  }

  /**
   * Removes and returns the responses that can be sent: those that are ready, up to the first that
   * is not.
   */
  takeReady(): Uint8Array | null {
    let count = 0;
    let size = 0;
    for (const { bytes } of this.#slots) {
      if (bytes === null) break;
      count += 1;
      size += bytes.length;
    }
    if (count === 0) return null;
    if (count === 1) return this.#slots.shift()?.bytes ?? null;
    const frames = allocateBytes(size);
    let position = 0;
    for (const { bytes } of this.#slots.splice(0, count)) {
      if (bytes === null) continue;
      frames.set(bytes, position);
      position += bytes.length;
    }
    return frames;
  }
}
