/** The Kafka connections of a node: turns their bytes into requests, and closes those that are invalid or exceed a limit. */

import { assert } from "../base/assert.ts";
import { attempt, MalformedError } from "../base/malformed-error.ts";
import { Refusal } from "../base/refusal.ts";
import { WorkCost } from "../base/work-budget.ts";
import { BufferLimit, VOTER_BUFFER_BYTES } from "../limits/buffer-limit.ts";
import { ConnectionRank } from "../limits/connection-limit.ts";
import { SIZE } from "../limits/limits.ts";
import type { ApiName } from "../protocol/apis.ts";
import { decodeControllerCall, isControllerCall } from "../protocol/controller-call.ts";
import type { SendOrder } from "../raft/raft-outbox.ts";
import { GATEWAY_RETENTION_MS } from "./api/idempotency.ts";
import { isFromBroker } from "./kafka/broker-connections.ts";
import { ConnectionTokens, connectionToken, TOKEN_INVALID } from "./kafka/connection-tokens.ts";
import { pipeliningCost } from "./kafka/handlers/request-scheduling.ts";
import { initialClient, KafkaConnection, type ResponseSlot } from "./kafka/kafka-connection.ts";
import {
  type FrameParts,
  handleFrame,
  readFrame,
  responseWithoutMetadata,
} from "./kafka/kafka-requests.ts";
import { SaslConnections } from "./kafka/sasl-connections.ts";
import { UntrustedClients } from "./kafka/untrusted-clients.ts";
import { type CallHandlers, VoterConnections } from "./kafka/voter-connections.ts";
import type { NodeEvent } from "./node-event.ts";
import type { NodeOutbox } from "./node-outbox.ts";
import type { ControllerConfig } from "./quorum/controller-config.ts";
import type { ControllerMetrics } from "./quorum/controller-metrics.ts";
import type { EventLog } from "./quorum/event-log.ts";
import type { Responder } from "./quorum/responder.ts";
import type { Success } from "./sasl/sasl-outcome.ts";
import type { SaslParts } from "./sasl/sasl-parts.ts";
import { SaslServer } from "./sasl/sasl-server.ts";
import { SecretRandom } from "./sasl/secret-random.ts";

/**
 * A controller probes its connections every few seconds. After a longer silence, TCP can deliver a change that the gateway has
 * since repeated elsewhere, and whose stored response has expired.
 */
const MAX_GATEWAY_SILENCE_MS = GATEWAY_RETENTION_MS / 2;

interface NodeConnectionsOptions {
  readonly outbox: NodeOutbox;
  readonly metrics: ControllerMetrics;
  readonly config: ControllerConfig;
  readonly events: EventLog;
  /** See `NodeOptions`. */
  readonly secretSeed: Uint8Array | undefined;
  readonly calls: CallHandlers;
  /** Null until the controller is formatted, and while it recovers. */
  readonly parts: () => (FrameParts & SaslParts) | null;
}

/**
 * The part of the memory that one connection can use. The largest request is an AlterPartition for all partitions of a broker:
 * 72 bytes for each topic with one partition and three replicas.
 */
const SHARE_OF_CONNECTION = 2 / 3;
/** Smaller requests, such as heartbeats and fetches, are decoded even if the work budget is spent. */
const LARGE_REQUEST_BYTES = 1024;

export class NodeConnections {
  readonly #outbox: NodeOutbox;
  readonly #metrics: ControllerMetrics;
  readonly #config: ControllerConfig;
  readonly #parts: NodeConnectionsOptions["parts"];
  readonly #voters: VoterConnections;
  readonly #sasl: SaslConnections;
  readonly #maxRequestBytes: number;
  readonly #buffers: BufferLimit<KafkaConnection>;
  readonly #voterBuffers = new BufferLimit<KafkaConnection>(VOTER_BUFFER_BYTES);
  readonly #connections = new Map<number, KafkaConnection>();
  readonly #untrusted = new UntrustedClients();
  /** No connection reaches connections.max.idle.ms before this time. */
  #idleCheckMs = Number.POSITIVE_INFINITY;
  readonly #connectionTokens = new ConnectionTokens();
  /** Responders without a response, by connection. Raft drops their parked fetches when the connection closes. */
  readonly #responders = new Map<number, Set<Responder>>();
  /** Connections that got a response in this event while they had other requests in flight. */
  readonly #pipelining = new Set<KafkaConnection>();

  constructor({
    outbox,
    metrics,
    config,
    events,
    secretSeed,
    calls,
    parts,
  }: NodeConnectionsOptions) {
    this.#outbox = outbox;
    this.#metrics = metrics;
    this.#config = config;
    this.#parts = parts;
    this.#maxRequestBytes = Math.floor(config.clientBufferBytes * SHARE_OF_CONNECTION);
    this.#buffers = new BufferLimit(config.clientBufferBytes);
    const onAdmitted = (voter: KafkaConnection) => this.#raiseRank(voter, ConnectionRank.VOTER);
    this.#voters = new VoterConnections({ config, events, calls, parts, onAdmitted });
    const hasSasl = [...config.listenerSecurity.values()].some((one) => one.mechanisms.size > 0);
    assert(!hasSasl || secretSeed !== undefined, "Cannot serve SASL without a secret seed");
    this.#sasl = new SaslConnections({
      server: new SaslServer(new SecretRandom(secretSeed ?? new Uint8Array(32)), metrics, parts),
      metrics,
      events,
      parts,
      onResponse: (connection) => outbox.markReady(connection),
      onAuthenticated: (connection, success, nowMs) =>
        this.#onAuthenticated(connection, success, nowMs),
      close: (connection, reason) => this.#close(connection, reason),
    });
  }

  get size(): number {
    return this.#connections.size;
  }

  nextDeadlineMs(): number {
    return Math.min(
      this.#connectionTokens.nextDeadlineMs(),
      this.#sasl.nextDeadlineMs(),
      this.#idleCheckMs,
    );
  }

  connect(event: Extract<NodeEvent, { kind: "connected" }>, nowMs: number): void {
    const { connectionId, listener: name } = event;
    const { listenerSecurity } = this.#config;
    const listener = name === undefined ? null : listenerSecurity.get(name);
    if (listener === undefined) {
      this.#outbox.push({ kind: "close", connectionId, reason: `no listener is named ${name}` });
      return;
    }
    const connection = new KafkaConnection({
      connectionId,
      client: initialClient(event, listenerSecurity),
      credentials: (listener === null && event.credentials) || null,
      openedMs: nowMs,
      maxRequestBytes: this.#maxRequestBytes,
    });
    this.#connections.set(connectionId, connection);
    this.#responders.set(connectionId, new Set());
    this.#connectionTokens.add(connection, nowMs);
    if (listener !== null)
      this.#idleCheckMs = Math.min(this.#idleCheckMs, nowMs + this.#config.connections.maxIdleMs);
    if (listener !== null && connection.client.proof === "pending") {
      this.#sasl.add(connection, listener, nowMs);
    }
  }

  #onAuthenticated(connection: KafkaConnection, success: Success, nowMs: number): void {
    const { principal, proof, accessToken } = success;
    connection.client = { ...connection.client, principal, proof };
    // With the offset -1 this controller validates the token itself, for each request.
    connection.credentials =
      accessToken === undefined ? null : { ...accessToken, principal, offset: -1 };
    this.#connectionTokens.add(connection, nowMs);
    this.#raiseRank(connection, ConnectionRank.AUTHENTICATED);
  }

  #raiseRank(connection: KafkaConnection, rank: number): void {
    if (rank <= connection.rank) return;
    if (rank === ConnectionRank.VOTER) this.#buffers.remove(connection);
    connection.rank = rank;
    this.#outbox.push({ kind: "rank", connectionId: connection.connectionId, rank });
  }

  /** To be called after each batch of events: closes connections that fail to authenticate or are idle, whose token is invalid, or whose responses pile up. */
  settle(nowMs: number): void {
    for (const connection of this.#pipelining) {
      this.#pipelining.delete(connection);
      this.#limitMemory(connection);
    }
    this.#sasl.settle(nowMs);
    if (nowMs >= this.#idleCheckMs) this.#closeIdle(nowMs);
    const parts = this.#parts();
    if (parts === null) return;
    for (const connection of this.#connectionTokens.takeInvalid(parts, nowMs)) {
      this.#close(connection, TOKEN_INVALID);
    }
  }

  /** Applies connections.max.idle.ms to the clients of controller listeners. A client that waits for a response is not idle. */
  #closeIdle(nowMs: number): void {
    this.#idleCheckMs = Number.POSITIVE_INFINITY;
    for (const connection of this.#connections.values()) {
      if (connection.client.listener === null || connection.rank === ConnectionRank.VOTER) continue;
      const activeMs = connection.inFlight > 0 ? nowMs : connection.lastRequestMs;
      const deadlineMs = activeMs + this.#config.connections.maxIdleMs;
      if (deadlineMs <= nowMs) this.#close(connection, "the connection is idle");
      else this.#idleCheckMs = Math.min(this.#idleCheckMs, deadlineMs);
    }
  }

  onBytes(connectionId: number, bytes: Uint8Array, nowMs: number): void {
    const connection = this.#connections.get(connectionId);
    // Bytes that a client sent before it noticed that its connection was closed.
    if (connection === undefined) return;
    // Its previous request may be answered, and must not make the next one look old.
    if (connection.bufferedBytes === 0) this.#buffersOf(connection).remove(connection);
    const frames = attempt(() => connection.receive(bytes));
    if (frames instanceof MalformedError) {
      this.#close(connection, frames.message);
      return;
    }
    if (!this.#admits(connection, frames, nowMs)) return;
    for (const frame of frames) {
      this.#onFrame(connection, frame, nowMs);
      if (!this.#connections.has(connectionId)) return;
    }
    this.#limitMemory(connection);
  }

  /** Applies the limits on clients that are not trusted. Returns false after closing the connection. */
  #admits(connection: KafkaConnection, frames: readonly Uint8Array[], nowMs: number): boolean {
    if (connection.client.proof === "pending") return this.#sasl.admits(connection, frames, nowMs);
    if (this.#voters.isFlooding(connection, frames)) {
      this.#metrics.exceededLimits["request-rate"] += 1;
      this.#close(connection, "too many calls without the rights of a voter");
      return false;
    }
    const parts = this.#parts();
    if (parts === null || this.#voters.isOfVoter(connection)) return true;
    const limit = this.#untrusted.exceededLimit(parts, connection, frames, nowMs);
    if (limit === null) return true;
    this.#metrics.exceededLimits[limit] += 1;
    this.#close(connection, `limit exceeded without CLUSTER_ACTION: ${limit}`);
    return false;
  }

  #buffersOf({ rank }: KafkaConnection): BufferLimit<KafkaConnection> {
    return rank === ConnectionRank.VOTER ? this.#voterBuffers : this.#buffers;
  }

  #limitMemory(connection: KafkaConnection): void {
    const maxBytes =
      connection.rank === ConnectionRank.VOTER ? VOTER_BUFFER_BYTES : this.#maxRequestBytes;
    const isTooLarge = connection.inFlight > 1 && connection.bufferedBytes > maxBytes;
    for (const evicted of isTooLarge
      ? [connection]
      : this.#buffersOf(connection).update(connection)) {
      this.#metrics.exceededLimits["request-bytes"] += 1;
      this.#close(evicted, "the requests of clients occupy too much memory");
    }
  }

  #onFrame(connection: KafkaConnection, frame: Uint8Array, nowMs: number): void {
    connection.onRequest(nowMs);
    if (this.#sasl.intercepts(connection, frame, nowMs)) return;
    if (connection.client.listener !== null && isControllerCall(frame)) {
      this.#onControllerCall(connection, frame, nowMs);
      return;
    }
    const slot = connection.reserve(frame.length);
    if (slot === null) {
      this.#close(connection, "too many requests are waiting for responses");
      return;
    }
    const parts = this.#parts();
    if (parts === null) {
      this.#onFrameWithoutParts(connection, frame, slot);
      return;
    }
    const { budget, scheduler } = parts;
    const decoding =
      frame.length < LARGE_REQUEST_BYTES ? 0 : (WorkCost.REQUEST_KILOBYTE * frame.length) / 1024;
    // The largest requests are decoded in parts, which count for themselves.
    const cost = Math.min(decoding, budget.units / 2);
    // A token is checked against every change of tokens and permissions that was acknowledged before.
    const needsState = connection.credentials !== null && scheduler.isAdmissionBehind;
    const isPipelined = connection.inFlight > 1 && connection.rank < ConnectionRank.VOTER;
    const mustWait =
      connection.undecoded > 0 ||
      (cost > 0 && needsState) ||
      ((cost > 0 || isPipelined) && scheduler.isExhausted);
    const run = (startedMs: number): undefined => {
      connection.undecoded -= 1;
      budget.spend(cost);
      const api = this.#onRequest(connection, frame, slot, startedMs);
      const pipelining = isPipelined && api !== undefined ? pipeliningCost(api) : 0;
      budget.spend(pipelining);
      scheduler.charge(decoding + pipelining);
    };
    connection.undecoded += 1;
    if (mustWait) scheduler.schedule({ lane: "receipt", owner: connection.client.principal, run });
    else if (needsState) scheduler.afterAdmissionChange(run);
    else run(nowMs);
  }

  /** Its response takes no place in the order of the connection. */
  #onControllerCall(connection: KafkaConnection, frame: Uint8Array, nowMs: number): void {
    const call = attempt(() => decodeControllerCall(frame));
    if (call instanceof MalformedError) {
      this.#close(connection, call.message);
      return;
    }
    if (call.kind === "gateway" && connection.longestSilenceMs > MAX_GATEWAY_SILENCE_MS) {
      this.#close(connection, "the network has delayed the calls of a gateway");
      return;
    }
    const { connectionId } = connection;
    const result = this.#voters.serve(connection, call, nowMs);
    const isResponse = result instanceof Uint8Array;
    this.#outbox.push(isResponse ? { kind: "write", connectionId, bytes: result } : result);
  }

  /** The closed connection tells a voter at once that its request of Raft has failed. */
  #onFrameWithoutParts(connection: KafkaConnection, frame: Uint8Array, slot: ResponseSlot): void {
    const isServed = connection.client.listener !== null && frame.length < LARGE_REQUEST_BYTES;
    const request = isServed ? attempt(() => readFrame(frame)) : null;
    const isValid = request !== null && !(request instanceof MalformedError);
    slot.bytes = isValid ? responseWithoutMetadata(request) : null;
    if (slot.bytes === null) this.#close(connection, "this controller is not formatted");
    else this.#outbox.markReady(connection);
  }

  /** Returns the API of the request, unless the connection is closed. */
  #onRequest(
    connection: KafkaConnection,
    frame: Uint8Array,
    slot: ResponseSlot,
    nowMs: number,
  ): ApiName | undefined {
    const parts = this.#parts();
    // The connection may have been closed since the request arrived.
    if (parts === null || !this.#connections.has(connection.connectionId)) return;
    const token = connectionToken(parts, connection, nowMs);
    if (token instanceof Refusal) {
      this.#close(connection, token.message ?? TOKEN_INVALID);
      return;
    }
    const responders = this.#responders.get(connection.connectionId);
    let responder: Responder | null = null;
    const charge = (bytes: number) =>
      this.#untrusted.onResponse(parts, connection, bytes, parts.scheduler.nowMs);
    const reply = (bytes: Uint8Array, sendOrder?: SendOrder): void => {
      slot.bytes = bytes;
      charge(bytes.length);
      if (responder !== null) responders?.delete(responder);
      const { connectionId } = connection;
      if (!this.#connections.has(connectionId)) return;
      const { log } = parts.metadata;
      const isEarly = sendOrder === "before-write" && log.storedEndOffset < log.endOffset;
      if (isEarly && connection.removeIfFirst(slot)) {
        this.#outbox.pushBeforeWrite({ kind: "write", connectionId, bytes });
      }
      this.#outbox.markReady(connection);
      if (connection.inFlight > 1) this.#pipelining.add(connection);
    };
    const decoded = attempt(() => readFrame(frame));
    if (decoded instanceof MalformedError) {
      this.#close(connection, decoded.message);
      return;
    }
    const sender = { kind: "connection", ...connection.client, ...token } as const;
    const { request, voterClaim } = this.#voters.check(parts.replica, connection, decoded, nowMs);
    const mayRespond = (turnMs: number) => this.#untrusted.mayRespond(parts, connection, turnMs);
    const isOpen = () => this.#connections.has(connection.connectionId);
    const onTooLarge = () => charge(SIZE.responseBytes);
    const context = { sender, voterClaim, reply, mayRespond, onTooLarge, isOpen };
    responder = handleFrame(parts, request, context);
    if (responder !== null && slot.bytes === null) responders?.add(responder);
    if (connection.rank < ConnectionRank.BROKER && isFromBroker(parts, request, sender)) {
      this.#raiseRank(connection, ConnectionRank.BROKER);
    }
    return request.api;
  }

  #close(connection: KafkaConnection, reason: string): void {
    const { connectionId } = connection;
    const bytes = connection.takeReady();
    if (bytes !== null) this.#outbox.push({ kind: "write", connectionId, bytes });
    this.#outbox.push({ kind: "close", connectionId, reason });
    this.remove(connectionId);
  }

  remove(connectionId: number): void {
    const connection = this.#connections.get(connectionId);
    if (connection === undefined) return;
    this.#connectionTokens.remove(connection);
    this.#sasl.remove(connection);
    this.#outbox.remove(connection);
    this.#buffersOf(connection).remove(connection);
    this.#pipelining.delete(connection);
    for (const responder of this.#responders.get(connectionId) ?? []) {
      this.#parts()?.replica.cancelRequest(responder);
    }
    this.#connections.delete(connectionId);
    this.#responders.delete(connectionId);
    connection.release();
  }
}
